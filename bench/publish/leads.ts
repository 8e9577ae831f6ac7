/** The sentences that open the sections of the pages of results. They are computed from the run, like the tables below them. */

import { comparisonBetween, rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { listed } from "../../src/tools/benchmark/report/words.ts";
import type { Comparison } from "../../src/tools/benchmark/results.ts";
import type { Line } from "../report/published-rows.ts";
import type { Sections } from "./tables.ts";

function speedInWords(comparison: Comparison | undefined): string {
  if (comparison?.ratio === undefined) return "not measured";
  if (comparison.verdict === "close") return "close in speed";
  const { mean, low, high } = comparison.ratio;
  if (low <= 1 && high >= 1) return "not clearly faster or slower";
  const factor = Number(Math.max(mean, 1 / mean).toPrecision(2));
  if (factor === 2) return `${mean > 1 ? "twice" : "half"} as fast`;
  if (factor > 2) return `${factor} times as ${mean > 1 ? "fast" : "slow"}`;
  return `${Math.abs(Math.round(100 * mean) - 100)}% ${mean > 1 ? "faster" : "slower"}`;
}

/** Continues `opening` with the speed in each line, whose label is a phrase such as "with one client". */
export function lead(opening: string, lines: readonly Line[]): Sections[string] {
  return ({ suites }) => {
    const phrases = new Map<string, readonly string[]>();
    for (const [phrase, id, one, other] of lines) {
      const speed = speedInWords(comparisonBetween(rowIn(suites, id), one, other));
      phrases.set(speed, [...(phrases.get(speed) ?? []), phrase]);
    }
    const clauses = [...phrases].map(([speed, own]) => `${speed} ${listed(own)}`);
    const last = clauses.pop();
    return `**${opening} ${clauses.length > 0 ? `${clauses.join(", ")}, and ` : ""}${last}.**`;
  };
}

const FULL = "raft/commit-throughput";
const SMALL = "small-raft/commit-throughput";
const ETCD = ["csp-event-loop", "etcd-raft"] as const;
const STORES = ["csp-processes", "etcd-server"] as const;
export const PORTS = ["csp-worker-threads", "csp-ports"] as const;
const CHANNELS = ["ours-async", "go-1"] as const;

export const ETCD_LEADS: Sections = {
  "etcd lead": lead("Compared with etcd's Raft library, our Raft with goroutines is", [
    ["with one client", "raft/throughput-1-clients", ...ETCD],
    ["with 256 clients", FULL, ...ETCD],
    ["if every command gets a new `Uint8Array`", `${FULL}-128-bytes-plain`, ...ETCD],
  ]),
  "store lead": lead("Compared with etcd's server, our store is", [
    ["with one client", `${FULL}-processes-1`, ...STORES],
    ["with 256", `${FULL}-processes-256`, ...STORES],
  ]),
};

export const LANGUAGE_LEADS: Sections = {
  "styles lead": lead("In throughput, channels are", [
    ["in Go", SMALL, "go", "go-mutex"],
    ["in TypeScript", SMALL, "csp", "threads"],
    ["in Python", SMALL, "python-queue", "python"],
  ]),
  "languages lead": lead("Compared with Python in the lock style, Go is", [
    ["with no network delay", SMALL, "go-mutex", "python"],
    ["with a delay of 5 ms", `${SMALL}-delay-5ms`, "go-mutex", "python"],
  ]),
};

export const LIBRARY_LEADS: Sections = {
  "channels lead": lead("Compared with Go on one core, async functions are", [
    ["in ping-pong", "channels/ping-pong", ...CHANNELS],
    ["in a for-select loop", "channels/for-select-2", ...CHANNELS],
    ["in a buffered stream", "channels/stream-128", ...CHANNELS],
  ]),
  "ports lead": lead("For single messages, a shared channel is", [
    ["by p99 latency", "raft/ports-p99", ...PORTS],
    ["by CPU time", "raft/ports-cpu", ...PORTS],
  ]),
  "everyday lead": lead("Compared with p-map, our `map` is", [
    ["on a long stream", "everyday/map-source", "ours", "p-map"],
    ["on four items", "everyday/map-small", "ours", "p-map"],
  ]),
};
