// Becomes the host that its argument names, runs each check there, and prints the outcomes as JSON. Then it calls `main`.

import assert from "node:assert/strict";
import { writeSync } from "node:fs";
import process from "node:process";
import { events, note } from "./events.ts";
import { type Check, type Host, hosts } from "./hosts.ts";

/** The status with which `main` ends a process. */
const STATUS_OF_MAIN = 3;
/** Much longer than any check takes. */
const LIMIT_MS = 15_000;

const { setTimeout, setImmediate } = globalThis;
const host = hosts[process.argv[2] ?? ""] as Host;
const turn = () => new Promise((resolve) => setImmediate(resolve));
const timedOut = AbortSignal.abort(new DOMException("late", "TimeoutError"));

// On Node 26 this loads fetch, which must find the globals that some hosts remove.
await import("node:http");
host.prepare?.();
// First, so that no other entry point has prepared the host for it.
await import("goroutine-kit/raft/transport");
const kit = await import("goroutine-kit");
const { currentThread, Thread } = await import("goroutine-kit/threading");
const { simulate } = await import("goroutine-kit/testing");
const { AtomicInt32, SharedMutex, shutdown, transfer } = await import("goroutine-kit/parallel");
const { workersFrom } = await import("goroutine-kit/worker");
const jobs = await import("./jobs.ts");
host.afterImport?.();
if (host.hasWorkerScript) workersFrom(() => new Worker(new URL("./script.js", import.meta.url)));

const checks: Record<Check, () => Promise<unknown>> = {
  async import() {
    for (const entry of process.argv.slice(3)) await import(entry);
  },

  // Goroutines that keep each other busy let the event loop turn, and go on afterwards.
  async goroutines() {
    const numbers = kit.chan<number>();
    let turns = 0;
    kit.go(async () => {
      for (let n = 0; turns < 3; n++) {
        assert.ok(n < 10_000_000, "the event loop does not turn");
        await numbers.send(n);
      }
      numbers.close();
    });
    kit.go(async () => {
      for (; turns < 3; turns++) await turn();
    });
    for await (const _ of numbers);
  },

  async timers() {
    if (globalThis.setTimeout !== setTimeout) throw new Error("time stands still");
    await kit.sleep(1);
    const [parent, cancel] = kit.withTimeout(kit.background(), 1);
    const [child] = kit.withCancel(parent);
    await child.done().recv();
    cancel();
  },

  async contexts() {
    assert.equal(kit.contextFromSignal(timedOut).err(), kit.DeadlineExceeded);
    const controller = new AbortController();
    const done = kit.contextFromSignal(controller.signal).done().recv();
    controller.abort();
    await done;
  },

  async panics() {
    const uncaught = new Promise((resolve) => process.once("uncaughtException", resolve));
    kit.go(async () => assert.fail("escaped"));
    assert.match(String(await uncaught), /escaped/);
  },

  // The test looks for the traceback.
  async threads() {
    const thread = new Thread({
      name: "one",
      target: () => assert.fail(`in ${currentThread().name}`),
    });
    thread.start();
    await thread.join();
  },

  async simulations() {
    assert.equal(await simulate(1, () => kit.sleep(3_600_000).then(() => "slept")), "slept");
  },

  async calls() {
    assert.equal(await jobs.square(7), 49);
  },

  async "shared memory"() {
    const words = new Int32Array(new (globalThis.SharedArrayBuffer ?? ArrayBuffer)(4));
    await jobs.mark(words);
    assert.equal(words[0], 7);
  },

  async transfers() {
    const buffer = new ArrayBuffer(100_000);
    assert.equal(await jobs.grow(transfer(buffer, [buffer])), 100_001);
    assert.equal(buffer.byteLength, 0);
  },

  async deaths() {
    await jobs.square(1);
    await assert.rejects(jobs.crash(), /WorkerDiedError.*crashed/);
    if (!host.isPage) await assert.rejects(jobs.exit(), /WorkerDiedError.*5/);
  },

  // A cancelled worker keeps its mutex for as long as it runs.
  async cancellations() {
    await jobs.square(1);
    const [mutex, count, stop] = [new SharedMutex(), new AtomicInt32(), new AbortController()];
    const pause = () => new Promise((resolve) => setTimeout(resolve, 20));
    const call = jobs.countForever.until(stop.signal, mutex, count);
    while (count.load() === 0) await pause();
    stop.abort(new Error("enough"));
    await assert.rejects(call, /enough/);
    await shutdown();
    assert.ok(mutex.ownerDied, "the mutex is still held");
    assert.ok(await mutex.repair());
    const last = count.load();
    await pause();
    assert.equal(count.load(), last);
  },

  async shutdown() {
    try {
      await jobs.square(1);
    } finally {
      note("shutting down");
      await shutdown();
    }
  },
};

const outcomes: Record<string, string> = {};
for (const [name, check] of Object.entries(checks)) {
  note(`checking ${name}`);
  const limit = new Promise<string>((resolve) => setTimeout(resolve, LIMIT_MS, "hangs"));
  outcomes[name] = await Promise.race([check().then(() => "ok", String), limit]);
  if (outcomes[name] !== "hangs") continue;
  // A hang may be too rare to repeat, so record all that could explain it.
  const { otherThreads } = await import("../../../src/runtime/platform/threads.ts");
  writeSync(2, [...events, ...otherThreads.reports(false)].join("\n"));
  break;
}
writeSync(1, JSON.stringify(outcomes));

kit.main(async () => {
  process.exitCode = STATUS_OF_MAIN;
});
setTimeout(() => process.exit(0), host.isPage ? 100 : LIMIT_MS);
