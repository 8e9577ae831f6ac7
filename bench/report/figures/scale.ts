/**
 * The results of `npm run bench -- scale`, which searches for the largest cluster size that passes a trial and the
 * smallest that fails. This file has the figures that a search saves, and their tables.
 *
 * Invariant: a line of a table comes from one search, the median one, so both of its sizes were really tried.
 */

import type { Table } from "../../../src/tools/benchmark/report/table.ts";
import { amount, capitalized } from "../../../src/tools/benchmark/report/words.ts";
import type { ProgramResult, RowResult } from "../../../src/tools/benchmark/results.ts";
import { type Figure, measuredOf, type Unit } from "../../../src/tools/benchmark/row.ts";
import { workOf } from "../../../src/tools/benchmark/work.ts";

/** The phases of a trial, and the caps that can end one. Saved runs number them from 1, so only append. */
const FAILED_PHASES = [
  "start-up",
  "election",
  "heartbeats",
  "commit",
  "memory cap",
  "thread cap",
] as const;

export type FailedPhase = (typeof FAILED_PHASES)[number];

/** The figures describe the phase that failed, or the heartbeats if the size held. */
export interface Trial {
  readonly failedPhase: FailedPhase | undefined;
  /** CPU time over wall time. */
  readonly coreShare: number;
  readonly bytesPerNode: number;
  readonly messagesPerSecond: number;
  readonly campaigns: number;
  readonly drops: number;
}

const FIGURES = {
  bytesPerNode: ["memory per node", "B"],
  idleUs: ["idle CPU time per node and second", "us"],
  coreShare: ["share of the core", ""],
  messages: ["messages per node", "1/s"],
  failed: ["smallest failed size", ""],
  failedPhase: ["failed phase", ""],
  failedCoreShare: ["failed share of the core", ""],
  campaigns: ["failed campaigns", ""],
  drops: ["failed dropped messages", ""],
} as const satisfies Record<string, readonly [what: string, unit: Unit]>;

/** The figures that describe the failed trial are 0 if no size failed. */
type Figures = Readonly<Record<keyof typeof FIGURES, number>>;

export interface Limit extends Figures {
  readonly held: number;
}

/** Returns the figures to save. `nodes` counts all nodes of the trial that held. */
export function besideOf(
  nodes: number,
  held: Trial,
  failed: { readonly size: number; readonly trial: Trial } | undefined,
): Figure[] {
  const figures: Figures = {
    bytesPerNode: Math.max(held.bytesPerNode, 0),
    idleUs: (1e6 * held.coreShare) / nodes,
    coreShare: held.coreShare,
    messages: held.messagesPerSecond / nodes,
    failed: failed?.size ?? 0,
    failedPhase: FAILED_PHASES.findIndex((each) => each === failed?.trial.failedPhase) + 1,
    failedCoreShare: failed?.trial.coreShare ?? 0,
    campaigns: failed?.trial.campaigns ?? 0,
    drops: failed?.trial.drops ?? 0,
  };
  return Object.entries(FIGURES).map(([key, [what, unit]]) =>
    workOf(what, figures[key as keyof Figures], unit),
  );
}

/** Returns the search of a program that found the median limit. */
export function medianLimit(program: ProgramResult | undefined): Limit | undefined {
  const { samples = [], beside = [] } = measuredOf(program) ?? {};
  const limitOf = (held: number, round: number): Limit => {
    const figures = Object.entries(FIGURES).map(([key, [name]]) => [
      key,
      beside.find(({ what }) => what === name)?.samples[round] ?? 0,
    ]);
    return { held, ...(Object.fromEntries(figures) as Figures) };
  };
  const limits = samples.map(limitOf).sort((one, other) => one.held - other.held);
  return limits[(limits.length - 1) >> 1];
}

export const whole = (count: number): string => count.toLocaleString("en");
const percent = (share: number): string => `${Math.round(100 * Math.min(share, 1))}%`;

/** Returns two tables for each row: the largest sizes that passed, and the smallest that failed. */
export function scaleTables(rows: readonly RowResult[]): readonly Table[] {
  return rows.flatMap(({ title, programs }): Table[] => {
    const found = programs.flatMap((program) => {
      const limit = medianLimit(program);
      return limit === undefined ? [] : { program: program.title, ...limit };
    });
    const held = {
      title: `${capitalized(title)}: the largest size that passed`,
      head: [
        "program",
        "size",
        "core busy",
        "CPU per node",
        "memory per node",
        "messages per node",
      ],
      rows: found.map((each) => [
        each.program,
        whole(each.held),
        percent(each.coreShare),
        `${amount(each.idleUs, "us", 2)}/s`,
        amount(each.bytesPerNode, "B", 2),
        amount(each.messages, "1/s", 2),
      ]),
      note: "Measured while only heartbeats are sent. Memory is resident, above that of the empty process.",
    };
    const failed = {
      title: `${capitalized(title)}: the smallest size that failed`,
      head: ["program", "size", "failed at", "core busy", "campaigns", "dropped"],
      rows: found
        .filter((each) => each.failed > 0)
        .map((each) => [
          each.program,
          whole(each.failed),
          FAILED_PHASES[each.failedPhase - 1] ?? "",
          percent(each.failedCoreShare),
          whole(each.campaigns),
          whole(each.drops),
        ]),
    };
    return [held, failed].filter((table) => table.rows.length > 0);
  });
}
