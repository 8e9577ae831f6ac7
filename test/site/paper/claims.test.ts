// The verdicts on Kiederle's conclusions, and the tables of the scale suite, from known figures.

import { expect, it } from "vitest";
import { besideOf, scaleTables } from "../../../bench/figures/scale.ts";
import { lengthClaim, scaleClaim } from "../../../site/paper/claims.ts";
import { resultsOf } from "../../measure/results.ts";

it.each([
  [1.05, 0.95, "Yes. Go has 5% more tokens than Python, and 5% fewer lines."],
  [1.08, 1.28, "Roughly. Go has 8% more tokens than Python, and 28% more lines."],
  [0.5, 2, "No. Go has 50% fewer tokens than Python, and 100% more lines."],
])("judges %d times the tokens and %d times the lines", (tokens, lines, says) => {
  expect(lengthClaim(tokens, lines)).toContain(says);
});

it.each([
  [1600, 4000, "Yes"],
  [250, 4000, "Partly"],
  [250, 90, "No"],
])("judges %d nodes against 200, and %d clusters against 100", async (nodes, clusters, says) => {
  const run = await resultsOf({
    "scale/one-cluster": { go: [nodes], python: [200] },
    "scale/many-clusters": { go: [clusters], python: [100] },
  });
  expect(scaleClaim(run)).toMatch(
    new RegExp(`^Can Go .*\\? ${says}\\. .* and 200 in Python, .* against 100\\.$`),
  );
});

it("shows the costs per node of the size that held, and why the next one failed", async () => {
  const held = {
    obstacle: undefined,
    coreShare: 0.6,
    bytesPerNode: 48_321,
    messagesPerSecond: 8100,
    campaigns: 0,
    drops: 0,
  };
  const trial = { ...held, obstacle: "election", coreShare: 0.99, campaigns: 7, drops: 5 } as const;
  const beside = besideOf(300, held, { size: 119, trial });
  const { suites } = await resultsOf({
    "scale/many-clusters": { go: { kind: "measured", samples: [100], work: [], beside } },
  });
  expect(scaleTables(suites[0]?.rows ?? []).flatMap(({ rows }) => rows)).toEqual([
    ["go", "100", "60%", "2 ms/s", "48 kB", "27/s"],
    ["go", "119", "election", "99%", "7", "5"],
  ]);
});
