// One table of scenarios for the six programs of the small Raft: the edges of start, stop and repair.
//
// A scenario is a list of steps, which scenario.go, scenario.py and `play` below carry out. A node is an id, or `leader`
// for the one that took the latest update. Steps that print:
//   propose NODE COMMAND   "true" or "false"
//   applied NODE COMMAND   waits for the command, then how often the node has applied it since its start
//   sent                   the number of entries sent to the former leader since `mend`

import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, it } from "vitest";
import { buildGoDriver } from "../../../bench/suites/small-raft/go.ts";
import { compileCluster, type Style, sourceOf } from "../../../bench/suites/small-raft/program.ts";
import { go, sleep } from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import * as threading from "../../../src/threading/index.ts";
import { findPython } from "../../../src/tools/python.ts";
import { ROOT } from "../../../src/tools/root.ts";

const ALL = "start 0; start 1; start 2";

/** A leader takes `lost` commands that reach nobody, and returns after the others have gone on without it. */
const repair = (history: string, lost: number) =>
  `${history}; applied 0 a; applied 1 a; applied 2 a; cut; strand leader ${lost}; stop leader; mend; ` +
  "update b; start former; applied former b; sent";

const few = (most: number) => ({ asymmetricMatch: (sent: string) => Number(sent) <= most });

const SCENARIOS: readonly (readonly [
  name: string,
  size: number,
  steps: string,
  says: unknown[],
])[] = [
  ["a node that never started can be stopped", 3, `stop 1; ${ALL}; update a; applied 1 a`, ["1"]],
  [
    "a node can be stopped at once, and twice",
    3,
    `start 0; stop 0; stop 0; ${ALL}; update a; applied 0 a`,
    ["1"],
  ],
  [
    "a second start changes nothing",
    3,
    `${ALL}; update a; applied 0 a; ${ALL}; update b; applied 0 b; applied 0 a`,
    ["1", "1", "1"],
  ],
  [
    "a stopped leader refuses a command",
    3,
    `${ALL}; update a; stop leader; propose leader b`,
    ["false"],
  ],
  ["a node without a majority refuses a command", 3, "start 0; propose 0 a", ["false"]],
  [
    "a leader that is cut off gives no acknowledgement",
    3,
    `${ALL}; update a; cut; propose leader b`,
    ["false"],
  ],
  [
    "a majority commits without the third node",
    3,
    "start 1; start 2; update a; start 0; applied 0 a",
    ["1"],
  ],
  [
    "a single node commits, and remembers",
    1,
    "start 0; update a; stop 0; start 0; applied 0 a",
    ["1"],
  ],
  ["all nodes restart", 3, `${ALL}; update a; stop 0; stop 1; stop 2; ${ALL}; applied 2 a`, ["1"]],
  [
    "a conflict after many terms costs few entries",
    3,
    repair(`fill 2000 20; ${ALL}; update a`, 1),
    ["1", "1", "1", "1", few(200)],
  ],
  [
    "a conflict after one long term costs few entries",
    3,
    repair(`${ALL}; repeat 2000; update a`, 1),
    ["1", "1", "1", "1", few(200)],
  ],
  [
    "a long conflict is repaired",
    3,
    repair(`${ALL}; repeat 2000; update a`, 100),
    ["1", "1", "1", "1", few(1000)],
  ],
];

type Player = (size: number, steps: readonly string[]) => Promise<string[]>;

function play(idiom: Style): Player {
  const Cluster = compileCluster(sourceOf(idiom), threading);
  return (size, steps) =>
    simulate(
      1,
      async () => {
        const applied = Array.from({ length: size }, (): string[] => []);
        const cluster = new Cluster(size, (id, index, command) => {
          if (index === 1) applied[id] = [];
          applied[id]?.push(command);
        });
        const named: Record<string, number> = {};
        const said: string[] = [];
        let [isCut, sent] = [false, 0];
        cluster.network = (message) => {
          const { to, body } = message;
          if (isCut) return;
          if (cluster.deliver(message) && to === named["former"] && body.kind === "AppendEntries")
            sent += body.entries.length;
        };
        for (const [verb = "", first = "", second = ""] of steps.map((step) => step.split(" "))) {
          const id = named[first] ?? Number(first);
          const propose = async (command: string) => `${await cluster.nodes[id]?.propose(command)}`;
          const count = () => applied[id]?.filter((command) => command === second).length;
          if (verb === "start") cluster.start(id);
          if (verb === "stop") await cluster.stop(id);
          if (verb === "update") named["leader"] = await cluster.update(first);
          if (verb === "repeat") for (let i = 0; i < id; i++) await cluster.update("old");
          if (verb === "propose") said.push(await propose(second));
          if (verb === "cut") isCut = true;
          if (verb === "mend") [isCut, named["former"]] = [false, named["leader"] ?? 0];
          if (verb === "sent") said.push(`${sent}`);
          if (verb === "strand") {
            for (let i = 0; i < Number(second); i++) go(() => propose("lost"));
            await sleep(20);
          }
          if (verb === "applied") {
            while (count() === 0) await sleep(5);
            said.push(`${count()}`);
          }
          for (const disk of verb === "fill" ? cluster.disks : []) {
            disk.term = Number(second);
            for (let i = 0; i < id; i++)
              disk.log.push({ term: 1 + Math.floor((i * disk.term) / id), command: "old" });
          }
        }
        for (const id of applied.keys()) await cluster.stop(id);
        return said;
      },
      { maxTimeMs: 20_000, leaks: "fail" },
    );
}

const EXAMPLE = join(ROOT, "examples", "10-raft");

function run(command: () => Promise<readonly string[]>, PROGRAM = ""): Player {
  let built: Promise<readonly string[]> | undefined;
  return async (size, steps) => {
    const [program = "", ...args] = await (built ??= command());
    const env = {
      ...process.env,
      PROGRAM,
      PYTHONPATH: [EXAMPLE, join(EXAMPLE, "variants")].join(delimiter),
    };
    const { stdout } = await promisify(execFile)(program, [...args, `${size}`, ...steps], {
      env,
      timeout: 60_000,
    });
    return stdout.trim().split(/\r?\n/);
  };
}

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-scenarios-"));
afterAll(() => rmSync(folder, { recursive: true }));
const python = await findPython();

describe.each([
  { name: "raft.ts", isInstalled: true, player: play("csp") },
  { name: "raft.threads.ts", isInstalled: true, player: play("threads") },
  ...["raft.go", "variants/raft_mutex.go"].map((name, i) => ({
    name,
    isInstalled: spawnSync("go", ["version"]).status === 0,
    player: run(async () => [
      await buildGoDriver(join(folder, `${i}`), {
        driver: new URL("scenario.go", import.meta.url),
        program: join(EXAMPLE, name),
      }),
    ]),
  })),
  ...["raft", "raft_queue"].map((module) => ({
    name: `${module}.py`,
    isInstalled: python !== undefined,
    player: run(async () => [python ?? "", "-B", join(import.meta.dirname, "scenario.py")], module),
  })),
])("in $name", ({ isInstalled, player }) => {
  it.for(SCENARIOS)("%s", async ([, size, steps, says], { skip }) => {
    skip(!isInstalled, "its language is not installed");
    expect(await player(size, steps.split("; "))).toEqual(says);
  });
});
