// Goroutines that throw unusual values, in a program that goes on after an uncaught exception.
// @module-tag slow-platform

import { describe, expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

/** Starts a goroutine that fails, then one that prints `works`. Returns the lines printed, the panic last. */
async function linesAfter(failing: string): Promise<string[]> {
  const { stdout, stderr } = await runProgram(`
    process.on("uncaughtException", (error) => console.log(error.message.split("\\n")[0]));
    kit.go(${failing});
    setImmediate(() => kit.go(function* () { console.log("works"); }));`);
  expect(stderr).toBe("");
  return stdout.trimEnd().split("\n");
}

describe("other goroutines go on after one", () => {
  it.each([
    ["generator", "function* failing() { throw Object.create(null); }"],
    ["async function", "async function failing() { throw Object.create(null); }"],
    ["plain function", "function failing() { throw Object.create(null); }"],
  ])("throws an object that has no text: %s", async (_kind, failing) => {
    expect(await linesAfter(failing)).toEqual(["works", "panic: {} [goroutine 1 (failing)]"]);
  });

  it("returns an operation, whose `then` throws", async () => {
    expect(await linesAfter("function failing() { return gen.recv(kit.chan()); }")).toEqual([
      "works",
      expect.stringMatching(/^panic: AwaitedOperationError: .* \[goroutine 1 \(failing\)\]$/),
    ]);
  });
});
