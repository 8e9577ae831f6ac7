/** The chapter on two cores: which runtime runs code in parallel, and what a computation and a Raft gain from it. */

import { type Line, ratiosChart } from "../../charts/ratios.ts";
import { type Block, charts, heading, notice, paragraph } from "../../document/document.ts";
import type { Facts, RowId } from "../facts.ts";

const COMPUTATION = "cores/computation";
const RAFT = "small-raft/two-cores";

const PROGRAMS = [
  { name: "go", title: "Go", colour: "language" },
  { name: "python", title: "Python with the GIL", colour: "python" },
  { name: "free-python", title: "Python without the GIL", colour: "python" },
  { name: "event-loop", title: "TypeScript on one event loop", colour: "go" },
  { name: "workers", title: "TypeScript on worker threads", colour: "go" },
] as const;

export function cores(facts: Facts): readonly Block[] {
  return [
    heading(2, "Two cores"),
    paragraph(
      "Concurrent code takes turns; parallel code runs at the same moment, on several cores. Which of the two you get " +
        "depends on the runtime, not on the idiom.",
    ),
    paragraph(
      "**Go** spreads its goroutines over all cores by itself. **Python**'s threads are threads of the operating " +
        "system, but its global interpreter lock, the GIL, lets only one of them run Python code at a time. They can " +
        "wait side by side, but not compute. Since version 3.13, Python also has a free-threaded build, without the GIL.",
    ),
    paragraph(
      "In **TypeScript**, one event loop is as limited as the GIL, in either idiom. For a second core, a function has " +
        "to run on a worker thread, which shares no objects with its caller. In goroutine-kit, `parallel` does that.",
    ),
    ...gains(facts, COMPUTATION, "cores-computation", "Counting primes, split in two halves"),
    ...gains(facts, RAFT, "cores-raft", "The small Raft, given a second core"),
    ...(facts.row(RAFT)?.answers.length ? [paragraph(WHY_RAFT_DIFFERS)] : []),
    ...(lacksFreePython(facts) ? [notice(NO_FREE_PYTHON)] : []),
  ];
}

const WHY_RAFT_DIFFERS =
  "A Raft is harder to spread than a computation. Every command passes through the leader, and a node does little " +
  "work for each message, while waking a thread on another core takes microseconds. Under the GIL, the threads also " +
  "have to hand that lock from core to core. The small Raft in TypeScript shares its objects, so it stays on one event loop.";

const NO_FREE_PYTHON =
  "This run found no free-threaded Python. Put python3.14t on the PATH, or name it in `FREE_THREADED_PYTHON`.";

function lacksFreePython(facts: Facts): boolean {
  const subject = facts.row(COMPUTATION)?.subjects.find(({ name }) => name === "free-python");
  return subject?.outcome.kind === "not installed";
}

/** The speed of each program with two cores, relative to its own with one. */
function gains(facts: Facts, row: RowId, chart: string, title: string): readonly Block[] {
  const lines = PROGRAMS.flatMap(({ name, title: label, colour }): Line[] => {
    const ratio = facts.answer(row, `${name}-2`, name)?.ratio;
    return ratio === undefined ? [] : [{ label, colour, ratio }];
  });
  return charts(
    "Speed with two cores, relative to the same program with one. Wall time, with its 95 % interval. (Measured.)",
    [ratiosChart(chart, title, "two cores are faster", lines)],
  );
}
