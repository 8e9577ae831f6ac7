/**
 * The words of the list of outcomes: its labels, and what it leaves out. Long outputs often begin alike, so a label keeps
 * the lines that set it apart.
 */

import { LACKS_IMPORT, THREAD_FAILED } from "./ending.ts";
import type { Recorded } from "./run.ts";
import type { Counted, Search } from "./search.ts";

type Output = Pick<Counted, "text" | "failed">;

/** About as many characters as fit in a row. */
const SHORT = 40;

/** Abridges a long output to its error, if any, and the first line in which it differs from each of the others. */
export function labelOf({ text, failed }: Output, all: readonly Output[]): string {
  const lines = text.split("\n");
  if ((all.length === 1 && !failed) || text.length <= SHORT)
    return lines.join(" ⏎ ") || "prints nothing";
  const last = lines.length - 1;
  const heading = lines.findIndex((line) => line.startsWith(THREAD_FAILED));
  const kept = new Set(failed ? [heading === -1 ? last : heading + 1] : []);
  for (const other of all.filter((each) => each.text !== text)) {
    const theirs = other.text.split("\n");
    kept.add(lines.findIndex((line, i) => line !== theirs[i] || i === last));
  }
  const marked = lines.map((line, i) => (i === last || kept.has(i + 1) ? line : `${line} …`));
  return marked.filter((_, i) => kept.has(i)).join("\n");
}

const REASONS: Readonly<Record<keyof Search["leftOut"], string>> = {
  unfaithful:
    "could not run here: an RLock, a Condition or a local asked which thread was calling, and a browser cannot tell in that order",
  stopped: "ran into the playground's limit on steps, loops or output",
  late: "had to be skipped, because the time ran out",
};

/** Says what is known of an outcome in Node; empty if nothing is. Node shows a failure with more words and a stack. */
export function claimOf({ isReal, failed }: Counted, { isNodeCertain }: Search): string {
  if (!isReal) return "";
  if (!isNodeCertain) return "possible in Node";
  return failed ? "how it fails in Node" : "what Node prints";
}

const MOST_DOUBTS = 2;

/** Says why Node may print something else, and which seeds gave no outcome; empty if there is nothing to say. */
export function noticeOf({ doubts, leftOut }: Search): string {
  const sentences = Object.entries(REASONS).flatMap(([key, reason]) => {
    const count = leftOut[key as keyof typeof REASONS];
    return count === 0 ? [] : `${seedsIn(count)} ${reason}.`;
  });
  if (sentences.length > 0)
    sentences.push(
      "The program may have other outcomes, which the command explore can look for in Node.",
    );
  const mistake = doubts.find((doubt) => doubt.startsWith(LACKS_IMPORT));
  if (mistake !== undefined) sentences.unshift(`The program ${mistake}.`);
  else if (doubts.length > 0) {
    const reasons = doubts.slice(0, MOST_DOUBTS).join(". It also ");
    sentences.unshift(
      `This is the output of a simulation, and Node may print something else. The program ${reasons}.`,
    );
  }
  return sentences.join(" ");
}

/** Says where a run was preempted, in one sentence for each kind of preemption. */
export function preemptionsIn({ preemptions }: Recorded): string {
  const sentences = Array.from(
    Map.groupBy(preemptions, ({ what }) => what),
    ([what, all]) => {
      const lines = new Set(all.map(({ line }) => line));
      const numbers = new Intl.ListFormat("en-GB").format(
        [...lines].sort((a, b) => a - b).map(String),
      );
      return `It was ${what} at line${lines.size === 1 ? "" : "s"} ${numbers}.`;
    },
  );
  return sentences.join(" ").replace(/^It/, "This run");
}

export function seedsIn(count: number): string {
  return count === 1 ? "1 seed" : `${count} seeds`;
}
