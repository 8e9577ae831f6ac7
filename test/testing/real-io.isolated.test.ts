// Real asynchronous work of the platform, which a simulation must refuse before a virtual timeout wins against it.

import { spawn } from "node:child_process";
import { generatePrime, pbkdf2Sync, randomBytes, randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { openAsBlob } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { promisify } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Worker } from "node:worker_threads";
import { brotliCompress, gunzip, gzip, zstdCompress } from "node:zlib";
import { parseSync } from "oxc-parser";
import { afterAll, describe, expect, it } from "vitest";
import { sleep } from "../../src/index.ts";
import { external, RealIOError, simulate } from "../../src/testing/index.ts";

const [savedTimeout, savedImmediate] = [setTimeout, setImmediate];
const [savedReadFile, savedRandomBytes] = [readFile, promisify(randomBytes)];
const EMPTY_MODULE = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const { compile } = Reflect.get(globalThis, "WebAssembly");

const udp = createSocket("udp4").bind(0, "127.0.0.1");
await once(udp, "listening");
const child = spawn(process.execPath, ["-e", "process.stdin.pipe(process.stdout)"]);
const fileBlob = await openAsBlob(import.meta.filename);
afterAll(() => void [udp.close(), child.kill()]);

const raced = (work: () => unknown) =>
  simulate(0, () => Promise.race([work(), sleep(60_000).then(() => "timeout")]));

describe("real I/O", () => {
  it.each<[string, () => unknown]>([
    ["compression", () => new Promise((resolve) => gzip("text", resolve))],
    ["Brotli", () => promisify(brotliCompress)("text")],
    ["Zstandard", () => promisify(zstdCompress)("text")],
    ["a digest", () => crypto.subtle.digest("SHA-256", new Uint8Array(1))],
    ["random bytes", () => promisify(randomBytes)(8)],
    ["a prime", () => new Promise((resolve) => generatePrime(16, resolve))],
    ["a saved setImmediate", () => new Promise((resolve) => savedImmediate(resolve))],
    ["a file", () => stat(".")],
    ["a saved readFile", () => savedReadFile(import.meta.filename)],
    ["a saved function of crypto", () => savedRandomBytes(8)],
    ["the blob of a file", () => fileBlob.text()],
    ["WebAssembly", () => Reflect.get(globalThis, "WebAssembly").compile(EMPTY_MODULE)],
    ["a worker", () => once(new Worker("", { eval: true, execArgv: [] }), "exit")],
    ["a pipe", () => child.stdin.write("text") && once(child.stdout, "data")],
    [
      "a datagram",
      () => {
        udp.send("text", udp.address().port, "127.0.0.1");
        return once(udp, "message");
      },
    ],
    [
      "a message",
      () => {
        const { port1, port2 } = new MessageChannel();
        port2.postMessage("text");
        return once(port1, "message").then(() => port1.close());
      },
    ],
    [
      "a DNS query",
      () => {
        const resolver = new Resolver({ timeout: 1, tries: 1 });
        resolver.setServers([`127.0.0.1:${udp.address().port}`]);
        return resolver.resolve4("name.test").catch(() => {});
      },
    ],
    ["a saved timer function", () => new Promise((resolve) => savedTimeout(resolve, 1))],
  ])("does not lose against a virtual timeout: %s", async (_, work) => {
    await new Promise(savedImmediate); // or these runs would make a long loop, which keeps the wrappers
    const race = raced(work);
    await expect(race).rejects.toThrow(RealIOError);
    await expect(race).rejects.toThrow("external()");
    expect(Reflect.get(globalThis, "WebAssembly").compile).toBe(compile);
  });

  it.each<[string, () => unknown]>([
    [
      "synchronous crypto",
      () => [randomBytes(8), randomInt(8), pbkdf2Sync("a", "b", 1, 1, "sha1")],
    ],
    ["the body of a fake response", () => new Response("text").text()],
    ["a blob in memory", () => new Blob(["text"]).text()],
    ["the standard output", () => process.stdout.write("")],
  ])("is not %s", async (_, work) => {
    const thenWait = async () => [await work(), await new Promise(() => {})];
    expect(await raced(thenWait)).toBe("timeout");
  });

  it("is not the finalizer of a native object", async () => {
    setFlagsFromString("--expose-gc");
    const collect: () => void = runInNewContext("gc");
    const program = () => {
      for (let n = 0; n < 50; n++) parseSync("a.js", "1");
      collect();
      return sleep(1);
    };
    await expect(simulate(0, program)).resolves.toBeUndefined();
  });

  describe.each<[string, () => Promise<unknown>]>([
    ["a file", () => readFile(import.meta.filename)],
    ["compression", () => promisify(gzip)(randomBytes(100_000))],
    ["a failing decompression", () => promisify(gunzip)("not gzip").catch(String)],
    ["random bytes", () => promisify(randomBytes)(8)],
    ["a digest", () => crypto.subtle.digest("SHA-256", new Uint8Array(1))],
    ["WebAssembly", () => Reflect.get(globalThis, "WebAssembly").compile(EMPTY_MODULE)],
  ])("that the run has begun, such as %s,", (_, begin) => {
    const afterPause = (awaited: (work: Promise<unknown>) => Promise<unknown>) =>
      simulate(0, async () => {
        const work = begin();
        await external(() => awaited(work));
        await sleep(1);
      });

    it("may be awaited with external", async () => {
      await expect(afterPause((work) => work)).resolves.toBeUndefined();
    });

    it("is still seen after an external call that has not waited for it", async () => {
      await expect(afterPause(async () => {})).rejects.toThrow(RealIOError);
    });
  });

  it("is allowed around the run and in the writer of its transcript", async () => {
    const calls = [stat(".")];
    const transcript = () => void calls.push(stat("."));
    await simulate(0, () => sleep(1).then(() => sleep(1)), { transcript });
    expect(await Promise.all(calls)).toHaveLength(6);
  });
});

describe("the advice", () => {
  const util = process.getBuiltinModule("node:util") as unknown as Record<
    "debounce" | "throttle",
    (fn: () => void, ...limits: number[]) => () => Promise<void>
  >;
  const messageOf = (start: () => unknown) =>
    simulate(0, () => Promise.all([start(), sleep(60_000)])).then(String, String);

  it.each([
    ["debounce", () => util.debounce(() => {}, 1)],
    ["throttle", () => util.throttle(() => {}, 1, 200)],
  ])("on util.%s gives its remedy before that for packages", async (name, limit) => {
    const message = await messageOf(() => {
      const call = limit();
      return Promise.all([call(), call()]);
    });
    expect(message).toMatch(/^RealIOError: simulate: the program has started a real timer/);
    expect(message).toMatch(new RegExp(`util.${name}.*calls setTimeout.*preload`));
  });

  it("on an immediate does not name util.debounce, which starts none", async () => {
    const message = await messageOf(() => new Promise((end) => savedImmediate(end)));
    expect(message).toContain("preload");
    expect(message).not.toContain("debounce");
  });

  it("on a file and a timer has a remedy for each", async () => {
    const start = () => [savedTimeout(() => {}, 1), stat(import.meta.filename)];
    expect(await messageOf(start)).toMatch(/real I\/O \(FSReqPromise\).*external.*\n.*real timer/);
  });

  it("on a deadlock blames import() only under a test runner", async () => {
    const run = simulate(0, () => new Promise(() => {}));
    await expect(run).rejects.toThrow("import() through a test runner");
  });
});
