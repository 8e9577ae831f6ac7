/**
 * The comparison of the two full Rafts in brief: the answer, an outline of the two styles and one chart. The README,
 * the home page, the paper and the results all take it from here, so that they agree.
 */

import { comparisonBetween, rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Chart } from "./charts/draw.ts";
import { ratiosChart } from "./charts/ratios.ts";
import type { Line } from "./tables.ts";
import { TCP_ROW, WORKERS_ROW } from "./two-rafts.ts";

/** What recurs from run to run, unlike the exact ratios. A test checks it against the reference run. */
export const ANSWER =
  "At full load, the throughputs of the two Rafts are within about a tenth of each other. On one event loop, a lone client waits about a third longer with goroutines, but that is only a few microseconds.";

/** Its cause and our advice, in Markdown. */
export const EXPLANATION =
  "The goroutines pay for a `select` with many cases at every event, while the threads' lock is nearly always free. " +
  "A disk or a network hides that cost, so choose by the shape of your code: `select` if it waits for many kinds of event, and a lock for brief changes to shared state.";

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

/** Where the three nodes run, with the row that measures their throughput and the ending of its programs' names. */
const DEPLOYMENTS = [
  ["One event loop", "commit-throughput", "event-loop"],
  ["Worker threads", WORKERS_ROW, "worker-threads"],
  ["TCP and disk", TCP_ROW, "tcp"],
] as const;

/** The throughput under load and the latency of a lone client, in each deployment. */
export const MAIN_LINES: readonly Line[] = DEPLOYMENTS.flatMap(([place, row, ending]): Line[] => {
  const pair = [`csp-${ending}`, `threads-${ending}`] as const;
  return [
    [`${place}, 256 clients`, `raft/${row}`, ...pair],
    [`${place}, one client`, `raft/${row.replace("throughput", "latency")}`, ...pair],
  ];
});

/** Draws the ratios of the main lines. Throws if the run has none of them. */
export function raftsChart({ suites }: ResultSet): Chart {
  const lines = MAIN_LINES.flatMap(([label, id, one, other]) => {
    const ratio = comparisonBetween(rowIn(suites, id), one, other)?.ratio;
    return ratio === undefined ? [] : { label, ratio, colour: "go" as const };
  });
  const title = "Speed of the goroutines relative to the threads";
  const chart = ratiosChart("full-rafts", title, "the goroutines are faster", lines);
  if (chart === undefined) throw new Error("the run does not compare the two full Rafts");
  return chart;
}

/** Says how to read that chart, and where it was measured. */
export function raftsCaption({ machine, versions }: ResultSet): string {
  return (
    "A dot is the goroutines' speed relative to the threads', with its 95% confidence interval; below 1x, the goroutines are slower. " +
    `We ran three nodes with Node ${versions["Node"]} on ${machine.cores} cores of an ${machine.cpu.replaceAll("(R)", "")}.`
  );
}
