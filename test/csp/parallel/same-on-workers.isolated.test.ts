// Code behaves alike on a worker and on the main thread, and with arguments that are copied or transferred.
// @module-tag slow-platform

import { background, DeadlineExceeded, withCancel } from "goroutine-kit";
import { afterAll, describe, expect, it } from "vitest";
import {
  AtomicInt32,
  GOMAXPROCS,
  sharedChan,
  shutdown,
  transfer,
} from "../../../src/csp/parallel/index.ts";
import { runProgram } from "../../run-program.ts";
import {
  askBusily,
  computeUntilTimeout,
  derivations,
  echo,
  job,
  questions,
} from "./same-functions.ts";

GOMAXPROCS(2);
afterAll(shutdown);

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

describe.each(keysOf(questions))("a busy worker that asks by %s", (ask) => {
  it.each(keysOf(derivations))("sees a cancellation through the context: %s", async (derive) => {
    const [ctx, cancel] = withCancel(background());
    const [begun, cancelled] = [sharedChan<void>(1), new AtomicInt32()];
    const answers = askBusily(ctx, derive, ask, begun, cancelled);
    await begun.recv();
    cancel();
    cancelled.store(1);
    expect(await answers).toEqual([false, true]);
  });

  it("sees its own timeout", async () => {
    expect(await computeUntilTimeout(background(), ask)).toBe(DeadlineExceeded);
  });
});

describe.each([1000, 100_000])("a call with %i transferred bytes", (size) => {
  const moved = (bytes: Uint8Array = new Uint8Array(size)) => transfer(bytes, [bytes.buffer]);
  const startBothWorkers = (met = new AtomicInt32()) =>
    Promise.all([1, 2].map(() => job(met, 2, moved())));

  it("does not wait behind a long one", { tags: "slow-platform" }, async () => {
    for (const long of [3, 5, 8]) {
      await startBothWorkers();
      const begun = new AtomicInt32();
      await Promise.all(
        Array.from({ length: 30 }, (_, n) => job(begun, n === long ? 30 : 0, moved())),
      );
      expect(begun.load()).toBe(30);
    }
  });

  it("survives the death of its worker if it has not begun", {
    tags: "slow-platform",
  }, async () => {
    await startBothWorkers();
    const calls = Array.from({ length: 30 }, (_, n) =>
      job(new AtomicInt32(), n === 5 ? -1 : 0, moved()),
    );
    const ends = await Promise.allSettled(calls);
    expect(ends.flatMap(({ status }, n) => (status === "rejected" ? [n] : []))).toEqual([5]);
  });

  it.each<[string, (buffer: ArrayBuffer) => unknown]>([
    ["a Buffer", (buffer) => Buffer.from(buffer, 8, 100).fill(7)],
    ["a typed array", (buffer) => new Float64Array(buffer, 8, 10).fill(0.5)],
    [
      "an object",
      (buffer) => ({ name: "a", parts: [Buffer.from(buffer, 0, 4), new DataView(buffer, 4, 4)] }),
    ],
  ])("gets %s as it would a copy, and the sender loses it", async (_name, make) => {
    const buffer = new ArrayBuffer(size);
    const arrived = await echo(transfer(make(buffer) as object, [buffer]));
    expect(arrived).toStrictEqual(await echo(make(new ArrayBuffer(size))));
    expect(buffer.byteLength).toBe(0);
  });
});

it("a call with a small transferred buffer begins while the main thread computes", {
  tags: "slow-platform",
}, async () => {
  const [begun, bytes] = [new AtomicInt32(), new Uint8Array(1000)];
  await Promise.all([1, 2].map(() => job(begun, 2, bytes)));
  const call = job(begun, 0, transfer(bytes, [bytes.buffer]));
  for (const endMs = Date.now() + 20_000; begun.load() < 3 && Date.now() < endMs;);
  expect(begun.load()).toBe(3);
  await call;
});

const program = new URL("programs/command-line.ts", import.meta.url);

it("a worker sees the command line, but does not take itself for the program", {
  tags: "slow-platform",
}, async () => {
  const { status, stdout } = await runProgram(program, "--separator", ";");
  expect([status, stdout]).toEqual([0, "started\ntrue\n"]);
});

it("an error that nobody looked at on a worker sets the exit status", {
  tags: "slow-platform",
}, async () => {
  const { status, stdout, stderr } = await runProgram(program, "--lose");
  expect([status, stdout, stderr]).toEqual([1, "started\ntrue\n", expect.stringContaining("lost")]);
});
