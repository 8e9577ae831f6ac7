/** The everyday suite: common uses of the package, each beside the library that people would otherwise take. */

import type { ProgramPlan } from "../../../src/tools/benchmark/row.ts";
import { variantOf } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { inNode, type ProgramEntry, programSuite } from "../../harness/program-suite.ts";
import { WORKLOADS } from "./workload.ts";

function entry(name: string, packageName: string, more: Partial<ProgramPlan> = {}): ProgramEntry {
  const side = packageName === "goroutine-kit" ? "ours" : "library";
  return inNode({ name, title: packageName, side, ...more }, packageName);
}

const threads = { deployment: "worker threads" } as const;
const spread = { ...threads, hasManyCores: true } as const;

export const everydaySuite: Suite = programSuite({
  name: "everyday",
  title: "common tasks, compared with popular libraries",
  workloads: WORKLOADS,
  sized: {
    rows: ["map-source", "limit", "priorities", "keys-few", "keys-million", "spawn"],
    most: 100_000,
  },
  programList: [
    entry("ours", "goroutine-kit"),
    entry("ours-worker", "goroutine-kit", spread),
    entry("ours-sparse", "goroutine-kit", threads),
    entry("ours-pool", "goroutine-kit", spread),
    entry("piscina-pool", "piscina", spread),
    entry("ours-no-context", "goroutine-kit", {
      ...spread,
      ...variantOf("goroutine-kit", "without a context"),
    }),
    entry("piscina-worker", "piscina", spread),
    entry("piscina-sparse", "piscina", threads),
    ...["p-map", "p-retry", "p-limit", "async-lock", "p-queue", "effection"].map((name) =>
      entry(name, name),
    ),
  ],
  pairsOf: ([ours, ...others]) =>
    ours ? others.map(({ name }) => ({ one: ours.name, other: name })) : [],
});
