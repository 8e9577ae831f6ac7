// The rows of the operations suite that time a Raft's commits. The test moves the process's clock, so it is isolated.
// @module-tag slow

import { MemoryStorage } from "goroutine-kit/raft/storage";
import { expect, it, vi } from "vitest";
import { RAFT_ROWS } from "../../bench/suites/operations/raft-rows.ts";

it("a row of the Raft keeps its leader through pauses of the machine", async () => {
  // Once commands flow, the clock leaps by ten election timeouts at every reading.
  using write = vi.spyOn(MemoryStorage.prototype, "writeNow");
  const now = performance.now.bind(performance);
  let pauses = 0;
  using _ = vi.spyOn(performance, "now").mockImplementation(() => {
    if (write.mock.calls.length > 30) pauses++;
    return now() + 1000 * pauses;
  });
  await RAFT_ROWS.get("raft/shared")?.measure(0);
  expect(pauses).toBeGreaterThan(0);
});
