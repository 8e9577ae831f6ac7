// Clusters with random faults: lost, late, duplicated and reordered messages, partitions in one or both directions,
// power failures with torn writes, clock drift, slow disks and membership changes. The safety properties are checked at
// every step, and the history of the clients must be linearizable.

import { describe, expect, it } from "vitest";
import { drawFaultProfile } from "../../../src/raft/simulation/fault-profile.ts";
import { withForwarding } from "../../../src/raft/simulation/forwarding.ts";
import { missedIn, nothingReached, stateNames } from "../../../src/raft/simulation/rare-states.ts";
import { type RunCounts, type RunReport, runCluster } from "../../../src/raft/simulation/run.ts";
import { explore, record } from "../../../src/testing/index.ts";
import { IS_FULL, sampled } from "../../sample.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

const limits = { leaks: "fail", maxSteps: 5_000_000, maxTimeMs: 900_000 } as const;

function total(reports: readonly RunReport[], of: keyof RunCounts): number {
  return reports.reduce((sum, report) => sum + report[of], 0);
}

/** In a sample, the Rafts share the seeds, and are counted together. In a full run, each has them all. */
const teams = (IS_FULL ? bothRafts.map((raft) => [raft]) : [bothRafts]).map(
  (rafts) => [rafts.map(([name]) => name).join(" or "), rafts] as const,
);

describe.each(teams)("a cluster of nodes in %s", (_names, rafts) => {
  /** Runs each of the seeds from 1 to `count` once, and returns the reports. */
  async function sweep(
    count: number,
    run: (makeNode: NewNode) => Promise<RunReport>,
  ): Promise<RunReport[]> {
    const seeds = Array.from({ length: count }, (_, at) => at + 1);
    const reports: RunReport[] = [];
    for (const [turn, [name, makeNode]] of rafts.entries()) {
      const program = async () => {
        reports.push(await run(makeNode));
      };
      await explore(sampled(seeds, 2, turn), program, limits).catch((cause: unknown) => {
        throw new Error(`the Raft in ${name} has failed`, { cause });
      });
    }
    return reports;
  }

  it("keeps every safety property, stays linearizable and recovers in 100 seeds with faults", async () => {
    const reports = await sweep(100, (makeNode) => runCluster(drawFaultProfile(), { makeNode }));
    // The properties would also hold if nothing happened.
    expect(total(reports, "answered")).toBeGreaterThan(100 * 50);
    expect(total(reports, "term")).toBeGreaterThan(100 * 2);
    expect(total(reports, "crashes")).toBeGreaterThan(100);
    expect(total(reports, "wipes")).toBeGreaterThan(50);
    expect(total(reports, "oldCopies")).toBeGreaterThan(0);
    expect(total(reports, "restores")).toBeGreaterThan(20);
    expect(total(reports, "changes")).toBeGreaterThan(50);
    expect(total(reports, "transfers")).toBeGreaterThan(10);
    const reached = nothingReached();
    for (const report of reports)
      for (const name of stateNames) reached[name] += report.reached[name];
    expect(missedIn(reports.length, reached)).toEqual([]);
  });

  it("does so in 20 seeds in which a grown cluster often loses many disks, and stops the strays", async () => {
    const reports = await sweep(20, (makeNode) => {
      const profile = drawFaultProfile();
      const cluster = { ...profile.cluster, voters: 1, spares: 4 };
      return runCluster(
        { ...profile, cluster, weights: { ...profile.weights, wipeMany: 20 } },
        { makeNode },
      );
    });
    expect(total(reports, "strays")).toBeGreaterThan(5);
  });

  it("does so in 25 seeds without pre-vote", async () => {
    const reports = await sweep(25, (makeNode) =>
      runCluster(drawFaultProfile(), {
        makeNode: (options) =>
          makeNode({ ...options, limits: { ...options.limits, preVote: false } }),
      }),
    );
    expect(total(reports, "answered")).toBeGreaterThan(25 * 40);
  });

  it("does so in 30 seeds with clients that propose on any node", async () => {
    let forwarded = 0;
    const transcript = (line: string) => (forwarded += Number(line.includes(" forward ")));
    const reports = await sweep(30, (makeNode) =>
      runCluster(withForwarding(drawFaultProfile()), { makeNode, transcript }),
    );
    expect(total(reports, "answered")).toBeGreaterThan(30 * 50);
    expect(forwarded).toBeGreaterThan(30 * 30);
  });
});

describe.each(bothRafts)("a cluster of nodes in %s", (_name, makeNode) => {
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
