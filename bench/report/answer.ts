/**
 * The comparison of the two full Rafts in brief: their code, one chart and the finding. The README, the home page, the
 * guide and the results all take it from here, so that they give the same answer.
 */

import { rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { figureOf, withClock } from "../../src/tools/benchmark/report/words.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Chart } from "./charts/draw.ts";
import { type Group, groupsChart } from "./charts/groups.ts";
import { styleColourOf } from "./charts/programs.ts";
import { findingOf, plainRunIn, TCP_ROW, WORKERS_ROW } from "./two-rafts.ts";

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

/** Where the three nodes run, with the row that measures it and the ending of its programs' names. */
const SETTINGS = [
  ["One event loop", "commit-throughput", "event-loop"],
  ["A worker thread per node", WORKERS_ROW, "worker-threads"],
  ["Processes, TCP and disk", TCP_ROW, "tcp"],
] as const;

const RAFTS = { goroutines: "csp", threads: "threads" };

/** The throughput of both Rafts in each setting that the run has. */
export function raftsChart({ suites }: ResultSet): Chart {
  const groups = SETTINGS.flatMap(([heading, rowName, ending]): Group[] => {
    const row = rowIn(suites, `raft/${rowName}`);
    if (row === undefined) return [];
    const bars = Object.entries(RAFTS).flatMap(([label, style]) => {
      const program = row.subjects.find(({ name }) => name === `${style}-${ending}`);
      if (program?.summary === undefined) return [];
      const [length, value] = [program.summary.mean, figureOf(row, program)];
      return { label, length, value, colour: styleColourOf(program) };
    });
    return [{ heading: withClock(heading, row), bars }];
  });
  const reading = "Commands committed per second, 256 clients";
  return groupsChart("full-rafts", "Throughput of the two Rafts", reading, groups);
}

/** The sentences with which `npm run bench` would end, had it measured these results. */
export function findingIn(results: ResultSet): string {
  return findingOf(plainRunIn(results).rows);
}
