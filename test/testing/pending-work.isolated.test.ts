// leakCheck waits for work that can still go on, and for nothing else.

import { execFile } from "node:child_process";
import { pbkdf2Sync, randomBytes, scrypt } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { performance } from "node:perf_hooks";
import { setTimeout as delay, setImmediate as turn } from "node:timers/promises";
import { promisify } from "node:util";
import { createGzip, gunzip, gzip, gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  after,
  background,
  type Cancel,
  chan,
  type GoroutineBody,
  go,
  recv,
  select,
  sleep,
  withCancel,
} from "../../src/index.ts";
import { leakCheck } from "../../src/testing/index.ts";
import { Event, ThreadPoolExecutor } from "../../src/threading/index.ts";

/** Much longer than the iterations that a check takes at full speed. */
const SLOW_MS = 150;

/** Returns a connection to a server that answers slowly. */
async function connection() {
  const server = createServer((peer) =>
    peer.on("data", () => setTimeout(() => peer.write("."), SLOW_MS)),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await Promise.all([once(socket, "connect"), once(server, "connection")]);
  onTestFinished(
    async () =>
      void (await Promise.all([once(server.close(), "close"), once(socket.destroy(), "close")])),
  );
  return socket;
}

type Work = () => Promise<unknown>;

/** Each is called before the check, and returns the work. */
const kinds: Record<string, () => Work | Promise<Work>> = {
  "a file": () => () => readFile(import.meta.filename),
  "a hash": () => () => new Promise((end) => scrypt("a", "b", 8, end)),
  "a key of Web Crypto": async () => {
    const key = await crypto.subtle.importKey("raw", randomBytes(8), "PBKDF2", false, [
      "deriveBits",
    ]);
    const method = { name: "PBKDF2", hash: "SHA-256", salt: randomBytes(8), iterations: 50_000 };
    return () => crypto.subtle.deriveBits(method, key, 8);
  },
  // Random bytes do not shrink, so the result takes many chunks.
  compression: () => () => promisify(gzip)(randomBytes(500_000)),
  "a child process": () => () => promisify(execFile)(process.execPath, ["-v"]),
  immediates: () => () => turn().then(() => turn()),
  async "a request on an older connection"() {
    const socket = await connection();
    return () => (socket.write("?"), once(socket, "data"));
  },
};

it.for(Object.entries(kinds))(
  "waits for a blocked goroutine that %s will wake",
  async ([, prepare]) => {
    const work = await prepare();
    const check = leakCheck();
    const done = chan();
    go(() => done.recvOk());
    const ended = work().then(() => done.close());
    await expect(Promise.all([check.verify(), ended])).resolves.toHaveLength(2);
  },
);

it.each<[string, (cancel: Cancel) => Promise<unknown>]>([
  ["a sleep", (cancel) => sleep(60_000, cancel)],
  ["a receive from a timer", (cancel) => after(60_000).recv(cancel)],
])("waits for %s that a request will cancel", async (_, wait) => {
  const socket = await connection();
  const [check, [ctx, cancel]] = [leakCheck(), withCancel(background())];
  go(() => wait(ctx).catch(() => {}));
  socket.once("data", () => cancel()).write("?");
  await expect(check.verify()).resolves.toBeUndefined();
});

it("waits for work that begins while it verifies again", async () => {
  const check = leakCheck();
  await check.verify();
  const done = chan();
  go(() => done.recvOk());
  const again = check.verify();
  scrypt("a", "b", 8, () => done.close());
  await expect(again).resolves.toBeUndefined();
});

it("waits for a plain function that a file will wake", async () => {
  const check = leakCheck();
  const done = chan();
  const waiting = done.recvOk();
  const read = async () => {
    for (const endMs = performance.now() + SLOW_MS; performance.now() < endMs;)
      await readFile(import.meta.filename);
    done.close();
  };
  await expect(Promise.all([read(), check.verify(), waiting])).resolves.toHaveLength(3);
});

it("gives a plain function some iterations, although nothing is seen to be pending", async () => {
  const check = leakCheck();
  const done = chan();
  const waiting = done.recvOk();
  const countDown = (n: number): unknown =>
    n === 0 ? done.close() : setImmediate(countDown, n - 1).unref();
  countDown(100);
  await expect(Promise.all([check.verify(), waiting])).resolves.toHaveLength(2);
});

it.each<[string, () => GoroutineBody]>([
  ["an async function", () => delay(SLOW_MS)],
  ["a select", () => select({ done: recv(delay(SLOW_MS)), never: recv(chan()) })],
  [
    "a generator",
    function* () {
      yield* gen.awaiting(delay(SLOW_MS));
    },
  ],
])("waits for %s that awaits an ordinary promise", async (_, body) => {
  const check = leakCheck();
  go(body);
  await expect(check.verify()).resolves.toBeUndefined();
});

describe("a leak is reported at once", () => {
  /** Reports whether the verdict comes before a timer that would end the leak. */
  async function isReportedAtOnce(leak: (signal: AbortSignal) => unknown): Promise<boolean> {
    const check = leakCheck();
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(), 2000);
    await leak(controller.signal);
    const isReported = await check.verify().then(
      () => false,
      () => true,
    );
    clearTimeout(timer);
    controller.abort();
    return isReported;
  }
  const ignore = () => {};
  const blocked = (signal: AbortSignal) => chan().recv(signal).catch(ignore);

  it.each<[string, (signal: AbortSignal) => unknown]>([
    ["for a blocked goroutine", (signal) => go(blocked, signal)],
    ["for a blocked plain function", (signal) => void blocked(signal).catch(ignore)],
    ["for a sleeper", (signal) => go(() => sleep(60_000, signal).catch(ignore))],
    ["for a wait on a context", (signal) => go(() => withCancel(signal)[0].done().recvOk())],
    ["for a wait on a signal", (signal) => go(() => select({ aborted: recv(signal) }))],
    [
      "after a file has been read",
      (signal) => readFile(import.meta.filename).then(() => go(blocked, signal)),
    ],
  ])("%s", async (_, leak) => {
    expect(await isReportedAtOnce(leak)).toBe(true);
  });

  it.each<[string, () => unknown]>([
    ["synchronous compression", () => gzipSync("a")],
    ["a synchronous hash", () => pbkdf2Sync("a", "b", 1, 1, "sha1")],
    ["a failed decompression", () => promisify(gunzip)("not gzip").catch(ignore)],
    ["a compression that nobody reads", () => createGzip().write(randomBytes(200_000))],
  ])("after %s", async (_, work) => {
    expect(await isReportedAtOnce(async (signal) => [await work(), go(blocked, signal)])).toBe(
      true,
    );
  });

  it("for a sleeper beside an open connection", async () => {
    await connection();
    const check = leakCheck();
    go(() => sleep(2000));
    await expect(check.verify()).rejects.toThrow("only asleep");
  });

  it("beside an older server, and an older wait for a promise", async () => {
    const [server, [ctx, cancel]] = [createServer(), withCancel(background())];
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void [server.close(), cancel()]);
    select({ never: recv(new Promise(ignore)), done: recv(ctx.done()) }).catch(ignore);
    expect(await isReportedAtOnce((signal) => go(blocked, signal))).toBe(true);
  });
});

describe("an executor", () => {
  it("that is older than the check may keep its idle threads", async () => {
    await using pool = new ThreadPoolExecutor();
    for (const calls of [1, 1, 2, 3]) {
      const check = leakCheck();
      await Promise.all(Array.from({ length: calls }, () => pool.submit(turn).result()));
      await expect(check.verify()).resolves.toBeUndefined();
    }
  });

  it("that is older leaks a thread that is blocked in its second call", async () => {
    await using pool = new ThreadPoolExecutor({ maxWorkers: 1 });
    const [check, event] = [leakCheck(), new Event()];
    for (const call of [() => {}, () => event.wait()]) pool.submit(call);
    await expect(check.verify().finally(() => event.set())).rejects.toThrow("Event.wait");
  });

  it("that the test has made must be shut down", async () => {
    const check = leakCheck();
    await using pool = new ThreadPoolExecutor();
    await pool.submit(() => 1).result();
    await expect(check.verify()).rejects.toThrow(/ThreadPoolExecutor-\d+_0/);
  });
});

it("lets the event loop sleep during a long wait", async () => {
  const check = leakCheck();
  const idleMs = () => performance.eventLoopUtilization().idle;
  const before = idleMs();
  go(async () => {
    while (idleMs() < before + 20) await delay(10);
  });
  await expect(check.verify()).resolves.toBeUndefined();
});
