/**
 * The path in every full list of the examples: the sections and listings of the student's paper, in its order, each
 * with the example that mirrors it.
 */

export const PAPER_URL = "https://github.com/LukasKiederle/seminar-compare-go";

export const PATH_TITLE = "A path through the student's paper";

/** The texts before and after the path, in Markdown. */
export const PATH_INTRODUCTION: string = `The examples mirror [“Compare Go Parallel Programming with Python”](${PAPER_URL}), a seminar paper by Lukas Kiederle. These are the sections and listings of its draft:`;
export const PATH_SEQUEL =
  "The draft's conclusion asks about code length and complexity, which the `metrics` command measures for our programs. The finished paper adds these topics:";

interface Stop {
  /** A subsection, a listing or the topic, in Markdown. */
  readonly part: string;
  /** The name of the example. */
  readonly example: string;
}

/** By the heading of their section. */
export const PATH: Readonly<Record<string, readonly Stop[]>> = {
  Motivation: [{ part: "A status that reaches every node", example: "replicated-status" }],
  "The raft cluster": [{ part: "Theory and basics", example: "election" }],
  "Parallel processing": [
    { part: "Goroutines: `go func()`", example: "goroutine" },
    { part: "Goroutines: the channel `operationDone`", example: "operation-done" },
    { part: "Python parallel programming: `ServerThread` and `join`", example: "server-thread" },
  ],
  "The raft cluster implemented": [
    { part: "In Go, in Python, and their differences", example: "raft" },
  ],
};

export const SEQUEL: readonly string[] = [
  "lock",
  "wait-group",
  "restartable-timer",
  "request-votes",
];
