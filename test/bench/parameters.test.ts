// Each parameter of the command line reaches the measured cluster.
// @module-tag slow

import { readdirSync } from "node:fs";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { namedRows } from "../../bench/suites/raft/plan.ts";
import { startOf } from "../../bench/suites/raft/program-list.ts";
import { MemoryNetwork } from "../../src/raft/transport/index.ts";
import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import { AppliedCommands, commandOf } from "../../src/tools/benchmark/raft/applied-commands.ts";
import { awaitLeader, type ClusterSettings } from "../../src/tools/benchmark/raft/cluster.ts";
import { EventLoopCluster } from "../../src/tools/benchmark/raft/event-loop.ts";
import { FaultyCluster } from "../../src/tools/benchmark/raft/faulty.ts";
import { fullRafts } from "../../src/tools/benchmark/raft/full-rafts.ts";
import { RAFT_PARAMETERS } from "../../src/tools/benchmark/raft/parameters.ts";
import { readFlags } from "../../src/tools/benchmark/raft/process.ts";
import { withFlags } from "../../src/tools/benchmark/raft/round.ts";
import { raftSweep } from "../../src/tools/benchmark/raft/sweep.ts";
import type { ProgramPlan } from "../../src/tools/benchmark/row.ts";
import { selectRows } from "../../src/tools/cli/compare/selection.ts";
import { readSettings } from "../../src/tools/cli/compare/settings.ts";
import { folderWith } from "../temporary-folder.ts";

afterEach(() => void vi.restoreAllMocks());

type Options = Record<string, string | boolean>;

/** Returns the settings that a measured process reads from its flags. */
async function settingsFor(options: Options, only = "throughput"): Promise<ClusterSettings> {
  let args: readonly string[] = [];
  const suite = raftSweep({
    ...fullRafts(),
    startOf(_program, flags) {
      args = withFlags({ command: [], env: {} }, flags).command;
      return { kind: "cannot", reason: "only its flags are needed" };
    },
  });
  const rows = selectRows(suite, {
    settings: readSettings(RAFT_PARAMETERS, options),
    runLength: "quick",
    only,
  });
  for (const row of rows)
    await suite.measure("quick", rows)(row, row.programs, new AbortController().signal, 0);
  return readFlags(args).settings;
}

async function clusterFor(
  options: Options,
  more: Partial<ClusterSettings> = {},
): Promise<EventLoopCluster> {
  const settings = { ...(await settingsFor(options)), ...more, seed: 1, folder: folderWith({}) };
  const cluster = new (settings.loss === undefined ? EventLoopCluster : FaultyCluster)(settings);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await awaitLeader(cluster);
  return cluster;
}

it.each<[Options, Partial<ClusterSettings>]>([
  [
    {},
    {
      nodes: 3,
      clients: 256,
      commandBytes: 16,
      delayMs: 0,
      storage: "memory",
      batching: "on",
      electionTimeoutMs: 200,
    },
  ],
  [{ nodes: "7" }, { nodes: 7 }],
  [{ clients: "9" }, { clients: 9 }],
  [{ bytes: "4KiB" }, { commandBytes: 4_096 }],
  [{ delay: "0.05s" }, { delayMs: 50, electionTimeoutMs: 500 }],
  [{ loss: "5%" }, { loss: 0.05 }],
  [{ disk: true }, { storage: "disk" }],
  [{ election: "70ms", delay: "10ms" }, { electionTimeoutMs: 70 }],
  [{ batching: "off" }, { batching: "off" }],
])("%j gives the process %j", async (options, settings) => {
  expect(await settingsFor(options)).toMatchObject(settings);
});

it("--election replaces the timeout of a failover", async () => {
  expect(await settingsFor({}, "failover")).toMatchObject({ electionTimeoutMs: 150 });
  expect(await settingsFor({ election: "50ms" }, "failover")).toMatchObject({
    electionTimeoutMs: 50,
  });
});

it("--disk gives each of the --nodes a folder", async () => {
  const { settings } = await clusterFor({ disk: true, nodes: "2" });
  expect(readdirSync(settings.folder).sort()).toEqual(["node-1", "node-2"]);
});

it("--bytes sets the size of the commands that clients retry", async () => {
  const cluster = await clusterFor({ bytes: "5kB", delay: "1ms" });
  await cluster.startCountingBytes();
  await cluster.load({ isMeasured: false, clients: 1, each: 10 });
  expect((await cluster.traffic()).bytes).toBeGreaterThan(10 * 5_000);
});

it.each([
  [{}, true],
  [{ copies: "on" }, false],
  [{ copies: "on", allocation: "buffer" }, false],
  [{ storage: "disk" }, false],
  [{ storage: "disk", copies: "off" }, true],
] as const)("with %j, the nodes share a command: %s", async (settings, shares) => {
  const apply = vi.spyOn(AppliedCommands.prototype, "apply");
  const cluster = await clusterFor({}, settings);
  const command = commandOf(0, 1, 128, cluster.settings.allocation);
  await cluster.propose(command);
  expect(apply.mock.calls[0]?.[0]).toEqual(command);
  expect(apply.mock.calls[0]?.[0] === command).toBe(shares);
});

it.each([
  ["16", { "csp-event-loop": "on", "csp-event-loop-sharing": "off" }],
  ["128", { "csp-event-loop": "on", "csp-event-loop-sharing": "off" }],
  ["deployed", { "csp-tcp": "on", "csp-tcp-sharing": "off" }],
])("the row defaults-%s has our Raft with and without its copies", (name, expected) => {
  const row = namedRows("brief", "usual").find((each) => each.name.endsWith(`-defaults-${name}`))!;
  const ours = row.programs.filter(({ side }) => side === "ours");
  const copiesOf = (program: ProgramPlan) => {
    const { command } = startOf(program, { copies: row.config.copies! }, row.config) as Command;
    return readFlags(command.slice(command.indexOf("--idiom"))).settings.copies;
  };
  expect(Object.fromEntries(ours.map((each) => [each.name, copiesOf(each)]))).toEqual(expected);
  expect(row.pairs.map(({ isSameJob }) => isSameJob)).toEqual(
    row.programs.slice(1).map(() => true),
  );
  expect(Buffer.isBuffer(commandOf(0, 1, 16, row.config.allocation))).toBe(name !== "deployed");
});

it("--loss drops that share of the messages", async () => {
  const endpoints = vi.spyOn(MemoryNetwork.prototype, "endpoint");
  const settings = { ...(await settingsFor({ loss: "20%" })), seed: 1 };
  class Exposed extends FaultyCluster {
    readonly link = this.endpoint(1);
  }
  const cluster = new Exposed(settings);
  const delivered = vi.spyOn(endpoints.mock.results[0]?.value, "send").mockReturnValue(undefined);
  // The faults are on until this load has ended.
  const load = cluster.load({ isMeasured: true, clients: 0, each: 0 });
  for (let i = 0; i < 5_000; i++) cluster.link.send({ to: 2 } as never);
  await load;
  expect(delivered.mock.calls.length / 5_000).toBeCloseTo(0.8, 1);
});

it.each<[Options, string, number[]]>([
  [{ delay: "1,5,10ms" }, "delayMs", [1, 5, 10]],
  [{ loss: "0,1,5%" }, "loss", [0, 0.01, 0.05]],
  [{ election: "50ms,0.5,1s" }, "electionTimeoutMs", [50, 500, 1_000]],
  [{ bytes: "128,4kB" }, "bytes", [128, 4_000]],
  [{ rate: "500,2.5k,1M/s" }, "rate", [500, 2_500, 1e6]],
])("reads the units of %j", (options, key, values) => {
  expect(readSettings(RAFT_PARAMETERS, options).map((setting) => setting[key])).toEqual(values);
});
