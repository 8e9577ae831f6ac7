// The tests' helpers must never mistake a crashed process for a successful one.

import { execFile } from "node:child_process";
import { expect, it } from "vitest";
import { hasSignals } from "../conformance/process.ts";
import { exitStatusOf, runSync } from "../run-program.ts";

it.each([
  ["succeeds", process.execPath, "0", 0],
  ["fails", process.execPath, "process.exit(3)", 3],
  ["is killed", process.execPath, 'process.kill(process.pid, "SIGKILL")', hasSignals ? 137 : 1],
  ["does not exist", `${process.execPath}-missing`, "0", 127],
])("the exit status of a program that %s", async (_what, program, source, expected) => {
  const status = await new Promise((resolve) => {
    execFile(program, ["--eval", source], (error) => resolve(exitStatusOf(error)));
  });
  expect(status).toBe(expected);
});

it("a program that cannot start fails its test with the reason", () => {
  expect(() => runSync(process.execPath, [], { cwd: "missing" })).toThrow("ENOENT in missing");
});
