/** The README's comparison with other libraries, which `npm run bench -- libraries` measures. */

import { listed } from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import { inOrder, type ReadmeRow } from "../harness/record.ts";
import { comparisonBetween } from "./figures/lookup.ts";
import { RECORDS } from "./published-rows.ts";

/** The rows of the table, each with its `suite/row`. */
export const LIBRARY_ROWS: readonly (ReadmeRow & { readonly id: string })[] = inOrder(
  Object.entries(RECORDS).flatMap(([suite, records]) =>
    Object.entries(records).flatMap(([row, { published }]) =>
      published?.readme ? { ...published.readme, id: `${suite}/${row}` } : [],
    ),
  ),
);

/** Its lines: one for each rival of a row. */
export const LIBRARIES = LIBRARY_ROWS.flatMap(({ ours, rivals, ...row }) =>
  Object.entries(rivals).map(([name, rival]) => ({ ...row, rival, pair: [ours, name] as const })),
);

/** The verdicts of each sentence, with their verbs and prepositions. */
const SENTENCES = [
  [["better", "beats", ""]],
  [["worse", "loses", "to "]],
  [
    ["close", "is close", "to "],
    ["noisy", "has no clear result", "against "],
  ],
] as const;

/**
 * Says in at most three sentences where we win and lose, such as "goroutine-kit beats ts-chan at ping-pong and select.
 * It loses to p-map at short maps." Empty if no row has a verdict.
 */
export function winsAndLosses(rows: readonly RowResult[]): string {
  const judged = LIBRARIES.map(({ rival, task, id, pair }) => {
    const row = rows.find(({ name }) => id.endsWith(`/${name}`));
    return { rival: rival.replace(/ in its .*/, ""), task, ...comparisonBetween(row, ...pair) };
  });
  const clauseOf = ([verdict, verb, preposition]: readonly string[]): string | undefined => {
    const own = judged.filter((each) => each.verdict === verdict);
    const phrases = [...new Set(own.map(({ rival }) => rival))].map((name) => {
      const tasks = own.filter(({ rival }) => rival === name).map(({ task }) => task);
      return `${preposition}${name} at ${listed(tasks)}`;
    });
    const last = phrases.pop();
    return last && `${verb} ${phrases.length > 0 ? `${phrases.join(", ")}, and ` : ""}${last}`;
  };
  return SENTENCES.map((outcomes) => outcomes.map(clauseOf).filter(Boolean).join(", and "))
    .filter(Boolean)
    .map((text, i) => `${i === 0 ? "goroutine-kit" : "It"} ${text}.`)
    .join(" ");
}
