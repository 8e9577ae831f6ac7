// Clusters with random faults: lost, late, duplicated and reordered messages, partitions in one or both directions,
// power failures with torn writes, clock drift, slow disks and membership changes. The safety properties are checked at
// every step, and the history of the clients must be linearizable.

import { describe, expect, it } from "vitest";
import { drawFaultProfile } from "../../../src/raft/simulation/fault-profile.ts";
import { withForwarding } from "../../../src/raft/simulation/forwarding.ts";
import { missedIn, nothingReached, stateNames } from "../../../src/raft/simulation/rare-states.ts";
import { type RunCounts, type RunReport, runCluster } from "../../../src/raft/simulation/run.ts";
import { explore, record } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

const limits = { leaks: "fail", maxSteps: 5_000_000, maxTimeMs: 900_000 } as const;

describe.each(bothRafts)("a cluster of nodes in %s", (_name, makeNode) => {
  it("keeps every safety property, stays linearizable and recovers in 100 seeds with faults", async () => {
    const reports: RunReport[] = [];
    await explore(
      { from: 1, to: 100 },
      async () => {
        reports.push(await runCluster(drawFaultProfile(), { makeNode }));
      },
      limits,
    );
    // The properties would also hold if nothing happened.
    const total = (of: keyof RunCounts) => reports.reduce((sum, report) => sum + report[of], 0);
    expect(total("answered")).toBeGreaterThan(100 * 50);
    expect(total("term")).toBeGreaterThan(100 * 2);
    expect(total("crashes")).toBeGreaterThan(100);
    expect(total("wipes")).toBeGreaterThan(50);
    expect(total("oldCopies")).toBeGreaterThan(0);
    expect(total("restores")).toBeGreaterThan(20);
    expect(total("changes")).toBeGreaterThan(50);
    expect(total("transfers")).toBeGreaterThan(10);
    const reached = nothingReached();
    for (const report of reports)
      for (const name of stateNames) reached[name] += report.reached[name];
    expect(missedIn(reports.length, reached)).toEqual([]);
  });

  it("does so in 25 seeds without pre-vote", async () => {
    const withoutPreVote: typeof makeNode = (options) =>
      makeNode({ ...options, limits: { ...options.limits, preVote: false } });
    let answered = 0;
    await explore(
      { from: 1, to: 25 },
      async () => {
        answered += (await runCluster(drawFaultProfile(), { makeNode: withoutPreVote })).answered;
      },
      limits,
    );
    expect(answered).toBeGreaterThan(25 * 40);
  });

  it("does so in 30 seeds with clients that propose on any node", async () => {
    let [answered, forwarded] = [0, 0];
    const transcript = (line: string) => (forwarded += Number(line.includes(" forward ")));
    await explore(
      { from: 1, to: 30 },
      async () => {
        const report = await runCluster(withForwarding(drawFaultProfile()), {
          makeNode,
          transcript,
        });
        answered += report.answered;
      },
      limits,
    );
    expect(answered).toBeGreaterThan(30 * 50);
    expect(forwarded).toBeGreaterThan(30 * 30);
  });

  it("produces the same steps and messages for the same seed", async () => {
    const transcripts: string[][] = [];
    const run = () => {
      const lines: string[] = [];
      transcripts.push(lines);
      const transcript = (line: string) => lines.push(line);
      return record(5, () => runCluster(drawFaultProfile(), { makeNode, transcript }), limits);
    };
    const [one, other] = [await run(), await run()];
    expect(other.transcript).toBe(one.transcript);
    expect(transcripts[1]).toEqual(transcripts[0]);
    expect(transcripts[0]?.length).toBeGreaterThan(500);
  });
});
