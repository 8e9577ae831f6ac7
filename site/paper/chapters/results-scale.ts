/** The largest clusters of the small Raft, and what limits them. */

import {
  type Limit,
  limitIn,
  limitsOf,
  medianLimit,
  percent,
  roughly,
  whole,
} from "../../../bench/figures/scale.ts";
import type { RowResult, Run } from "../../../src/measure/results.ts";
import { type Block, paragraph } from "../../document/document.ts";
import { ownOrPublished } from "../../reference-run.ts";
import { explained, section } from "../sections.ts";
import { figuresTable } from "./opening.ts";

export function scaleResults(run: Run): readonly Block[] {
  const { rows, label } = ownOrPublished(run, "scale");
  const lines = (rows[0]?.subjects ?? []).flatMap(({ name, title }) => {
    const [one, many] = [limitIn(rows, "one-cluster", name), limitIn(rows, "many-clusters", name)];
    if (one === undefined || many === undefined) return [];
    return [
      [
        title,
        bracketOf(one),
        bracketOf(many),
        `${roughly(many.idleUs, "us")}/s`,
        roughly(many.bytesPerNode, "B"),
        roughly(many.messages, "1/s"),
      ],
    ];
  });
  if (lines.length === 0) return [];
  const head = [
    "",
    "Nodes in one cluster",
    "Three-node clusters",
    "Idle CPU per node",
    "Memory per node",
    "Messages per node",
  ];
  return section(
    "The largest cluster",
    ...explained(
      [
        `${label}We grew each small Raft on one core until it could no longer elect a leader, keep it for two seconds and commit.`,
        "Python is tuned for many threads.",
        `CPU time limits the three-node clusters: heartbeats take ${busyShares(rows)} of it and fall behind schedule, so the programs do unequal work, as the last column shows.`,
      ],
      figuresTable(
        `${label}The largest size that held, with the smallest that failed in parentheses. Costs per node are those of the three-node clusters.${spreadInWords(rows)}`,
        [head, ...lines],
      ),
    ),
    paragraph(
      "One large cluster fails in its election. In separate experiments (`bench/suites/small-raft/scale`), with Go's garbage collector off, " +
        "votes overflowed the inbox channel: doubling it raised the limit by two thirds in Go and TypeScript. " +
        "With a lock, rival candidates saturated the core: without them, Go and Python held over twice as many nodes.",
    ),
  );
}

function bracketOf({ held, failed }: Limit): string {
  return `${whole(held)} (${failed > 0 ? whole(failed) : "none"})`;
}

function busyShares(rows: readonly RowResult[]): string {
  const subjects = rows.find(({ name }) => name === "many-clusters")?.subjects ?? [];
  const shares = subjects.flatMap((subject) => medianLimit(subject)?.coreShare ?? []);
  return `${percent(Math.min(...shares))} to ${percent(Math.max(...shares))}`;
}

function spreadInWords(rows: readonly RowResult[]): string {
  const searches = rows
    .flatMap(({ subjects }) => subjects.map(limitsOf))
    .filter(({ length }) => length > 1);
  if (searches.length === 0) return "";
  const spreads = searches.map(
    (limits) => (limits.at(-1) as Limit).held / (limits[0] as Limit).held,
  );
  return ` Each is the median of ${searches[0]?.length} searches, which differed by a factor of up to ${Math.max(...spreads).toFixed(1)}.`;
}
