// A worker that loads the package by both `import` and `require` declares its role twice.
// @module-tag slow-platform

import { expect, it, onTestFinished, vi } from "vitest";
import { START_DATA } from "../../../src/runtime/platform/threads.ts";
import { role } from "../../../src/workers/threads/role.ts";
import { runModule } from "../../conformance/process.ts";

it("only the first copy that declares a thread's role runs it", async () => {
  vi.stubGlobal(Symbol.for(START_DATA), { role: "server" });
  onTestFinished(() => void vi.unstubAllGlobals());
  const runs: string[] = [];
  role("other", import.meta.url, () => runs.push("other"));
  for (const copy of ["import", "require"]) role("server", import.meta.url, () => runs.push(copy));
  await new Promise((resolve) => setTimeout(resolve, 0));
  expect(runs).toEqual(["import"]);
});

it("a nested call through the second copy fails instead of hanging", async () => {
  const { stdout } = await runModule(`
    globalThis[Symbol.for("${START_DATA}")] = { role: "parallel", isRoleTaken: true };
    const { parallel } = await import("goroutine-kit/parallel");
    console.log(await parallel("#nested", () => {})().catch(String));`);
  expect(stdout).toContain("#nested cannot be called on a worker of another copy");
});
