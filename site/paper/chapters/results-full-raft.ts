/** The speed of the full Raft: goroutines against threads. */

import { capitalized, times } from "../../../src/measure/report/words.ts";
import type { Run } from "../../../src/measure/results.ts";
import { verdictOf } from "../../../src/measure/statistics.ts";
import { curveChart } from "../../charts/curve.ts";
import { type Block, charts, escaped, paragraph } from "../../document/document.ts";
import { caseOf, curveOf, decided } from "../answer.ts";
import type { Facts, RowId } from "../facts.ts";
import { listed, PROSE, speedsInWords } from "../phrasing.ts";
import { explained, type Question, section } from "../sections.ts";

const TWINS = ["csp-event-loop", "threads-event-loop"] as const;

const CONDITIONS: readonly Question[] = [
  ["with logs on disk", "raft/commit-throughput-disk", ...TWINS],
  [
    "with each node on its own worker",
    "raft/commit-throughput-workers",
    "csp-worker-threads",
    "threads-worker-threads",
  ],
  ["with 1 ms of network delay", "raft/throughput-256-clients-delayed", ...TWINS],
];

export function fullRaftResults(run: Run, facts: Facts): readonly Block[] {
  return section("Speed of the full Raft", ...byClients(run), ...otherConditions(run, facts));
}

/** The absolute throughput of both full Rafts under their usual load; empty if the run did not compare them. */
export function ratesInWords(facts: Facts): string {
  const id = "raft/commit-throughput";
  if (facts.answer(id, ...TWINS)?.ratio === undefined) return "";
  const [goroutines, threads] = TWINS.map((name) => rateOf(facts, id, name));
  return `Both batch their messages. With 256 clients, and no disk or network, goroutines commit ${goroutines} commands per second of CPU time and threads ${threads}.`;
}

/** Commits per second, rounded for prose. */
function rateOf(facts: Facts, id: RowId, name: string): string | undefined {
  return facts.figure(id, name)?.toLocaleString("en", { maximumSignificantDigits: 2 });
}

function byClients(run: Run): readonly Block[] {
  return explained(
    [
      "The leader batches waiting commands, up to a limit, which spreads the cost of each select.",
      "Only the goroutines reuse their reply objects. This optimisation is not part of the idiom, and may favour them with many clients.",
      garbageInWords(run),
    ],
    charts(
      "Throughput of goroutines relative to threads per second of CPU time, by number of clients.",
      [
        curveChart(
          "raft-clients",
          "The full Raft by clients",
          "clients",
          curveOf(run.suites, "clients"),
        ),
      ],
    ),
  );
}

/** These are mostly ties, so they get no chart. */
function otherConditions({ suites }: Run, facts: Facts): readonly Block[] {
  const cases = [
    ...curveOf(suites, "nodes")
      .slice(1)
      .slice(-1)
      .map((point) => caseOf(point, "node")),
    ...CONDITIONS.flatMap(([where, row, one, other]) => {
      const ratio = facts.answer(row, one, other)?.ratio;
      return ratio === undefined ? [] : { where, ratio };
    }),
  ];
  const ties = cases.filter(({ ratio }) => verdictOf(ratio) === "same");
  const others = cases.filter((each) => !ties.includes(each));
  const sentences = [
    ties.length === 0 ? "" : `The idioms tie ${listed(ties.map(({ where }) => where))}.`,
    capitalized(speedsInWords(["goroutines", "plural"], "threads", others, PROSE)),
    "All of these have 256 clients.",
  ];
  return cases.length === 0 ? [] : [paragraph(escaped(sentences.filter(Boolean).join(" ")))];
}

/** Explains a lead of the goroutines under the largest load, if more memory reduces it. */
export function garbageInWords({ suites }: Pick<Run, "suites">): string | undefined {
  const usual = decided(suites, "raft/throughput-4096-clients", ...TWINS);
  const tuned = decided(suites, "raft/throughput-4096-clients-tuned-gc", ...TWINS);
  if (usual?.verdict !== "better" || tuned === undefined) return undefined;
  if (tuned.verdict === "better" && tuned.ratio.high >= usual.ratio.low) return undefined;
  return `The goroutines' lead with 4,096 clients is probably due in part to garbage collection: in a separate benchmark with a larger heap, their ratio falls from ${times(usual.ratio.mean)} to ${times(tuned.ratio.mean)}.`;
}
