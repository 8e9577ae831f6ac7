// The orders for a group of clusters, followed by clusters whose speed is given.

import { describe, expect, it } from "vitest";
import { phasesOf } from "../../../src/tools/benchmark/raft/phases.ts";
import { USUAL } from "../../../src/tools/benchmark/raft/rows.ts";
import {
  type Part,
  type PhaseLengths,
  slicesOf,
} from "../../../src/tools/benchmark/raft/slices.ts";
import type { ProgramPlan } from "../../../src/tools/benchmark/row.ts";

const PHASES = {
  compileCommits: [12_000, 10_000],
  compileMs: 2_000,
  warmMs: 200,
  runMs: 700,
} as const;
const node: Part = { compiles: true, share: 1, planted: 0 };

/** Returns, for each cluster and each of its reports, its commits before and within the window. */
function follow(
  parts: readonly Part[],
  usACommit: readonly number[],
  loads = [256],
  more: Partial<PhaseLengths> = {},
  coreShare = 1,
) {
  const clusters = parts.map(() => ({
    before: 0,
    counted: 0,
    uncounted: 0,
    reports: [] as object[],
  }));
  const script = slicesOf(parts, loads, { ...PHASES, ...more }, coreShare);
  for (let next = script.next([]); !next.done;) {
    const tookMs = next.value.map((line, i) => {
      const [kind, clients = 0, each = 0] = line?.split(" ") ?? [];
      const [cluster, commits] = [
        clusters[i] as (typeof clusters)[0],
        Number(clients) * Number(each),
      ];
      const { reports, ...amounts } = cluster;
      if (kind === "report") {
        reports.push(amounts);
        Object.assign(cluster, { counted: 0, uncounted: 0 });
      } else
        cluster[kind === "run" ? "counted" : cluster.counted > 0 ? "uncounted" : "before"] +=
          commits;
      return (commits * (usACommit[i] as number)) / 1_000;
    });
    next = script.next(tookMs);
  }
  return clusters.map(
    ({ reports }) => reports as { before: number; counted: number; uncounted: number }[],
  );
}

describe("the slices of a group", () => {
  it.each([[[1]], [[1, 256]], [[16, 4_096]]])(
    "are equal for a fast and a slow cluster, with %j clients",
    (loads) => {
      const [fast = [], slow] = follow([node, node], [2, 5], loads);
      expect(fast).toEqual(slow);
      expect(fast).toHaveLength(loads.length);
      for (const { before, counted } of fast) {
        expect(before).toBeGreaterThan(22_000);
        expect(counted * 5).toBeGreaterThanOrEqual(0.4 * PHASES.runMs * 1_000);
      }
    },
  );

  it("with equal time, are not cut short by a cluster that is slow or has ended", () => {
    const [[fast] = [], [slow] = []] = follow(
      [{ ...node }, { ...node }, { ...node }],
      [10, 3_000, 0],
      [16],
      { hasEqualTime: true },
    );
    expect(fast?.counted).toBeGreaterThanOrEqual(70_000);
    expect(slow?.counted).toBe(320);
  });

  it("stay short for a cluster that needs a second for each commit", () => {
    expect(follow([node], [1e6], [1], { hasEqualTime: true })[0]?.[0]?.counted).toBe(4);
  });

  it("with a fixed load, are the same whatever a cluster's speed and share", () => {
    const reports = follow([node, { ...node, share: 1 / 6 }], [2, 90], [16], { commandsEach: 250 });
    expect(reports.flat()).toEqual(new Array(2).fill({ before: 0, counted: 4_000, uncounted: 0 }));
  });

  it("warm up a server with one client, although it waits for its disk", () => {
    const lengths = phasesOf({ ...USUAL, storage: "disk", where: "processes" }, [], PHASES);
    const [[server] = []] = follow([node], [1_000], [1], {
      ...lengths,
      compileCommits: [0, lengths.compileCommits[1]],
    });
    expect(server?.before).toBeGreaterThan(20_000);
  });

  it.each([1, 256])(
    "warm up nodes on threads of their own with one client, before %i",
    (clients) => {
      const lengths = phasesOf(USUAL, [{ hasManyCores: true } as ProgramPlan], PHASES);
      const [[cluster] = []] = follow([node], [300], [clients], {
        ...lengths,
        compileCommits: [0, lengths.compileCommits[1]],
      });
      expect(cluster?.before).toBeGreaterThan(30_000);
    },
  );

  it.each([
    [{}, 30_000],
    [{ isSteady: true }, 90_000],
  ] as const)(
    "time one client on workers for twice the usual time, with %j after %i commits",
    (config, commits) => {
      const lengths = phasesOf(
        { ...USUAL, ...config },
        [{ hasManyCores: true } as ProgramPlan],
        PHASES,
      );
      const [[cluster] = []] = follow([node], [100], [1], {
        ...lengths,
        compileCommits: [0, lengths.compileCommits[1]],
      });
      expect(cluster?.counted).toBeGreaterThanOrEqual(2 * PHASES.runMs * 10);
      expect(Math.floor((cluster?.before ?? 0) / 10_000) * 10_000).toBe(commits);
    },
  );

  it("warm up one client on a disk only if the nodes have threads of their own", () => {
    const warmUpOf = (program: Partial<ProgramPlan>) =>
      phasesOf({ ...USUAL, storage: "disk" }, [program as ProgramPlan], PHASES).compileCommits[1];
    expect(warmUpOf({ hasManyCores: true })).toBeGreaterThan(1_000);
    expect(warmUpOf({})).toBe(0);
  });

  it("start at another point of the run in each group", () => {
    const starts = Array.from({ length: 20 }, () => follow([node], [3])[0]?.[0]?.before);
    expect(new Set(starts).size).toBeGreaterThan(3);
  });

  it("are smaller for a program with a share, which skips the compiler's warm-up", () => {
    const python = { compiles: false, share: 1 / 5, planted: 0 };
    const [[ours] = [], [theirs] = []] = follow([node, python], [10, 40], [1]);
    expect((ours?.counted ?? 0) / (theirs?.counted ?? 0)).toBeCloseTo(5, 1);
    expect(theirs?.before).toBeLessThan(10_000);
  });

  it("plant as much uncounted work as asked, in that cluster only", () => {
    const [[plain] = [], [planted] = []] = follow([node, { ...node, planted: 0.05 }], [3, 3]);
    expect(plain?.uncounted).toBe(0);
    expect(planted?.counted).toBe(plain?.counted);
    expect((planted?.uncounted ?? 0) / (planted?.counted ?? 0)).toBeCloseTo(0.05, 2);
  });
});

it("warms up a cluster by the same work on a busy machine", () => {
  const warmUpOf = (coreShare: number) =>
    (follow([node], [100 / coreShare], [1], { warmMs: 0 }, coreShare)[0]![0] as { before: number })
      .before;
  expect(warmUpOf(0.1) / warmUpOf(1)).toBeCloseTo(1, 1);
});
