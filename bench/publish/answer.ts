/**
 * The comparison of the two full Rafts in brief: the answer, an outline of the two styles and one chart. The README,
 * the home page, the paper and the results all take it from here, so that they agree.
 */

import {
  comparisonBetween,
  rowIn,
  rowsOfSuite,
} from "../../src/tools/benchmark/report/comparisons.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Chart } from "../report/charts/draw.ts";
import { ratiosChart } from "../report/charts/ratios.ts";
import { MAIN_LINES } from "../report/published-rows.ts";
import { setupOf } from "../report/reference-run.ts";
import { findingOf } from "../suites/raft/two-rafts.ts";

/** The headline in figures, in the words with which a plain `npm run bench` ends. */
export function answerOf({ suites }: ResultSet): string {
  return findingOf(rowsOfSuite(suites, "raft"));
}

/** Its cause and our advice, in Markdown. */
export const EXPLANATION =
  "The goroutines run a `select` with many cases for every event, while the threads' lock is nearly always free. " +
  "A disk or a network hides the cost, so choose by the shape of your code: `select` if it waits for many kinds of event, and a lock for brief changes to shared state.";

/**
 * A node in each style, abridged from the small Raft. Apart from the comments, each line is one of that file's, without
 * `this.#` and the threads' `daemon` option.
 */
export const NODES = {
  "examples/27-raft/raft.ts": `// One goroutine owns the node's state.
for (;;) {
  const event = await select({
    message: recv(inbox),
    proposal: recv(proposals),
    timeout: recv(timer.c),
    stop: recv(stopping),
  });
  // ...handle a message or a proposal
  if (event.case === "timeout") onTimeout();
  if (event.case === "stop") break;
}`,
  "examples/27-raft/raft.threads.ts": `// Threads share the state under a lock.
threads = [
  new Thread({ target: () => receive() }),
  new Thread({ target: () => keepTime() }),
];
for (const thread of threads) thread.start();
// For each message, receive() does this:
const message = await inbox.get();
await lock.acquire();
// ...handle it, and release the lock
// To stop, wake the threads and join them:
for (const thread of threads) await thread.join();`,
} as const;

/** Draws the ratios of the main lines. Throws if the run has none of them. */
export function raftsChart({ suites }: ResultSet): Chart {
  const lines = MAIN_LINES.flatMap(([heading, label, id, one, other]) => {
    const ratio = comparisonBetween(rowIn(suites, id), one, other)?.ratio;
    return ratio === undefined ? [] : { heading, label, ratio, colour: "go" as const };
  });
  const title = "Speed of the goroutines relative to the threads";
  const chart = ratiosChart("full-rafts", title, lines, ["goroutines", "threads"]);
  if (chart === undefined) throw new Error("the run does not compare the two full Rafts");
  return chart;
}

/** Says how to read that chart, and where it was measured. */
export function raftsCaption(results: ResultSet): string {
  const ids = MAIN_LINES.map(([, , id]) => id);
  return (
    "Each dot is the goroutines' speed relative to the threads', and its bar is the 95% confidence interval. " +
    `The cluster has three nodes, and 256 clients when we measure throughput. The figures are from ${setupOf(results, ids)}.`
  );
}
