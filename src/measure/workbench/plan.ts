/**
 * Turns a lineup and its settings into a suite for `runComparison`, and estimates how long it takes.
 *
 * Invariants:
 * - With one setting, the rows have the names that `npm start` gives them. In a sweep, the setting follows the name.
 * - All throughput rows use the same clock, so they can share a chart.
 */

import { type ComparisonRequest, roundsOf } from "../comparison.ts";
import { LANES } from "../processes/cores.ts";
import { estimateRoundMs, measureClusters } from "../raft/ask.ts";
import {
  beside,
  failover,
  latency,
  type Question,
  type RaftRow,
  rowOf,
  type Topic,
  throughput,
} from "../raft/rows.ts";
import { FAILOVER_NOTE } from "../raft/twins.ts";
import type { Cost, Metric, Setting, Suite } from "../suite.ts";
import { isBeforeAndAfter, type Lineup } from "./lineup.ts";
import { isSameSetting, settingText, sweptIn } from "./parameters.ts";

/** The row of each metric, as `--only` names it. */
export const ROW_NAMES: Readonly<Record<Metric, string>> = {
  throughput: "commit-throughput",
  latency: "commit-latency",
  "latency-one-client": "commit-latency",
  failover: "failover",
};

/** The rounds of a run without a time budget. The stricter test of a before-and-after comparison needs more. */
const ROUNDS = { usual: 4, beforeAndAfter: 10 };

export interface Plan {
  readonly suite: Suite;
  /** Returns the expected duration of each row in milliseconds, ignoring any time budget. */
  estimate(request: ComparisonRequest): readonly number[];
}

/** `only` is the list of `--only`. Logs on disk go into a temporary folder within the working directory. */
export function planOf(
  lineup: Lineup,
  settings: readonly Setting[],
  only: readonly string[] | null = null,
): Plan {
  const { name, title, startOf, paceOf = (usual) => usual } = lineup;
  const clusters = { scratch: process.cwd(), startOf, paceOf };
  const all = rowsOf(lineup, settings);
  const isWanted = ({ plan }: RaftRow): boolean =>
    only === null ||
    only.includes(name) ||
    only.includes(`${name}/${ROW_NAMES[plan.metric as Metric]}`);
  const rows = all.filter(isWanted);
  const costOf = ({ plan }: RaftRow): Cost =>
    plan.metric === "failover"
      ? { ms: 3_000, rounds: 4 }
      : { ms: 48_000, rounds: settings.length > 1 ? 12 : 24 };
  const usualRounds = ({ plan }: RaftRow): number =>
    isBeforeAndAfter(lineup) && plan.metric !== "failover" ? ROUNDS.beforeAndAfter : ROUNDS.usual;
  const suite: Suite = {
    name,
    title,
    setting: lineup.settingOf(settings[0] as Setting),
    brief: Object.fromEntries(all.map((row) => [row.plan.name, costOf(row)])),
    referenceRounds: Object.fromEntries(all.map((row) => [row.plan.name, usualRounds(row)])),
    rows: rows.map(({ plan }) => plan.name),
    prepare: (wanted, signal) => lineup.prepare(wanted, signal),
    plan: () => rows.map(({ plan }) => plan),
    measure: (effort, wanted) => measureClusters(rows, wanted, { ...clusters, effort }),
    versions: () => lineup.versions(),
    notices: () => lineup.notices?.() ?? [],
  };
  const estimateRow = (row: RaftRow, request: ComparisonRequest): number => {
    const { plan, question } = row;
    if (rows.some((host) => host.plan === plan.sameAs)) return 0;
    const together = [row, ...rows.filter((guest) => guest.plan.sameAs === plan)];
    const loads = [...new Set(together.map((each) => each.question.clients))];
    const roundMs = estimateRoundMs(
      { question, loads, subjects: plan.subjects },
      { ...clusters, effort: request.effort },
    );
    const { most } = roundsOf(request, costOf(row), usualRounds(row));
    return roundMs * Math.ceil(most / (plan.needsWholeMachine ? 1 : LANES));
  };
  return { suite, estimate: (request) => rows.map((row) => estimateRow(row, request)) };
}

function rowsOf(lineup: Lineup, settings: readonly Setting[]): readonly RaftRow[] {
  const swept = sweptIn(settings);
  const pairs = [...lineup.matches.map(({ pair }) => pair), ...lineup.otherPairs];
  const waits = settings.some((setting) => hasFaults(setting) || setting.storage === "disk");
  const rows: RaftRow[] = [];
  for (const parameters of settings) {
    const of = (metric: Metric, { plan, question }: Topic): RaftRow => {
      const names = swept.length > 0 && {
        name: `${plan.name}@${swept.map((axis) => `${axis}=${parameters[axis]}`).join(",")}`,
        title: `${metric}, ${settingText(parameters, swept)}`,
      };
      return rowOf(
        { plan: { ...plan, ...names, metric, parameters }, question },
        lineup.subjects,
        pairs,
      );
    };
    const cluster = questionOf(parameters);
    const title = `commits, ${settingText(parameters, ["clients"])}`;
    const { plan, question } = throughput({ name: ROW_NAMES.throughput, title }, cluster);
    const commits = of("throughput", {
      plan: { ...plan, clock: waits ? "wall" : "processor" },
      question,
    });
    const alone = latency(cluster);
    // A sweep asks how latency depends on the load, so it measures that of all its clients.
    const loaded = {
      plan: { ...alone.plan, operation: "median time from proposing a command to its result" },
      question,
    };
    rows.push(
      commits,
      beside(commits, swept.length > 0 ? of("latency", loaded) : of("latency-one-client", alone)),
    );
    if (!lineup.hasFailover) continue;
    // A failover runs without load, so settings that differ only in their load share one measurement.
    const host = rows.find(
      (row) =>
        row.plan.metric === "failover" &&
        isSameSetting(row.plan.parameters as Setting, parameters, FAILOVER_AXES),
    );
    const own = of("failover", failover(FAILOVER_NOTE, cluster));
    rows.push(host === undefined ? own : beside(host, own));
  }
  return rows;
}

/** The parameters on which a failover depends. */
export const FAILOVER_AXES = ["nodes", "delayMs", "loss"] as const;

function hasFaults({ delayMs, loss }: Setting): boolean {
  return delayMs > 0 || loss > 0;
}

function questionOf(parameters: Setting): Partial<Question> {
  const { nodes, clients, bytes, delayMs, loss, storage } = parameters;
  return {
    nodes,
    clients,
    commandBytes: bytes,
    delayMs,
    storage,
    ...(hasFaults(parameters) && { loss }),
  };
}
