/** The verdict of the paper: two sentences with their key figures. */

import { figure } from "../../../src/measure/text/words.ts";
import { type Block, escaped, type KeyFigure } from "../../document/document.ts";
import { nodeCode } from "../../live/node-code.ts";
import type { Material } from "../../material.ts";
import { type CodeFigure, difference, type Facts } from "../facts.ts";

const ANSWERS = [
  "Use channels when one component waits for many things.",
  "Use locks when callers share a little state.",
];

export function verdict(material: Material, facts: Facts): Block {
  const figures = [
    code(facts, "tokens", "code", "Tokens"),
    code(
      facts,
      "cognitive",
      "complexity",
      "Cognitive complexity, in which a whole `switch` counts once",
    ),
    speed(facts),
    places(material),
  ];
  return {
    kind: "verdict",
    answers: ANSWERS,
    figures: figures.filter((figure) => figure !== undefined),
  };
}

/** The number of goroutines and of threads in a node. */
function places({ source }: Material): KeyFigure {
  const { goroutines, threads } = nodeCode(source);
  return {
    // The list of goroutines lacks the owner of the state.
    value: `${goroutines.length + 1} goroutines, or ${threads.length} threads`,
    text: "in a Raft node. One goroutine owns the state and selects over messages, proposals and both timers. With threads each of these has its own, and they share a lock.",
    basis: "read in the code",
  };
}

/** The difference in a code metric between goroutines and threads, in a Raft node and over the examples. */
function code(facts: Facts, metric: CodeFigure, what: string, unit: string): KeyFigure | undefined {
  const [node, examples] = [
    [facts.code(metric, "go"), facts.code(metric, "threads")],
    [facts.examples(metric, "go"), facts.examples(metric, "threads")],
  ].map(([goroutines, threads]) =>
    goroutines === undefined || !threads
      ? undefined
      : {
          words: difference(goroutines, threads),
          counts: `${goroutines.toLocaleString("en")} against ${threads.toLocaleString("en")}`,
        },
  );
  if (node === undefined || examples === undefined) return undefined;
  return {
    value: `${node.words} ${what} in Raft, ${examples.words} in the examples`,
    text: `with goroutines than with threads. ${unit}: ${node.counts} in the part of a node that differs, ${examples.counts} over the examples.`,
    basis: "counted",
  };
}

function speed(facts: Facts): KeyFigure | undefined {
  const row = "raft/commit-throughput";
  const answer = facts.answer(row, "csp-event-loop", "threads-event-loop");
  if (answer?.ratio === undefined || answer.verdict === "different work") return undefined;
  const { mean, low, high } = answer.ratio;
  const values = {
    better: `goroutines ${figure(mean)} times as fast`,
    worse: `threads ${figure(1 / mean)} times as fast`,
    same: "the same speed",
    noisy: "speed: undecided",
  };
  return {
    value: values[answer.verdict],
    text: `in Raft (${escaped(facts.row(row)?.title ?? "")}). Goroutines reach ${low.toFixed(2)} to ${high.toFixed(2)} times the rate of threads (95 % interval). The conclusion has the other loads.`,
    basis: "measured",
  };
}
