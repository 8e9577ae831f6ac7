/** The questions that `npm start` answers in its summary, which the paper and docs/benchmarks.md repeat. */

import { TWINS } from "../src/measure/raft/twins.ts";
import type { AnsweredSuite } from "../src/measure/results.ts";
import { type Contest, standingsOf } from "../src/measure/text/standings.ts";

const BEST = "best library";

function contest(suite: string, title: string, ours: string, theirs: string): Contest {
  return { title, suite, ours: [ours], theirs: theirs === BEST ? BEST : [theirs] };
}

const CONTESTS: readonly Contest[] = [
  TWINS,
  contest("raft", "Raft with goroutines against etcd's raft", "csp-event-loop", "etcd-raft"),
  contest("raft", "Raft with threads against etcd's raft", "threads-event-loop", "etcd-raft"),
  contest("raft", "The key-value store against etcd", "csp-processes", "etcd-server"),
  contest("small-raft", "Small Raft in TypeScript, goroutines against threads", "csp", "threads"),
  contest("small-raft", "Small Raft with goroutines, TypeScript against Go", "csp", "go"),
  contest("small-raft", "Small Raft with threads, TypeScript against Python", "threads", "python"),
  contest("channels", "Generators against Go on one core", "ours-generator", "go-1"),
  contest("channels", "Async functions against Go on one core", "ours-async", "go-1"),
  contest("channels", "Async functions against the best other library", "ours-async", BEST),
  contest("channels", "Async functions against Python's threads", "ours-async", "python"),
  contest("channels", "Trying before waiting, against Go on one core", "ours-async-try", "go-1"),
  contest(
    "channels",
    "Trying before waiting, against the best library that does",
    "ours-async-try",
    BEST,
  ),
  contest("parallel", "Worker threads against MessagePort", "ours-async", "message-port"),
  contest("parallel", "Worker threads against piscina", "ours-async", "piscina"),
  contest("parallel", "Worker threads against Go on two cores", "ours-async", "go-free"),
  contest("threading", "Lock and Queue against Mutex and channel", "ours-thread", "ours-async"),
  contest("threading", "Cooperative threads against Python's", "ours-thread", "python"),
];

/** Returns the wins, ties and losses for each question that the run has answers to. */
export function headlinesOf(suites: readonly AnsweredSuite[]): readonly string[] {
  return standingsOf(CONTESTS, suites);
}
