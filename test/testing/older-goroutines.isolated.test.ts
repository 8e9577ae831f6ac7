// A simulation that wakes a goroutine from outside fails, since that goroutine is abandoned with the run.

import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import { type Chan, chan, go, PanicError, recv, select, sleep } from "../../src/index.ts";
import {
  explore,
  exploreAll,
  external,
  OlderGoroutineError,
  simulate,
} from "../../src/testing/index.ts";
import { Thread } from "../../src/threading/index.ts";

const loggers: Record<string, (lines: Chan<string>) => void> = {
  "an async loop": (lines) =>
    go(async function logger() {
      await turn();
      for await (const _ of lines);
    }),
  "a loop around a select": (lines) =>
    go(async function logger() {
      await turn();
      for (;;) await select({ line: recv(lines), quit: recv(chan()) });
    }),
  "a loop that then awaits a timer": (lines) =>
    go(async function logger() {
      await turn();
      for await (const _ of lines) await new Promise((resolve) => setTimeout(resolve, 1000));
    }),
  "a goroutine that then ends": (lines) =>
    go(async function logger() {
      await lines.recv();
    }),
  "a generator": (lines) =>
    go(function* logger() {
      for (;;) yield* gen.recv(lines);
    }),
  "a generator that selects": (lines) =>
    go(function* logger() {
      for (;;) yield* gen.select({ line: recv(lines) });
    }),
  "a daemon": (lines) =>
    new Thread({ name: "logger", daemon: true, target: () => lines.recv() }).start(),
};

async function started(start: (lines: Chan<string>) => unknown): Promise<Chan<string>> {
  const lines = chan<string>(10);
  start(lines);
  await turn();
  await turn();
  return lines;
}

describe.each<[string, (program: () => unknown) => Promise<unknown>]>([
  ["simulate", (program) => simulate(1, program)],
  ["simulate without a leak check", (program) => simulate(1, program, { leaks: "abandon" })],
  ["explore", (program) => explore(3, program)],
  ["exploreAll", (program) => exploreAll(program)],
])("%s", (_, run) => {
  it.each(Object.entries(loggers))("names %s that it has woken", async (_, start) => {
    const lines = await started(start);
    await run(() => sleep(1));
    const failure = await run(() => lines.send("a line")).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(OlderGoroutineError);
    expect(String(failure)).toMatch(/woke goroutine \d+ \(logger\) from outside/);
  });
});

it("shows the line of an older plain loop that it has woken", async () => {
  const lines = await started(async (lines) => {
    for await (const _ of lines);
  });
  await expect(simulate(1, () => lines.send("a line"))).rejects.toThrow(
    /woke the loop of an async function[\s\S]*older-goroutines\.isolated\.test\.ts:\d+/,
  );
});

it("keeps the run's own failure as the cause", async () => {
  const lines = await started((lines) => go(() => lines.recv()));
  const program = () => lines.send("a line").then(() => Promise.reject(new Error("failed")));
  await expect(simulate(1, program)).rejects.toMatchObject({
    name: "OlderGoroutineError",
    cause: expect.any(PanicError),
  });
});

it("may answer a single receive of the test", async () => {
  const reply = chan<number>();
  const received = reply.recv();
  await simulate(1, () => reply.send(1));
  expect(await received).toBe(1);
});

it("does not mind a goroutine whose last sleep ends while it awaits the platform", async () => {
  const controller = new AbortController();
  go(() => sleep(60_000, controller.signal).catch(() => {}));
  await turn();
  const program = async () => {
    await external(() => turn().then(() => controller.abort()));
    await sleep(1);
    return "passed";
  };
  expect(await simulate(1, program)).toBe("passed");
});
