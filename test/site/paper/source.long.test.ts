// The placeholders and blocks of the paper's source.

import { expect, it } from "vitest";
import { withMeans } from "../../../bench/report/means.ts";
import type { Published } from "../../../bench/report/published-runs.ts";
import type { PageData } from "../../../site/page-data.ts";
import { Facts } from "../../../site/paper/facts.ts";
import { filled } from "../../../site/paper/placeholders.ts";
import { blocksOf } from "../../../site/paper/source.ts";
import { resultsOf } from "../../tools/benchmark/results.ts";

async function factsWith(
  go: readonly number[],
  better: "higher" | "lower" = "higher",
): Promise<Facts> {
  const found = {
    "small-raft/commit-throughput": { go, python: [1_000] },
    "small-raft/commit-throughput-delay-1ms": { go: [50] },
    "scale/one-cluster": { go },
  };
  return new Facts({ results: await resultsOf(found, { unit: "1/s", better }) } as PageData);
}

it.each([
  ["figure small go", [800], "800/s"],
  ["ratio small go python", [800], "0.80x (0.80 to 0.80)"],
  ["ratio small go python", [100, 1_000, 9_000], "0.97x (interval too wide), undecided"],
  ["times small go python", [6_540], "6.5"],
  ["times small python go", [500], "2.0"],
  ["percent small go python", [800], "20%"],
  ["cost small go", [800], "1.25 ms"],
  ["extra small go python", [800], "250 µs"],
  ["limit nodes go", [1_903], "1,900"],
  ["extra small go csp", [800], "not measured"],
  ["limit clusters go", [800], "not measured"],
])("fills {{%s}} for %j against 1,000", async (placeholder, go, text) => {
  expect(filled(`{{${placeholder}}}`, await factsWith(go)).replace(/\s/g, " ")).toBe(text);
});

it.each([
  ["ratio small go python", "higher", "2.9x (2.0 to 4.0)"],
  ["times small go python", "higher", "2.9 (2.0 to 4.0)"],
  ["ratio small go python", "lower", "0.35x (0.25 to 0.50)"],
  ["times small go python", "lower", "2.9 (2.0 to 4.0)"],
  ["limit nodes go", "higher", "2,900 (2,000 to 4,000)"],
  ["extra small python go", "higher", "653 µs (500 µs to 750 µs)"],
] as const)(
  "fills {{%s}} with the mean and range of all published runs, if %s is better",
  async (placeholder, better, text) => {
    const { results } = (await factsWith([3_000], better)).pageData;
    const history = [2_000, 4_000, 3_000].map((go) => ({
      startedAt: `${go}`,
      figures: {
        "small-raft/commit-throughput": { go, python: 1_000 },
        "scale/one-cluster": { go },
      },
    }));
    const facts = new Facts({
      results: withMeans({ ...results, history } as unknown as Published),
    } as unknown as PageData);
    expect(filled(`{{${placeholder}}}`, facts).replace(/\s/g, " ")).toBe(text);
  },
);

it.each([0, 2])("rounds the length of the full Rafts, with %i more lines", (more) => {
  const totals = { lines: { source: 557 + more }, tokens: 4_410 + 10 * more, cognitive: 104 };
  const comparisons = [{ kind: "twins", title: ": all files", rows: [{ label: "csp", totals }] }];
  const facts = new Facts({ comparisons, sharedLines: 5_149 + more } as unknown as PageData);
  const counts = ["lines full-csp", "tokens full-csp", "complexity full-csp", "lines shared"];
  expect(counts.map((count) => filled(`{{count ${count}}}`, facts))).toEqual([
    "560",
    "4,400",
    "104",
    "5,000",
  ]);
});

it("divides results, not speeds, where lower is better", async () => {
  expect(filled("{{times small go python}}", await factsWith([1_670], "lower"))).toBe("1.7");
});

it.each([
  ["{{figur small go}}", "{{figur small go}} is not a placeholder"],
  ["{{times small go}}", "{{times small go}} is not a placeholder"],
  ["{{figure smal go}}", 'no row named "smal"'],
  ["{{chart pie}}", 'no chart named "pie"'],
  ["| a |\n|---|\n| b |\n\nText.", "needs a caption"],
  ["> A quotation.", "cannot show this blockquote"],
])("refuses %j", async (source, message) => {
  const published = await factsWith([1]);
  expect(() => blocksOf(source, { published })).toThrow(message);
});
