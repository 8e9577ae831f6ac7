// Traces of a real cluster are reproducible and follow the rules of Raft.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { eventLogOf } from "../../site/charts/timeline.ts";
import { recordTraces } from "../../site/trace/record.ts";
import { type Trace, withoutPauses } from "../../site/trace/trace.ts";

const traces = await recordTraces();
const both: readonly (readonly [string, Trace])[] = [
  ["an election", traces.election],
  ["a failover", traces.failover],
];

describe("recordTraces", () => {
  it("returns the same traces every time", async () => {
    expect(await recordTraces()).toEqual(traces);
  });

  it.each(both)("ends %s with one leader, and has one leader per term", (_, trace) => {
    const leading = trace.roles.filter(({ role }) => role === "leader");
    const last = leading.filter(({ toMs }) => toMs === trace.toMs);
    expect(last).toHaveLength(1);
    const terms = leading.map(({ node, term }) => `${term} ${node}`);
    expect(new Set(leading.map(({ term }) => term)).size).toBe(new Set(terms).size);
  });

  it.each(both)("gives each node exactly one role at any time of %s", (_, trace) => {
    for (const node of trace.nodes) {
      const spans = trace.roles
        .filter((span) => span.node === node)
        .sort((a, b) => a.fromMs - b.fromMs);
      expect(spans.at(-1)?.toMs).toBe(trace.toMs);
      for (const [i, span] of spans.slice(1).entries()) expect(span.fromMs).toBe(spans[i]?.toMs);
    }
  });

  it.each(both)(
    "records votes in %s, and no message that arrives before it is sent",
    (_, trace) => {
      const arrived = trace.messages.filter(({ arrivedMs }) => arrivedMs !== null);
      expect(arrived.some(({ kind }) => kind === "voteReply")).toBe(true);
      for (const { sentMs, arrivedMs } of arrived) expect(arrivedMs).toBeGreaterThan(sentMs);
    },
  );

  it("records a failover in which another node replaces the leader", () => {
    const story = eventLogOf(traces.failover).join(" ");
    expect(story).toMatch(/node (\d) loses power\..*node (?!\1)\d leads term/);
  });
});

describe("withoutPauses", () => {
  it.each(both)("shortens %s and keeps the order of events", (_, trace) => {
    const place = withoutPauses(trace);
    let before = -1;
    for (let ms = trace.fromMs; ms <= trace.toMs; ms += 0.5) {
      expect(place(ms)).toBeGreaterThanOrEqual(before);
      before = place(ms);
    }
    expect(place(trace.toMs)).toBeLessThan(trace.toMs - trace.fromMs);
  });
});
