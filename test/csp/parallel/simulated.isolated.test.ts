// A simulation cannot wait on an object that threads share, and says so.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { runProgram } from "../../run-program.ts";

const run = (name: string) => runProgram(new URL("./programs/simulated.ts", import.meta.url), name);

it.each([
  ["receive", /waits on shared chan \d+/],
  ["select", /waits on shared chan \d+/],
  ["group", /waits on shared wait group \d+/],
])("a simulation names the shared object on which it waits: %s", async (name, cause) => {
  const { stdout } = await run(name);
  expect(stdout).toMatch(cause);
  expect(stdout).not.toMatch(/preload|external\(\)/);
});

it("a simulation can use a shared channel as long as it need not wait", async () => {
  expect((await run("buffered")).stdout).toBe("received\n");
});
