/**
 * The comparison of the two full Rafts in brief: the answer, an outline of the two styles and one chart. The README,
 * the home page, the paper and the results all take it from here, so that they agree.
 */

import type { Chart } from "../report/charts/draw.ts";
import { ratiosChart } from "../report/charts/ratios.ts";
import { rowIn } from "../report/figures/lookup.ts";
import { MAIN_LINES } from "../report/published-rows.ts";
import { type Published, rangeOf, rangeText } from "../report/published-runs.ts";

/** test/bench/claims.test.ts checks it against every published run. */
export const ANSWER =
  "Under load, the two Rafts are about equally fast: with 256 clients, they are within 10% of each other in every run. " +
  "If all nodes share one event loop, a lone client waits a fifth to a third longer with goroutines, which is a few microseconds.";

/** Our advice, in Markdown. */
export const ADVICE =
  "Choose by the shape of your code: use `select` if it waits for many kinds of event, and a lock if a change to shared state spans an `await`.";

/**
 * A node in each style, abridged from the small Raft. Apart from the comments, each line is one of that file's, without
 * `this.#` and the threads' `daemon` option.
 */
export const NODES = {
  "examples/10-raft/raft.ts": `// One goroutine owns the node's state.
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
  "examples/10-raft/raft.threads.ts": `// Threads share the state under a lock.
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

/** Draws the ranges of the main lines. Throws if there are none. */
export function raftsChart(results: Published): Chart {
  const lines = MAIN_LINES.flatMap(([heading, label, id, one, other]) => {
    const [row, ratio] = [rowIn(results.suites, id), rangeOf(results, id, one, other)];
    return row && ratio
      ? { heading, label, ratio, text: rangeText(row, ratio), colour: "go" as const }
      : [];
  });
  const title = "Speed of the goroutines relative to the threads";
  const chart = ratiosChart("full-rafts", title, lines, ["goroutines", "threads"]);
  if (chart === undefined) throw new Error("the run does not compare the two full Rafts");
  return chart;
}

/** Says how to read that chart. */
export const RAFTS_CAPTION =
  "Each bar is the range over repeated runs, and its dot is their geometric mean. The cluster has three nodes. On one event loop, we set `sharesCommands`, which skips the nodes' default copies of each command. The latency differs most there; over TCP and disk that difference is lost in the noise.";
