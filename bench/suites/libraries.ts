/** The README's comparison with other libraries. Each row belongs to another suite, which builds and measures it. */

import type { RowPlan } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { LIBRARIES, LIBRARY_ROWS, winsAndLosses } from "../report/libraries.ts";
import { channelsSuite } from "./channels/suite.ts";
import { everydaySuite } from "./everyday/suite.ts";
import { parallelSuite } from "./parallel/suite.ts";
import { weightSuite } from "./weight/suite.ts";

const OWNERS = [channelsSuite, everydaySuite, parallelSuite, weightSuite];

const ROWS = LIBRARY_ROWS.map(({ short, label: title, id, ours: one, rivals }) => {
  const [suite, name = ""] = id.split("/");
  const owner = OWNERS.find((each) => each.name === suite) as Suite;
  const style = { title, narrow: { heading: "", title: short } };
  return { name, owner, style, pairs: Object.keys(rivals).map((other) => ({ one, other })) };
});

const ownerOf = ({ name }: Pick<RowPlan, "name">): Suite =>
  ROWS.find((row) => row.name === name)?.owner as Suite;

export const librariesSuite: Suite = {
  name: "libraries",
  title: "our library against its best-known alternatives",
  setting:
    "A time is the CPU time of one operation, or of a whole tool on all its threads. ts-chan calls its fastest mode “unsafe”.",
  rounds: 6,
  sideBySide: {
    sides: ["goroutine-kit", "the other"],
    matches: LIBRARIES.map(({ rival, pair: [one, other] }) => ({
      label: `against ${rival}`,
      pair: { one, other },
    })),
  },
  metrics: Object.fromEntries(ROWS.map(({ name, style }) => [name, style])),
  plan: (runLength) =>
    ROWS.map(({ name, owner, pairs }) => {
      const row = owner.plan(runLength, "all").find((each) => each.name === name) as RowPlan;
      const programs = row.programs
        .filter((each) => pairs.some(({ one, other }) => [one, other].includes(each.name)))
        .map((each) => (each.side === "ours" ? { ...each, title: "goroutine-kit" } : each));
      return { ...row, metric: name, programs, pairs };
    }),
  async prepare(rows, ...rest) {
    for (const owner of new Set(rows.map(ownerOf))) await owner.prepare(rows, ...rest);
  },
  measure:
    (runLength) =>
    (row, ...rest) =>
      ownerOf(row).measure(runLength, [row])(row, ...rest),
  roundMs: (row, ...rest) => ownerOf(row).roundMs?.(row, ...rest) ?? 0,
  versions: () => Object.assign({}, ...OWNERS.map((owner) => owner.versions?.())),
  summaryOf(rows) {
    const finding = winsAndLosses(rows);
    if (finding === "") return undefined;
    return {
      finding,
      method:
        'A ratio is our speed or size relative to the other library. Its 95% confidence interval follows a ±, or stands below it. A winner needs a lead of 20%, and "close" means that the whole interval is within that.',
    };
  },
};
