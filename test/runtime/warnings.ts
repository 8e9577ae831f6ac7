// The warnings that a test causes. Each is emitted once in a process, so a file that expects one needs its own.

import { beforeEach, vi } from "vitest";

/** Returns a list that holds the warnings of the current test, which are not printed. */
export function captureWarnings(): readonly string[] {
  const warnings: string[] = [];
  beforeEach(() => {
    warnings.length = 0;
    const spy = vi
      .spyOn(process, "emitWarning")
      .mockImplementation((text) => void warnings.push(String(text)));
    return () => spy.mockRestore();
  });
  return warnings;
}
