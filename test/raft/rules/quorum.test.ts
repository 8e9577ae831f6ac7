// Majorities, compared with a brute-force search through all sets of voters, and special cases: even numbers, no
// voters, and joint halves with and without common voters.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  jointTally,
  jointValue,
  majority,
  majorityTally,
  majorityValue,
} from "../../../src/raft/rules/index.ts";

/** Returns all subsets of the voters. */
function subsets(voters: readonly number[]): number[][] {
  return voters.reduce<number[][]>(
    (sets, voter) => [...sets, ...sets.map((set) => [...set, voter])],
    [[]],
  );
}

/** Returns the largest value that all members of some majority have reached, by trying every set. */
function valueByForce(voters: readonly number[], valueOf: (voter: number) => number): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  return Math.max(
    ...subsets(voters)
      .filter((set) => set.length * 2 > voters.length)
      .map((set) => Math.min(...set.map(valueOf))),
  );
}

/** Returns "won", "lost" or "pending", by trying every outcome of the open votes. */
function tallyByForce(
  voters: readonly number[],
  voteOf: (voter: number) => boolean | undefined,
): string {
  const open = voters.filter((voter) => voteOf(voter) === undefined);
  const granted = voters.filter((voter) => voteOf(voter) === true).length;
  const outcomes = new Set(
    subsets(open).map((set) => voters.length === 0 || (granted + set.length) * 2 > voters.length),
  );
  if (outcomes.size === 2) return "pending";
  return outcomes.has(true) ? "won" : "lost";
}

const someVoters = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 7 });
const someValues = fc.array(fc.integer({ min: 0, max: 20 }), { minLength: 10, maxLength: 10 });
const someVotes = fc.array(fc.constantFrom(true, false, undefined), {
  minLength: 10,
  maxLength: 10,
});

describe("quorum arithmetic", () => {
  it("a majority is more than half", () => {
    expect([1, 2, 3, 4, 5, 6, 7].map(majority)).toEqual([1, 2, 2, 3, 3, 4, 4]);
  });

  it("majorityValue returns the same as trying every majority", async () => {
    await fc.assert(
      fc.property(someVoters, someValues, (voters, values) => {
        const valueOf = (voter: number) => values[voter] as number;
        expect(majorityValue(voters, valueOf)).toBe(valueByForce(voters, valueOf));
      }),
      { numRuns: 500 },
    );
  });

  it("majorityValue returns the same as sorting for many voters", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.nat(40), { minLength: 17, maxLength: 120, size: "max" }),
        (values) => {
          const voters = values.map((_, i) => i);
          const descending = values.toSorted((one, other) => other - one);
          expect(majorityValue(voters, (voter) => values[voter] as number)).toBe(
            descending[majority(values.length) - 1],
          );
        },
      ),
      { numRuns: 500 },
    );
  });

  it("section 6: jointValue is the lower value of both halves", async () => {
    await fc.assert(
      fc.property(someVoters, someVoters, someValues, (one, other, values) => {
        const valueOf = (voter: number) => values[voter] as number;
        expect(jointValue(one, other, valueOf)).toBe(
          Math.min(valueByForce(one, valueOf), valueByForce(other, valueOf)),
        );
      }),
      { numRuns: 500 },
    );
  });

  it("majorityTally returns the same as trying every outcome", async () => {
    await fc.assert(
      fc.property(someVoters, someVotes, (voters, votes) => {
        const voteOf = (voter: number) => votes[voter];
        expect(majorityTally(voters, voteOf)).toBe(tallyByForce(voters, voteOf));
      }),
      { numRuns: 500 },
    );
  });

  it("section 6: jointTally is won only if both halves are won", async () => {
    await fc.assert(
      fc.property(someVoters, someVoters, someVotes, (one, other, votes) => {
        const voteOf = (voter: number) => votes[voter];
        const halves = [tallyByForce(one, voteOf), tallyByForce(other, voteOf)];
        const expected = halves.includes("lost")
          ? "lost"
          : halves.includes("pending")
            ? "pending"
            : "won";
        expect(jointTally(one, other, voteOf)).toBe(expected);
      }),
      { numRuns: 500 },
    );
  });

  it("any two majorities share a voter, even if the configurations differ by one voter (4.1)", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 6 }), fc.boolean(), (size, grows) => {
        const before = Array.from({ length: size }, (_, i) => i + 1);
        const after = grows ? [...before, size + 1] : before.slice(0, Math.max(1, size - 1));
        const majorities = (voters: readonly number[]) =>
          subsets(voters).filter((set) => set.length >= majority(voters.length));
        for (const one of majorities(before))
          for (const other of majorities(after))
            expect(one.some((voter) => other.includes(voter))).toBe(true);
      }),
    );
  });

  it.each([
    ["without any values, the result is 0", [1, 2, 3], [], {}, 0],
    ["one of two voters is not a majority", [1, 2], [], { 1: 12 }, 0],
    ["two voters agree on the lower value", [1, 2], [], { 1: 12, 2: 5 }, 5],
    ["three voters agree on the second-highest value", [1, 2, 3], [], { 1: 12, 2: 5, 3: 6 }, 6],
    ["four voters need three", [1, 2, 3, 4], [], { 1: 9, 2: 8, 3: 7, 4: 1 }, 7],
    ["both halves count if they have no common voter", [1], [2], { 1: 100 }, 0],
    ["the half with the lower value decides", [1], [2], { 1: 13, 2: 100 }, 13],
    ["both halves count if they overlap", [1, 2, 3], [2, 3, 4], { 1: 5, 2: 9, 3: 1, 4: 7 }, 5],
  ] as [string, number[], number[], Record<number, number>, number][])(
    "%s",
    (_what, voters, outgoing, values, expected) => {
      expect(jointValue(voters, outgoing, (voter) => values[voter] ?? 0)).toBe(expected);
    },
  );
});
