// Three nodes as processes, over TCP and with logs on disk, while clients use them and each kind of fault occurs.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SEED } from "../../seed.ts";
import { randomOf } from "../rules/random.ts";
import { ProcessCluster, stoppedStatus } from "./node-process.ts";
import { allFaults, soak } from "./soak.ts";

let base: string;
let cluster: ProcessCluster;

beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), "goroutine-kit-faults-"));
});

afterEach(async () => {
  await cluster.close();
  await rm(base, { recursive: true });
});

describe.each(["csp", "threads"])("a cluster of %s processes", (style) => {
  it("remains linearizable under each kind of fault", { timeout: 240_000 }, async () => {
    const times = ["--election-timeout-ms", "500", "--heartbeat-ms", "50"];
    const more = ["--style", style, "--snapshot-every", "200", ...times];
    cluster = await ProcessCluster.make(base, 3, more);
    const report = await soak({
      cluster,
      faults: allFaults,
      clients: 4,
      draw: randomOf(SEED).below,
      answersBetween: 60,
    });
    expect(report.answered).toBeGreaterThan(60 * allFaults.length);
    expect(await Promise.all(cluster.nodes.map((node) => node.stop()))).toEqual(
      Array(3).fill(stoppedStatus),
    );
  });
});
