// Unfinished generators on workers: how their process ends, and what reports say about them.
// @module-tag slow-platform

import { afterAll, expect, it } from "vitest";
import { sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { go } from "../../../src/index.ts";
import { leakCheck } from "../../../src/testing/index.ts";
import { runProgram } from "../../run-program.ts";
import { forward } from "./streaming-functions.ts";

afterAll(shutdown);

const run = (program: string) =>
  runProgram(new URL("./programs/streams.ts", import.meta.url), program);

it.each([
  ["neverStarted", ""],
  ["suspended", "0\n"],
  ["suspendedInMain", "0\n"],
])("a process ends normally with a generator that is %s", async (program, stdout) => {
  expect(await run(program)).toEqual({ status: 0, stdout, stderr: "" });
});

it.each([
  [
    "generatorIsStuck",
    /shared chan \d+.*\]: main\n.*streams\.ts/,
    /\]: forward\n.*streaming-functions\.ts/,
  ],
  ["loopIsStuck", /chan receive on chan 1 .*\]: main\n.*streams\.ts/, /\]: range\b/],
])("a deadlock report shows the loop and the generator: %s", async (program, loop, generator) => {
  const { status, stderr } = await run(program);
  const [onMain, onWorker] = stderr.split("thread 2:");
  expect([status, onMain, onWorker]).toEqual([
    2,
    expect.stringMatching(loop),
    expect.stringMatching(generator),
  ]);
});

it("a leak check reports a goroutine that waits for a generator, until that ends", async () => {
  const [values, seen] = [sharedChan<number>(), sharedChan<number>()];
  const [early, late] = [leakCheck(), leakCheck()];
  go(async function reader() {
    for await (const value of forward(values)) await seen.send(value);
    seen.close();
  });
  await values.send(1);
  await seen.recv();
  await expect(early.verify()).rejects.toThrow(/parallel goroutine.*\]: reader/);
  values.close();
  await seen.recv();
  await late.verify();
});
