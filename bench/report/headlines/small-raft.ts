/** The small Raft by language and style, as a table for the terminal. */

import { figureOf, times } from "../../../src/tools/benchmark/report/words.ts";
import type { Run } from "../../../src/tools/benchmark/results.ts";
import { verdictOf } from "../../../src/tools/benchmark/verdicts.ts";
import { rowIn } from "../figures/lookup.ts";
import { LANGUAGES, ratioIn, SMALL_RAFT } from "./sentences.ts";

/** The caption of `stylesTable`, which mentions only the languages that ran. */
export function stylesCaption({ suites }: Run): string {
  const ran = (program: string): boolean =>
    rowIn(suites, SMALL_RAFT)?.programs.some(
      ({ name, summary }) => name === program && summary !== undefined,
    ) ?? false;
  return [
    "Small Raft throughput with 16 clients, in commits per second of CPU time.",
    ...(ran("python-queue") ? ["Python uses a queue in place of channels."] : []),
    ...(ran("csp") ? ["TypeScript runs both styles as async functions on one event loop."] : []),
  ].join(" ");
}

/** Returns the lines of a table of three languages by two styles, its head first; none if the row has no comparisons. */
export function stylesTable({ suites }: Run): readonly (readonly string[])[] {
  const row = rowIn(suites, SMALL_RAFT);
  if (row === undefined || row.comparisons.length === 0) return [];
  const cellOf = (program: string): string => {
    const found = row.programs.find(({ name }) => name === program);
    return found?.summary === undefined ? (found?.outcome.kind ?? "") : figureOf(row, found);
  };
  const lines = LANGUAGES.map(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, SMALL_RAFT, channels, lock);
    const speed =
      ratio && `${times(ratio.mean)}${verdictOf(ratio) === "noisy" ? ", undecided" : ""}`;
    return [language, cellOf(channels), cellOf(lock), speed ?? ""];
  });
  return [["", "Channels", "Lock", "Speed ratio"], ...lines];
}
