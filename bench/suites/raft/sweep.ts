/** The default suite of `npm run bench`: the two full Rafts of `goroutine-kit compare`, on more substrates and with memory. */

import { choice, productOf } from "../../../src/measure/parameters.ts";
import { peakBytes } from "../../../src/measure/processes/turn.ts";
import { fullRafts } from "../../../src/measure/raft/full-rafts.ts";
import { configOf, conflictIn, RAFT_PARAMETERS } from "../../../src/measure/raft/parameters.ts";
import { raftBenchmark } from "../../../src/measure/raft/sweep.ts";
import { twin } from "../../../src/measure/raft/twins.ts";
import type { Benchmark } from "../../../src/measure/report/presentation.ts";
import type { RowPlan, Setting } from "../../../src/measure/suite.ts";
import { buildPrograms } from "../../build.ts";
import { nodeStart } from "../../harness/languages.ts";

/** By the value of `--on`. */
const PLACES = {
  loop: {
    substrate: "event-loop",
    phrase: "on one event loop",
    caveat: "On the loop, all nodes share one OS thread, and a Thread is cooperative.",
  },
  workers: {
    substrate: "worker-threads",
    phrase: "on worker threads",
    caveat: "On workers, each node has an OS thread, and messages cross shared memory.",
  },
  tcp: {
    substrate: "tcp",
    phrase: "over TCP",
    caveat: "On tcp, each node is a process, and messages cross the loopback interface.",
  },
} as const;

const placeOf = ({ on = "loop" }: Setting = {}) => PLACES[on as keyof typeof PLACES];

const ON = choice({
  option: "on",
  label: "where the nodes run",
  help: "loop, workers (OS threads) or tcp (processes)",
  choices: Object.keys(PLACES),
  default: "loop",
  phrase: (on) => placeOf({ on }).phrase,
});

/** A thread or a process takes tens of megabytes. */
const MAX_SEPARATE_NODES = 15;

function refuse({ metric, parameters }: RowPlan): string | undefined {
  const [place, { nodes, loss, storage }] = [placeOf(parameters), configOf(parameters)];
  const on = `--on ${parameters?.["on"]}`;
  if (metric === "idle-memory" && storage === "disk")
    return "--disk cannot be combined with idle-memory, which starts hundreds of nodes; use --only peak-memory";
  if (place === PLACES.loop) return conflictIn(parameters);
  if (loss !== undefined)
    return `${on} cannot be combined with --delay or --loss, which only the simulated network of --on loop applies`;
  if (nodes > MAX_SEPARATE_NODES)
    return `--nodes is ${nodes}; with ${on} the limit is ${MAX_SEPARATE_NODES}, since each node needs its own JavaScript engine`;
  if (metric?.endsWith("memory"))
    return `${on} cannot be combined with --only memory, which reads the heap that all nodes share with --on loop`;
  return conflictIn(parameters);
}

const programs = fullRafts((subject) =>
  nodeStart(
    subject,
    "raft/child.js",
    ["--substrate", subject.name.replace(/^\w+-/, "")],
    [process.execPath],
  ),
);

export const raftSweep: Benchmark = raftBenchmark({
  ...programs,
  // Only Linux reports the peak.
  rows: [...programs.rows, ...(peakBytes() === undefined ? [] : ["peak-memory"]), "idle-memory"],
  parameters: [...RAFT_PARAMETERS, ON],
  refuse,
  subjectsOf: (setting) =>
    (["csp", "threads"] as const).map((idiom) => twin(idiom, placeOf(setting).substrate)),
  caveats(settings) {
    const places = [...new Set(settings.map(placeOf))];
    return places.every((place) => place === PLACES.loop)
      ? programs.caveats(settings)
      : places.map(({ caveat }) => caveat);
  },
  prepare: (_rows, signal, tree) => buildPrograms(signal, tree),
});

/**
 * Returns the rows of `--rate` at fixed rates, as a suite named "load" for the reference run. `latencyCharts` and
 * `offeredLoadTable` of src/measure/raft/offered-load.ts take its rows.
 */
export function loadSuite(rates: readonly number[]): Benchmark {
  const rows = ["commit-latency", "commit-latency-p99"];
  const atRates = (setting: Setting): readonly Setting[] =>
    "rate" in setting ? [setting] : rates.map((rate) => ({ ...setting, rate }));
  return {
    ...raftSweep,
    name: "load",
    title: "Raft latency under an open-loop load",
    setting:
      "Three nodes share one event loop. Commands fall due at a fixed rate, and at most 256 are in flight.",
    brief: {},
    reference: rows,
    rows,
    plan: (effort, variants, settings = productOf(raftSweep.parameters ?? [])) =>
      raftSweep
        .plan(effort, variants, settings.flatMap(atRates))
        .filter(({ unit }) => unit === "ms"),
  };
}
