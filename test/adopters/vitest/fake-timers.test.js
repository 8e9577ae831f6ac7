// Vitest's fake timers, also behind a spy.

import { describe, test, vi } from "vitest";
import { testFakeTimers } from "./fake-timers.mjs";

describe.for(["alone", "behind a spy"])("%s", { timeout: 120_000 }, (how) => {
  testFakeTimers(test, {
    install() {
      vi.useFakeTimers();
      if (how !== "alone") vi.spyOn(globalThis, "setTimeout");
    },
    advance: (ms) => vi.advanceTimersByTimeAsync(ms),
    restore: () => vi.restoreAllMocks().useRealTimers(),
    countTimers: () => vi.getTimerCount(),
  });
});
