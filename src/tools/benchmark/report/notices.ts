/** Warnings about the machine and the programs of a run, for the top of its report. */

import type { Machine, ResultSet, RowResult } from "../results.ts";
import { type Measured, measuredIn } from "../row.ts";
import { median } from "../statistics.ts";
import { listed } from "./words.ts";

/** The factor between the first and last samples of a program that counts as a drift. Idle machines drift too. */
const MIN_DRIFT = 1.25;
/** On an idle machine, a program that computes has at least this share of its core. */
const MIN_IDLE_SHARE = 0.8;

const NOT_PINNED =
  "The programs were not pinned to a core, which takes Linux and taskset. The figures are noisier, and " +
  "programs with OS threads, such as Python's, are slower than on one core.";

/** Returns the warnings. There are none for an idle machine that can pin a process. */
export function machineNotices({ canPin }: Machine, rows: readonly RowResult[]): readonly string[] {
  const measured = measuredIn(rows);
  if (measured.length === 0) return [];
  // Lost messages, random timeouts and tail latencies make rounds differ on an idle machine too.
  const steady = measuredIn(
    rows.filter(
      ({ metric, parameters }) => metric !== "failover" && !parameters?.loss && !parameters?.rate,
    ),
  );
  // Other load slows a figure in wall time directly, so it is enough that one such row was disturbed.
  const disturbed = rows.find(
    (row) => row.clock !== "processor" && sharingInWords(measuredIn([row]), "") !== null,
  );
  const sharing =
    sharingInWords(measured, "a typical program") ??
    (disturbed && sharingInWords(measuredIn([disturbed]), `in “${disturbed.title}”, a program`));
  // A drift affects both programs of a round alike, so it matters only if it has left a ratio open.
  const isUndecided = rows.some(({ comparisons }) =>
    comparisons.some(({ verdict }) => verdict === "noisy"),
  );
  const notice = sharing
    ? `The machine was busy during the run: ${sharing}. That can shift a ratio, and leaves more comparisons undecided.`
    : isUndecided && driftInWords(steady);
  return [...(canPin ? [] : [NOT_PINNED]), ...(notice ? [notice] : [])];
}

/** Names the programs that printed while they were measured. */
export function printingNotices(rows: readonly RowResult[]): readonly string[] {
  const titles = rows
    .flatMap(({ programs }) => programs)
    .filter(({ outcome }) => outcome.kind === "measured" && outcome.hasPrinted)
    .map(({ title }) => `“${title}”`);
  if (titles.length === 0) return [];
  return [
    `${listed([...new Set(titles)])} printed output during the measurement, which slows a program down. Remove the print statements for a fair figure.`,
  ];
}

/** Returns the notices that a run has saved, followed by one about its environment variables. */
export function noticesOf({ notices, variables = [] }: ResultSet): readonly string[] {
  if (variables.length === 0) return notices;
  const [verb, noun] = variables.length === 1 ? ["was", "variable"] : ["were", "variables"];
  const names = `The environment ${noun} ${listed(variables)}`;
  return [...notices, `${names} ${verb} set, which can change the speed of the programs.`];
}

function sharingInWords(measured: readonly Measured[], who: string): string | null {
  const shares = measured.flatMap(({ coreShares = [] }) => coreShares);
  if (shares.length === 0 || median(shares) >= MIN_IDLE_SHARE) return null;
  return `${who} had its core for only ${Math.round(100 * median(shares))}% of the time`;
}

function driftInWords(measured: readonly Measured[]): string | null {
  const drifts = measured.flatMap(({ samples }) => {
    const [first = 0, last = 0] = [samples[0], samples.slice(1).at(-1)];
    return first > 0 && last > 0 ? [Math.max(first, last) / Math.min(first, last)] : [];
  });
  if (drifts.length === 0 || median(drifts) < MIN_DRIFT) return null;
  return `The speed drifted during the run: a typical program differs by a factor of ${median(drifts).toFixed(1)} between its first and last rounds.`;
}
