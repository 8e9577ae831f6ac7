// The TypeScript programs of the small Raft are safe under faults, and the checks catch bugs planted in them.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { compileCluster, sourceOf } from "../../../bench/suites/small-raft/program.ts";
import { edited, runFaults } from "./faults.ts";

const SEEDS = 1000;

/** Each bug: its name, the right text, the wrong text, and the violation that it leads to. */
const BUGS: readonly (readonly [string, string, string, RegExp])[] = [
  [
    "a commit of an earlier term (Figure 8)",
    "this.#termAt(index) === this.#disk.term",
    "true",
    /early commit/,
  ],
  ["a vote forgotten at restart", "= disk;", "= disk; disk.votedFor = null;", /two votes/],
  ["a term forgotten at restart", "= disk;", "= disk; disk.term = 0;", /forgotten term/],
  ["a vote for a log that is behind", "free && upToDate", "free", /leader completeness/],
  ["votes kept from an earlier term", "this.#votes.clear();", "", /election safety/],
  [
    "no check of the previous entry",
    "this.#termAt(index) !== request.prevTerm",
    "false",
    /log matching/,
  ],
  ["a late copy that cuts the log", "this.#termAt(index) !== entry.term", "true", /lost commit/],
  [
    "a commit beyond the checked entries",
    "Math.min(request.commitIndex, index)",
    "request.commitIndex",
    /state machine safety/,
  ],
  [
    "an answer before the commit",
    "Promise<boolean> {",
    "Promise<boolean> { return true;",
    /false acknowledgement/,
  ],
];

describe.each(["csp", "threads"] as const)("the small Raft in the idiom %s", (idiom) => {
  const source = sourceOf(idiom, join(import.meta.dirname, "../../.."));
  // Figure 8 needs a backlog that takes several messages, which these short runs rarely have otherwise.
  const oneByOne = edited(source, "peer.nextIndex + MAX_ENTRIES", "peer.nextIndex + 1");

  it.each([
    ["as it is", SEEDS, source],
    ["with one entry a message", SEEDS / 4, oneByOne],
  ])("is safe and recovers %s, under %i seeds", async (_name, seeds, text) => {
    const Program = compileCluster(text);
    let [leaders, commits] = [0, 0];
    for (let seed = 0; seed < seeds; seed++) {
      const safety = await runFaults(Program, seed, seed % 5 === 0 ? 5 : 3);
      leaders += safety.leaders.size;
      commits += safety.committed.size;
    }
    expect(leaders / seeds).toBeGreaterThan(3);
    expect(commits / seeds).toBeGreaterThan(5);
  });

  it.each([1, 2, 4])("is safe and recovers with %i nodes", async (size) => {
    const Program = compileCluster(source);
    for (let seed = 0; seed < 10; seed++) {
      expect((await runFaults(Program, seed, size)).committed.size).toBeGreaterThan(1);
    }
  });

  it.each(BUGS)("is caught with %s", async (_name, right, wrong, violation) => {
    const Program = compileCluster(edited(oneByOne, right, wrong));
    let report = "";
    for (let seed = 0; seed < SEEDS && !violation.test(report); seed++) {
      report = await runFaults(Program, seed, 3).then(() => "no violation", String);
    }
    expect(report).toMatch(violation);
  });
});
