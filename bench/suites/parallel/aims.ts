/** Targets for goroutine-kit relative to the others in the same round. */

import { median, medianRatio } from "../../../src/measure/statistics.ts";
import type { Row } from "../../../src/measure/suite.ts";
import { amount, columns } from "../../report/columns.ts";
import { samplesOf } from "../../report/table.ts";
import { REFERENCE } from "./roster.ts";
import { WORKLOADS, type WorkloadName } from "./workload.ts";

/** Compares two subjects in one row, or one subject in two rows. */
export interface Aim {
  readonly ours: string;
  readonly row: WorkloadName;
  readonly beside: string;
  readonly besideRow: WorkloadName;
  /** The other must take at least this many times as long; below 1 if ours may take longer. */
  readonly times: number;
}

function faster(row: WorkloadName, times: number, ours: string, beside: string): Aim {
  return { ours, row, beside, besideRow: row, times };
}

const BLOCKING = "ours-blocking";
const ASYNC = "ours-async";
const LOCKED = "go-locked";

const AIMS: readonly Aim[] = [
  faster("ping-pong", 20, BLOCKING, REFERENCE),
  faster("ping-pong", 10, ASYNC, REFERENCE),
  faster("stream-128-int", 6, BLOCKING, REFERENCE),
  faster("stream-128-bytes-64", 5, BLOCKING, REFERENCE),
  faster("stream-128-bytes-1024", 5, BLOCKING, REFERENCE),
  faster("stream-128-object", 2, BLOCKING, REFERENCE),
  faster("ping-pong", 1, BLOCKING, LOCKED),
  faster("stream-0-int", 1, BLOCKING, LOCKED),
  faster("stream-128-int", 1, BLOCKING, LOCKED),
  faster("stream-128-mixed", 1 / 0.75, ASYNC, REFERENCE),
  faster("uneven", 1 / 1.1, ASYNC, "piscina"),
  faster("call-64", 1 / 1.2, ASYNC, REFERENCE),
  faster("call-64", 1, BLOCKING, "piscina"),
  faster("call-64", 1, BLOCKING, "tinypool"),
  { ours: ASYNC, row: "select-4-128", beside: ASYNC, besideRow: "stream-128-int", times: 1 / 3 },
  { ours: BLOCKING, row: "cpu-2", beside: BLOCKING, besideRow: "cpu-1", times: 1.8 },
];

/** Upper limits in nanoseconds. */
const LIMITS_NS: readonly { readonly row: WorkloadName; readonly ns: number }[] = [
  { row: "stream-128-batches", ns: 10 },
  { row: "call-64", ns: 10_000 },
];

/** Returns the median over the rounds of the other's time divided by ours; undefined if one is missing. */
export function reached({ ours, row, beside, besideRow }: Aim, rows: readonly Row[]) {
  return medianRatio(samplesOf(rows, besideRow, beside), samplesOf(rows, row, ours));
}

/** A table of the measured targets, which marks the missed ones. */
export function aimsTable(rows: readonly Row[]): string {
  const title = (name: string) =>
    rows.flatMap((row) => row.subjects).find((subject) => subject.name === name)?.title ?? name;
  const ratios = AIMS.flatMap((aim) => {
    const times = reached(aim, rows);
    if (times === undefined) return [];
    const other = aim.besideRow === aim.row ? "" : `${WORKLOADS[aim.besideRow].title}, `;
    const what = `${WORKLOADS[aim.row].title}: ${title(aim.ours)} against ${other}${title(aim.beside)}`;
    const verdict = times >= aim.times ? "" : "missed";
    return [[what, `${amount(times)} x as fast`, `${amount(aim.times)}`, verdict]];
  });
  const limits = LIMITS_NS.flatMap(({ row, ns }) => {
    const samples = samplesOf(rows, row, "ours-blocking");
    if (samples.length === 0) return [];
    const value = median(samples);
    const what = `${WORKLOADS[row].title}: ${title("ours-blocking")}`;
    return [[what, `${amount(value)} ns`, `${amount(ns)} ns at most`, value <= ns ? "" : "missed"]];
  });
  const lines = [...ratios, ...limits];
  return lines.length === 0
    ? ""
    : columns(["targets of goroutine-kit", "measured", "target", ""], lines).join("\n");
}
