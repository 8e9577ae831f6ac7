/**
 * The suite of a plain `npm run bench`: the rows on one event loop, followed by the published rows whose nodes run in parallel. All
 * of them share one time budget.
 *
 * Invariant: a row that lacks sockets or a writable folder is skipped with the reason, and does not fail the run.
 */

import { once } from "node:events";
import { mkdtemp, writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { productOf } from "../../../src/tools/benchmark/parameters.ts";
import {
  type Clusters,
  estimateRoundMs,
  measureClusters,
} from "../../../src/tools/benchmark/raft/round.ts";
import type {
  Cost,
  MeasureRound,
  RowPlan,
  RunLength,
  Setting,
} from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { BENCH_DIST, Scratch } from "../../build.ts";
import { namedRows } from "./plan.ts";
import { startOf } from "./program-list.ts";
import { sweep } from "./suite.ts";
import { DEPLOYED, isDeployed, TCP, WORKERS } from "./two-rafts.ts";

/** The rows of throughput. Their processes also measure the latency of one client. */
const [[WORKERS_ROW], [TCP_ROW]] = [WORKERS.rows, TCP.rows];

/**
 * The time for building and measuring. The run should end within 150 seconds, and in a fresh clone its start and its
 * page take another seven. The rest is a margin, since a round can take longer than the one before it.
 */
export const PLAIN_BUDGET_MS = 140_000;

/**
 * Each row's claim on the budget; failover keeps its own. Between rounds, the ratio of the two Rafts varies by about 3%
 * on one event loop and by 5 to 10% elsewhere, so a verdict takes about four rounds. On two cores, a round takes 15
 * seconds on workers and 9 over TCP. A slower machine gets only three of each, so that it still ends in time.
 */
const COSTS: Readonly<Record<string, Cost>> = {
  "commit-throughput": { ms: 20_000, rounds: 24, least: 6 },
  [WORKERS_ROW]: { ms: 66_000, rounds: 16 },
  [TCP_ROW]: { ms: 40_000, rounds: 16 },
};

/**
 * The commits from which `phasesOf` derives a brief run's warm-ups, which still pass the first snapshot. Those of the
 * published rows would take several times as long as the measurement, and leave time for too few rounds.
 */
const SHORT_WARM_UPS: Readonly<Record<string, readonly [many: number, one: number]>> = {
  [WORKERS_ROW]: [12_000, 1_000],
  [TCP_ROW]: [3_000, 0],
};

/** After so short a warm-up, a throughput needs a longer measurement. A lone client on workers keeps its usual time. */
const RUN_MS = 1_500;

const CONDITIONS =
  "They then run in parallel: on a worker thread each, and as three processes over TCP with logs on disk and JSON commands.";

const LOOP_ROWS = ["commit-throughput", "commit-latency", "failover"];
const [USUAL_SETTING = {}] = productOf(sweep.parameters ?? []);

/** It has the name and the parameters of the sweep, so that its exports have the same columns and it can be a sweep's baseline. */
export const plainSuite: Suite = {
  ...sweep,
  ...DEPLOYED,
  fixed: USUAL_SETTING,
  defaultRows: () => undefined,
  conditions: (settings) => [...(sweep.conditions?.(settings) ?? []), CONDITIONS],
  settingInWords: () =>
    `${USUAL_SETTING["nodes"]} nodes on one event loop, on worker threads, and over TCP with a disk.`,
  plan: (runLength) =>
    [
      ...sweep.plan(runLength, "usual").filter(({ name }) => LOOP_ROWS.includes(name)),
      ...deployedRows(WORKERS.rows, "workers"),
      ...deployedRows(TCP.rows, "tcp"),
    ].map((row) => ({ ...row, cost: COSTS[row.name] ?? row.cost })),
  measure(runLength, wanted) {
    const onLoop = sweep.measure(runLength, wanted);
    const deployed = measureDeployed(wanted, clustersFor(runLength));
    return (row, ...rest) => (isDeployed(row) ? deployed : onLoop)(row, ...rest);
  },
  roundMs: (row, wanted, runLength) =>
    isDeployed(row)
      ? estimateRoundMs(row, wanted, clustersFor(runLength))
      : (sweep.roundMs?.(row, wanted, runLength) ?? 0),
};

/** Returns published rows, with the parameters that describe them in the exports. */
function deployedRows(names: readonly string[], on: string): readonly RowPlan[] {
  return namedRows("brief", "main")
    .filter(({ name }) => names.includes(name))
    .map((row) => {
      const { storage, clients, commandBytes: bytes } = row.config;
      const parameters: Setting = { ...USUAL_SETTING, clients, bytes, storage, on };
      return { ...row, metric: row.name, parameters };
    });
}

function clustersFor(runLength: RunLength): Clusters {
  return {
    runLength,
    scratch: BENCH_DIST,
    startOf,
    phasesOf: (usual, { name }) => {
      const compileCommits = runLength === "brief" && SHORT_WARM_UPS[name];
      const oneClient = name === WORKERS_ROW && { oneClientMs: 2 * usual.runMs };
      return compileCommits ? { ...usual, compileCommits, runMs: RUN_MS, ...oneClient } : usual;
    },
  };
}

function measureDeployed(wanted: readonly RowPlan[], clusters: Clusters): MeasureRound {
  return async (row, programs, ...rest) => {
    if (!TCP.rows.includes(row.name))
      return measureClusters(wanted, clusters)(row, programs, ...rest);
    const scratch = new Scratch();
    const reason = (await lackOfSockets()) ?? (await lackOfFolder(scratch));
    if (reason !== undefined) return programs.map(() => ({ kind: "cannot", reason }));
    const measure = measureClusters(wanted, { ...clusters, scratch: scratch.folder });
    return measure(row, programs, ...rest).finally(scratch.remove);
  };
}

/** Returns the reason, if any, why one process cannot connect to another. A sandbox may forbid either end. */
async function lackOfSockets(): Promise<string | undefined> {
  const server = createServer((socket) => socket.on("error", () => {}).end());
  try {
    await once(server.listen(0, "127.0.0.1"), "listening");
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    await once(socket, "connect").finally(() => socket.destroy());
    return undefined;
  } catch (error) {
    return `needs TCP sockets on 127.0.0.1 (${(error as Error).message})`;
  } finally {
    server.close();
  }
}

/** Creates the folder for the logs, or returns the reason why nothing can be written there. */
async function lackOfFolder(scratch: Scratch): Promise<string | undefined> {
  let isCreated = false;
  try {
    scratch.create();
    isCreated = true;
    await writeFile(join(await mkdtemp(join(scratch.folder, "test-")), "log"), "test", {
      flush: true,
    });
    return undefined;
  } catch (error) {
    if (isCreated) scratch.remove();
    return `needs a writable folder for its logs (${(error as Error).message})`;
  }
}
