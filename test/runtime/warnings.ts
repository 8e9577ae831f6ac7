// The warnings that a test causes. Each is emitted once in a process, so a file that expects one needs its own.

import { beforeEach, type MockInstance, onTestFinished, vi } from "vitest";

/** Keeps warnings from being printed until the current test ends. The spy has their texts and codes. */
export function spyOnWarnings(): MockInstance<typeof process.emitWarning> {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return spy;
}

/** Returns a list that receives the texts of the current test's warnings, which are not printed. */
export function collectWarnings(warnings: string[] = []): string[] {
  spyOnWarnings().mockImplementation((text) => void warnings.push(String(text)));
  return warnings;
}

/** As `collectWarnings`, for every test of a file. The list is emptied before each. */
export function captureWarnings(): readonly string[] {
  const warnings: string[] = [];
  beforeEach(() => {
    warnings.length = 0;
    collectWarnings(warnings);
  });
  return warnings;
}
