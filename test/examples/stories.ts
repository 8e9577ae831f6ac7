// What the numbers in the output of the clusters must satisfy. A busy machine causes extra elections, so no rule
// expects a particular node or term.

import { expect } from "vitest";

/** Returns the node and the term of each line that says `what`, which is a pattern. */
function eventsIn(text: string, what: string): { term: number; node: number }[] {
  const lines = text.matchAll(new RegExp(`^(?:term (\\d+): )?node (\\d+) (?:${what})`, "gm"));
  return Array.from(lines, ([, term, node]) => ({ term: Number(term), node: Number(node) }));
}

const nodesIn = (text: string, what: string): number[] =>
  eventsIn(text, what).map(({ node }) => node);

/** Checks that the first leader stops, and that another leads in a later term. Returns both. */
function expectSuccession(text: string) {
  const [first, second] = eventsIn(text, "leads");
  if (first === undefined || second === undefined)
    throw new Error(`expected two leaders in:\n${text}`);
  expect(first.term, text).toBeGreaterThan(0);
  expect(nodesIn(text, "stops"), text).toEqual([first.node]);
  expect(second.node, text).not.toBe(first.node);
  expect(second.term, text).toBeGreaterThan(first.term);
  return [first, second] as const;
}

export function expectElection(text: string): void {
  const leaders = expectSuccession(text);
  expect(eventsIn(text, "asks"), text).toEqual(leaders);
  expect(eventsIn(text, "leads with 3 of 5"), text).toEqual(leaders);
  for (const leader of leaders) {
    const votes = eventsIn(text, "asks|votes").filter(({ term }) => term === leader.term);
    expect(new Set(votes.map(({ node }) => node)).size, text).toBe(3);
  }
}

export function expectRaft(text: string): void {
  const [green, red] = expectSuccession(text);
  expect(nodesIn(text, "restarts|catches up"), text).toEqual([green.node, green.node]);
  for (const [status, leader] of Object.entries({ green, red })) {
    expect(
      nodesIn(text, `.* ${status}`).sort((a, b) => a - b),
      text,
    ).toEqual([0, 1, 2]);
    for (const { term } of eventsIn(text, `.* ${status}`))
      expect(term, text).toBeGreaterThanOrEqual(leader.term);
  }
}

/** By the name of the example. */
export const STORIES: Readonly<Record<string, (text: string) => void>> = {
  election: expectElection,
  raft: expectRaft,
};
