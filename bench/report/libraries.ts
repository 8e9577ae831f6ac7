/** The README's comparison with other libraries, which `npm run bench -- libraries` measures. */

import { comparisonBetween } from "../../src/tools/benchmark/report/comparisons.ts";
import { listed } from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import type { Line } from "./published-rows.ts";

/** Each has the name of its rival, a title for a narrow terminal, and the task as it is named in a sentence. */
// biome-ignore format: one row on each line
export const LIBRARIES: readonly (readonly [rival: string, short: string, task: string, ...Line])[] = [
  ["ts-chan in unsafe mode", "Ping-pong", "ping-pong", "Ping-pong", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["ts-chan in unsafe mode", "Select", "select", "Select over 2 channels", "channels/select-2", "ours-async", "ts-chan-unsafe"],
  ["p-limit", "Limited call", "limiting concurrency", "Call under a concurrency limit", "everyday/limit", "ours", "p-limit"],
  ["p-map", "Map of 4 items", "short maps", "Map of 4 items", "everyday/map-small", "ours", "p-map"],
  ["piscina", "Transfer, 1 MB", "buffer transfers", "Transfer of 1 MB to a worker and back", "everyday/echo-transfer", "ours-worker", "piscina-worker"],
  ["ts-chan", "Gzipped bundle", "bundle size", "Gzipped bundle with select", "weight/bundle-select", "goroutine-kit", "ts-chan"],
];

const OUTCOMES = [
  ["beats", "", ["better"]],
  ["loses", "to ", ["worse"]],
  ["is close", "to ", ["close", "same"]],
  ["is undecided", "against ", ["noisy"]],
] as const;

/**
 * Says where we win and lose, such as "goroutine-kit beats ts-chan at ping-pong and select. It loses to p-map at short
 * maps." Empty if no row has a verdict.
 */
export function winsAndLosses(rows: readonly RowResult[]): string {
  const judged = LIBRARIES.map(([rival, , task, , id, one, other]) => {
    const row = rows.find(({ name }) => id.endsWith(`/${name}`));
    return { rival: rival.split(" ")[0], task, ...comparisonBetween(row, one, other) };
  });
  const sentences = OUTCOMES.flatMap(([verb, preposition, verdicts]) => {
    const own = judged.filter(({ verdict }) => verdicts.some((each) => each === verdict));
    const phrases = [...new Set(own.map(({ rival }) => rival))].map((name) => {
      const tasks = own.filter(({ rival }) => rival === name).map(({ task }) => task);
      return `${preposition}${name} at ${listed(tasks)}`;
    });
    const last = phrases.pop();
    if (last === undefined) return [];
    return `${verb} ${phrases.length > 0 ? `${phrases.join(", ")}, and ` : ""}${last}.`;
  });
  return sentences.map((text, i) => `${i === 0 ? "goroutine-kit" : "It"} ${text}`).join(" ");
}
