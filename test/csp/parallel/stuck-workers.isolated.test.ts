// Cancelling a call ends its worker at once, wherever that is stuck. The pool would also end it after a time limit, so these
// tests stop the clock.
// @module-tag slow-platform

import { Worker } from "node:worker_threads";
import { expect, it, onTestFinished, vi } from "vitest";
import { GOMAXPROCS, shutdown } from "../../../src/csp/parallel/index.ts";
import { blockingCalls, getStuck, HALTED, lastOperations, STUCK } from "./blocking-functions.ts";

/** A busy machine takes long to start so many workers. */
const START_MS = 120_000;
vi.setConfig({ testTimeout: 2 * START_MS });

/** Makes a worker get stuck in each of the ways, and cancels them all. The platform is slow to terminate them. */
async function cancelStuck(names: readonly string[]) {
  GOMAXPROCS(names.length);
  const controller = new AbortController();
  const workers = names.map((name) => ({ name, report: new Int32Array(new SharedArrayBuffer(8)) }));
  const calls = workers.map(({ name, report }) =>
    getStuck.until(controller.signal, name, report.buffer).catch((error: unknown) => error),
  );
  const allBut = (isDone: (report: Int32Array) => unknown) => () =>
    workers.filter(({ report }) => !isDone(report)).map(({ name }) => name);
  const notStuck = allBut((report) => Atomics.load(report, STUCK));
  await expect.poll(notStuck, { timeout: START_MS }).toEqual([]);

  const terminated = new Map<number | undefined, Worker>();
  vi.spyOn(Worker.prototype, "terminate").mockImplementation(async function (this: Worker) {
    terminated.set(this.threadId, this);
    return 1;
  });
  vi.spyOn(performance, "now").mockReturnValue(performance.now());
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await Promise.all([shutdown(), ...Array.from(terminated.values(), (each) => each.terminate())]);
  });
  controller.abort();
  expect(new Set(await Promise.all(calls))).toEqual(new Set([controller.signal.reason]));
  return {
    notTerminated: allBut((report) => terminated.has(report[STUCK])),
    notHalted: allBut((report) => Atomics.load(report, HALTED)),
  };
}

it("a worker in a blocking call is terminated, and halts even if the platform lets it run on", async () => {
  const { notTerminated, notHalted } = await cancelStuck(Object.keys(blockingCalls));
  await expect.poll(notTerminated).toEqual([]);
  await expect.poll(notHalted).toEqual([]);
});

it("a worker that never pauses after an operation is terminated", async () => {
  const { notTerminated } = await cancelStuck(Object.keys(lastOperations));
  await expect.poll(notTerminated).toEqual([]);
});
