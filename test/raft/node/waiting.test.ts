// Callers that wait for the state of a node to change.

import { expect, it } from "vitest";
import { AppliedWaits } from "../../../src/raft/node/applied-waits.ts";
import type { Raft } from "../../../src/raft/rules/index.ts";

it("a caller that has cancelled is forgotten, even if its entry is never applied", () => {
  const waits = new AppliedWaits();
  let asked = 0;
  const reply = {
    get settled() {
      asked++;
      return true;
    },
    resolve: () => asked++,
    reject: () => asked++,
  };
  waits.request({ index: 1_000_000, reply });
  waits.settle({ appliedIndex: 1 } as Raft);
  const before = asked;
  waits.settle({ appliedIndex: 1_000_000 } as Raft);
  expect(asked).toBe(before);
});
