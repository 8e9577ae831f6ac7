// Refusals, outages, limits and contention on real servers: every operation succeeds or ends with the reason.

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { type ConnectionOptions, connect, type NatsConnection } from "@nats-io/transport-node";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  bytes,
  ConnectionClosedError,
  NatsLeases,
  NatsQueue,
  OptionError,
  type Receiver,
  ValueTooLargeError,
} from "../../../src/extras/nats/index.ts";
import { letsEventLoopTurn } from "../../runtime/endless-loop.ts";
import { folderWith } from "../../temporary-folder.ts";
import { natsServer, Server, startServers } from "./server.ts";

/** Starts a server with this configuration, and connects to it. */
async function start(
  settings = "debug: false",
  options: ConnectionOptions = {},
): Promise<[NatsConnection, Server]> {
  const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-settings-"));
  writeFileSync(join(folder, "conf"), `${settings}\n`);
  const server = await Server.start("-c", join(folder, "conf"));
  const connection = await connect({ servers: `127.0.0.1:${server.port}`, ...options });
  onTestFinished(async () => {
    await connection.close();
    await server[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });
  return [connection, server];
}

function startWith(permissions: object, options: ConnectionOptions = {}): ReturnType<typeof start> {
  const users = JSON.stringify([{ user: "a", password: "a", permissions }]);
  return start(`authorization { users: ${users} }`, { user: "a", pass: "a", ...options });
}

/** Acknowledges all values, and rejects with the error that ends the receiver. */
async function drain<T>(receiver: Receiver<T>): Promise<void> {
  for await (const job of receiver.channel) job.ack();
  await receiver.close();
}

/** Receives one value, and fails it if there is a reason. */
async function next<T>(queue: NatsQueue<T>, reason?: string): Promise<T | undefined> {
  await using receiver = await queue.receiver();
  const job = await receiver.channel.recv();
  await (reason === undefined ? job?.doubleAck() : job?.fail(reason));
  return job?.value;
}

/** Sends values until the server is full, and returns their number. */
async function fill(queue: NatsQueue<unknown>): Promise<number> {
  let sent = 0;
  const send = () => queue.send("x".repeat(20_000)).then(() => ++sent);
  while (sent < 100 && (await send().catch(() => false)));
  return sent;
}

/** Closes a receiver once `count` values are in its channel. */
async function returnUnseen(queue: NatsQueue<unknown>, count: number): Promise<void> {
  await using receiver = await queue.receiver({ window: count });
  await vi.waitUntil(() => receiver.channel.len === count, 10_000);
}

/** Returns the attempts of the next `count` deliveries, which it settles by `method`. */
async function attemptsOf(
  receiver: Receiver<unknown>,
  count: number,
  method: "ack" | "nack",
): Promise<number[]> {
  const attempts: number[] = [];
  for await (const job of receiver.channel) {
    job[method]();
    if (attempts.push(job.attempt) === count) break;
  }
  return attempts;
}

describe.skipIf(natsServer === null)("refunds on NATS", () => {
  it("are looked for once by the retries that arrive together", async () => {
    const [connection] = await start();
    const queue = await NatsQueue.open(connection, "jobs", { maxAttempts: 50 });
    for (let value = 0; value < 100; value++) await queue.send(value);
    await using receiver = await queue.receiver({ window: 100 });
    await vi.waitUntil(() => receiver.channel.len === 100, 10_000);
    using request = vi.spyOn(connection, "request");
    await attemptsOf(receiver, 100, "nack");
    expect(await attemptsOf(receiver, 100, "ack")).toEqual(Array(100).fill(2));
    const subjects = request.mock.calls.map(([subject]) => subject);
    expect(new Set(subjects)).toEqual(new Set(["$JS.API.STREAM.NAMES"]));
    expect(subjects.length).toBeLessThan(50);
  });

  it("add no errors to the account when values fail or are returned", async () => {
    const [connection] = await start();
    const queue = await NatsQueue.open(connection, "jobs", { maxAttempts: 2 });
    const failed = await queue.failed();
    const manager = await jetstreamManager(connection);
    const { errors } = (await manager.getAccountInfo()).api;
    await queue.send(1);
    await using first = await queue.receiver();
    await attemptsOf(first, 1, "nack");
    await vi.waitUntil(() => first.channel.len === 1, 10_000);
    await first.close();
    await using second = await queue.receiver();
    expect(await attemptsOf(second, 1, "nack")).toEqual([2]);
    expect(await next(failed)).toMatchObject({ attempts: 2 });
    expect((await manager.getAccountInfo()).api.errors).toBe(errors);
  });

  it.each([
    [1, []],
    [2, []],
    [2, ["$JS.API.STREAM.NAMES"]],
  ])(
    "of another receiver are deducted by a running one (maxAttempts: %i, denied: %j)",
    async (maxAttempts, deny) => {
      const users = JSON.stringify([
        { user: "a", password: "a", permissions: { publish: { deny: ["x", ...deny] } } },
      ]);
      const settings = `jetstream { max_file_store: 200KB }\nauthorization { users: ${users} }`;
      const [connection] = await start(settings, { user: "a", pass: "a" });
      const open = () => NatsQueue.open(connection, "jobs", { maxAttempts });
      const queue = await open();
      const others = (await fill(queue)) - 1;
      await using running = await (await open()).receiver();
      const first = await running.channel.recv();
      await returnUnseen(queue, others);
      first?.ack();
      expect(await attemptsOf(running, others, "ack")).toEqual(Array(others).fill(1));
    },
  );

  it.each(["701523bb", "9fcb571a", "0e192470"])(
    "that %s has stored are deducted",
    async (release) => {
      const fixture = join(import.meta.dirname, "fixtures", release);
      const folder = folderWith({});
      cpSync(fixture, folder, { recursive: true });
      await using server = await Server.start("-sd", folder);
      const connection = await server.connect();
      const { config, messages } = JSON.parse(readFileSync(join(fixture, "refunds.json"), "utf8"));
      await (await jetstreamManager(connection)).streams.add(config);
      for (const [subject, count] of messages) await jetstream(connection).publish(subject, count);
      const queue = await NatsQueue.open(connection, "jobs", { maxAttempts: 3 });
      await using receiver = await queue.receiver({ window: 4 });
      expect(await attemptsOf(receiver, 4, "ack")).toEqual([1, 1, 1, 1]);
    },
  );
});

describe.skipIf(natsServer === null)("on NATS", () => {
  it("closing a receiver on a full server costs no attempts, and a nack still does", async () => {
    const [connection] = await start("jetstream { max_file_store: 200KB }");
    const queue = await NatsQueue.open(connection, "jobs", { maxAttempts: 2 });
    const sent = await fill(queue);
    const attemptsIn = async (use: "close" | "nack" | "ack") => {
      await using receiver = await queue.receiver({ window: sent });
      await vi.waitUntil(() => receiver.channel.len === sent, 10_000);
      if (use === "close") return [];
      const jobs = Array.from({ length: sent }, () => receiver.channel.tryRecv());
      await receiver.close();
      for (const job of jobs) job?.[use]();
      return [...new Set(jobs.map((job) => job?.attempt))];
    };
    for (let deployment = 0; deployment < 3; deployment++) await attemptsIn("close");
    expect(await attemptsIn("nack")).toEqual([1]);
    await attemptsIn("close");
    expect(await attemptsIn("ack")).toEqual([2]);
    await queue.delete();
    expect(await (await jetstreamManager(connection)).streams.names().next()).toEqual([]);
  });

  it("timers run between handlers that compute, also after many quick ones", async () => {
    const [connection] = await start();
    const queue = await NatsQueue.open<number>(connection, "jobs");
    await Promise.all(Array.from({ length: 2_020 }, (_, value) => queue.send(value)));
    await using receiver = await queue.receiver({ window: 2_020 });
    await vi.waitUntil(() => receiver.channel.len === 2_020, 10_000);
    let [handled, inTurn, most] = [0, 0, 0];
    const timer = setInterval(() => (inTurn = 0));
    onTestFinished(() => clearInterval(timer));
    for await (const job of receiver.channel) {
      if (++handled > 2_000) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
        most = Math.max(most, ++inTurn);
      }
      job.ack();
      if (handled === 2_020) break;
    }
    expect(most).toBeLessThanOrEqual(3);
  });

  it("values stay with a receiver whose handlers compute for longer than ackWaitMs together", async () => {
    const [connection, server] = await start();
    const queue = await NatsQueue.open<number>(connection, "jobs", { ackWaitMs: 1000 });
    for (let value = 0; value < 40; value++) await queue.send(value);
    await using receiver = await queue.receiver({ window: 40 });
    await vi.waitUntil(() => receiver.channel.len === 40, 10_000);
    const elsewhere = await NatsQueue.open<number>(await server.connect(), "jobs");
    await using rival = await elsewhere.receiver({ window: 40 });
    await elsewhere.status();
    for (
      let job = receiver.channel.tryRecv();
      job !== undefined;
      job = receiver.channel.tryRecv()
    ) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
      job.ack();
    }
    await elsewhere.status();
    await queue.status();
    expect(rival.channel.len).toBe(0);
  });

  it.each([
    "$JS.API.STREAM.INFO.>",
    "$JS.API.CONSUMER.CREATE.>",
    "$JS.API.STREAM.MSG.GET.>",
    "$JS.API.STREAM.CREATE.jobs-failed",
    "$JS.API.CONSUMER.MSG.NEXT.>",
    "$JS.ACK.>",
    "$KV.>",
    "queue.jobs",
    "queue.jobs-failed",
  ])("a user who may not publish to %s is told so", async (subject) => {
    const [connection] = await startWith({ publish: { deny: [subject] } });
    const useEverything = async () => {
      await using _ = await (await NatsLeases.open(connection)).acquire("a");
      const queue = await NatsQueue.open(connection, "jobs");
      await queue.send(1);
      connection.publish("queue.jobs", "{no JSON");
      await drain(await queue.receiver());
    };
    await expect(useEverything()).rejects.toMatchObject({ name: "PermissionViolationError" });
  });

  it("queues and leases use only the inboxPrefix of their connection", async () => {
    const [connection] = await startWith({ subscribe: ["own.>"] }, { inboxPrefix: "own" });
    using subscribe = vi.spyOn(connection, "subscribe");
    const leases = await NatsLeases.open(connection);
    const held = await leases.acquire("a");
    const waiting = leases.acquire("a");
    await expect.poll(() => subscribe.mock.calls.length).toBe(1);
    await held.release();
    await using _ = await waiting;
    const queue = await NatsQueue.open(connection, "jobs");
    await queue.send(1);
    expect(await next(queue)).toBe(1);
    expect(subscribe.mock.calls.map(([subject]) => subject.split(".")[0])).toEqual(["own", "own"]);
  });

  it("limits of the server and the client reach the caller", async () => {
    const [connection] = await start(
      "jetstream { max_file_store: 10000, limits { max_request_batch: 2 } }",
    );
    const queue = await NatsQueue.open(connection, "jobs");
    await expect(drain(await queue.receiver({ window: 3 }))).rejects.toThrow(
      "MaxRequestBatch of 2",
    );
    await expect(queue.send(1, undefined, { id: "a\nb" })).rejects.toBeInstanceOf(OptionError);
    await expect(queue.send(1, undefined, { id: "a".repeat(2e6) })).rejects.toThrow("max_payload");
    const overfill = async () => {
      for (;;) await queue.send("x".repeat(4_000));
    };
    await expect(overfill()).rejects.toThrow(/resource/);
  });

  it.each(["closed", "drained", "given up"])(
    "every operation ends once the connection is %s",
    async (how) => {
      const [connection, server] = await start(undefined, { reconnectTimeWait: 400 });
      const queue = await NatsQueue.open(connection, "jobs", { capacity: 3 });
      for (const n of [1, 2, 3]) await queue.send(n);
      const receiver = await queue.receiver({ window: 4 });
      const [one, two, three] = await Promise.all([1, 2, 3].map(() => receiver.channel.recv()));
      const leases = await NatsLeases.open(connection);
      const lease = await leases.acquire("a", undefined, { ttlMs: 3_600_000 });
      const waiting = Promise.allSettled([queue.send(4), leases.acquire("a"), drain(receiver)]);
      for (let trip = 0; trip < 5; trip++) await queue.status();
      if (how === "given up") await server.kill();
      else await (how === "closed" ? connection.close() : connection.drain());
      const before = await waiting;
      // It waits for no answer, and must not crash a handler that outlasts the connection.
      expect(() => one?.ack()).not.toThrow();
      const after = await Promise.allSettled([
        ...[queue.send(5), queue.status(), queue.failed(), queue.receiver(), queue.delete()],
        ...[two?.doubleAck(), three?.fail("no")],
        ...[
          lease.release(),
          leases.tryAcquire("b"),
          NatsLeases.open(connection),
          NatsQueue.open(connection, "b"),
        ],
      ]);
      for (const outcome of [...before, ...after])
        expect(outcome).toMatchObject({ reason: expect.any(ConnectionClosedError) });
    },
  );

  it("waits end if the server comes back without JetStream", async () => {
    await using server = await Server.start();
    const queue = await NatsQueue.open(await server.connect(), "jobs");
    const receiver = await queue.receiver();
    await server.kill();
    await server.restart("--jetstream=false");
    await Promise.all(
      [queue.send(1), drain(receiver)].map((wait) => expect(wait).rejects.toThrow("not enabled")),
    );
  });

  it("a deleted bucket ends the wait for a lease, and its release", async () => {
    const [connection] = await start();
    const leases = await NatsLeases.open(connection);
    const lease = await leases.acquire("a", undefined, { ttlMs: 3_600_000 });
    const waiting = leases.acquire("a").catch(String);
    for (let trip = 0; trip < 5; trip++) await leases.tryAcquire("a");
    await (await jetstreamManager(connection)).streams.delete("KV_leases");
    expect(await waiting).toContain("stream not found");
    await expect(lease.release()).rejects.toThrow("stream not found");
  });

  it("reused buffers and similar ids lose no value", async () => {
    const [connection] = await start();
    const schema = {
      "~standard": { validate: async (value: unknown) => ({ value: value as Uint8Array }) },
    };
    const buffer = Buffer.alloc(1);
    for (const codec of [bytes, { ...bytes, encode: () => buffer }]) {
      const queue = await NatsQueue.open<Uint8Array>(connection, "jobs", { codec, schema });
      const ids = ["a", " a", "\uFEFFa", "\ud800", "\ud801"];
      await Promise.all(ids.map((id, n) => queue.send(buffer.fill(n), undefined, { id })));
      expect((await queue.status()).waiting).toBe(ids.length);
      await using receiver = await queue.receiver({ window: ids.length });
      for (const n of ids.keys())
        expect((await receiver.channel.recv())?.value).toEqual(Uint8Array.of(n));
      await queue.delete();
    }
  });

  it("the largest value of the longest name fails with the longest reason, twice", async () => {
    const [connection] = await start("max_payload: 8192");
    const queue = await NatsQueue.open<Uint8Array>(connection, "q".repeat(200), { codec: bytes });
    const data = new Uint8Array(8_192 - 2_048).fill(10);
    await expect(queue.send(new Uint8Array(data.length + 1))).rejects.toBeInstanceOf(
      ValueTooLargeError,
    );
    await queue.send(data);
    const reason = "\0語".repeat(2_000);
    await next(queue, reason);
    const failed = await queue.failed();
    expect(await next(failed, reason)).toMatchObject({
      data,
      error: expect.stringContaining("語"),
    });
    expect((await (await failed.failed()).status()).waiting).toBe(1);
  });

  it("failed values and the capacity hold after either queue was deleted", async () => {
    const [connection] = await start();
    const open = () => NatsQueue.open<number>(connection, "jobs", { capacity: 1 });
    const queue = await open();
    const failOne = async () => {
      await queue.send(1);
      await next(queue, "no");
      return (await (await queue.failed()).status()).waiting;
    };
    expect(await failOne()).toBe(1);
    await queue.delete();
    await open();
    expect(await failOne()).toBe(2);
    await (await queue.failed()).delete();
    expect(await failOne()).toBe(1);
    await queue.send(1);
    await expect((await open()).send(2, AbortSignal.timeout(200))).rejects.toMatchObject({
      name: "TimeoutError",
    });
  });

  it("a cluster settles contention, and gives failed values the replicas of their queue", async () => {
    const servers = await startServers(3);
    onTestFinished(async () => {
      for (const server of servers) await server[Symbol.asyncDispose]();
    });
    const connection = await (servers[0] as Server).connect();
    const onceElected = <T>(open: () => Promise<T>) =>
      vi.waitFor(open, { timeout: 40_000, interval: 200 });
    const queue = await onceElected(() => NatsQueue.open(connection, "jobs", { replicas: 3 }));
    await Promise.all([1, 2, 3].map(() => queue.send(1, undefined, { id: "same" })));
    const manager = await jetstreamManager(connection);
    expect((await manager.streams.info("jobs")).state.messages).toBe(1);
    // Version 0.1 could create it with one replica.
    await NatsQueue.open(connection, "jobs-failed");
    await (await NatsQueue.open(connection, "jobs")).failed();
    expect((await onceElected(() => manager.streams.info("jobs-failed"))).config.num_replicas).toBe(
      3,
    );
  });
});

it.skipIf(natsServer === null)(
  "a loop that repeats a refused call lets the event loop turn",
  async () => {
    const [connection] = await start();
    const queue = await NatsQueue.open<number>(connection, "jobs");
    const leases = await NatsLeases.open(connection);
    const [receiver, lease] = [await queue.receiver(), await leases.acquire("held")];
    const frozen: string[] = [];
    const tryAll = async (calls: Record<string, () => unknown>) => {
      for (const [name, call] of Object.entries(calls))
        if (!(await letsEventLoopTurn(call))) frozen.push(name);
    };
    await tryAll({
      "a cancelled send": () => queue.send(1, AbortSignal.abort()),
      close: () => receiver.close(),
      release: () => lease.release(),
    });
    await connection.close();
    await tryAll({
      send: () => queue.send(1),
      receiver: () => queue.receiver(),
      status: () => queue.status(),
      failed: () => queue.failed(),
      delete: () => queue.delete(),
      acquire: () => leases.acquire("other"),
      tryAcquire: () => leases.tryAcquire("other"),
      "NatsQueue.open": () => NatsQueue.open(connection, "jobs"),
      "NatsLeases.open": () => NatsLeases.open(connection),
    });
    expect(frozen).toEqual([]);
  },
);
