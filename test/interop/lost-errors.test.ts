// The error of a source whose `done` nobody awaits fails the process.

import { expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

it.each([
  ["at its exit", "globalThis.kept = fail();"],
  ["when the source is collected", "fail(); for (;;) { await kit.sleep(1); gc(); }"],
])("the unnoticed error of a source fails the process %s", async (_when, rest) => {
  const { status, stderr } = await runProgram(
    `import { fromAsyncIterable } from "goroutine-kit/events";
    const fail = () => fromAsyncIterable((async function* () { throw new Error("un" + "plugged"); })());
    ${rest}`,
    { flags: ["--expose-gc"] },
  );
  expect([status, stderr]).toEqual([1, expect.stringContaining("unplugged")]);
});
