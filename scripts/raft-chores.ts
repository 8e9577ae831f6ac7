// Measures how much each maintenance operation disturbs a node of the store: the longest delay of its event loop, the
// time taken and the peak memory. The loads are two million small keys, large values up to the quota, and a tenth of
// each. Every load gets a process of its own.

import { spawnSync } from "node:child_process";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  FULL_LOADS,
  measureMaintenance,
  tenthOf,
} from "../bench/suites/operations/store-maintenance.ts";
import type { Load } from "../bench/suites/operations/store-node.ts";
import { readArguments } from "../src/tools/cli/command-line.ts";
import { readChoice } from "../src/tools/cli/run-options.ts";

const loads = {
  "small-tenth": tenthOf(FULL_LOADS.small),
  small: FULL_LOADS.small,
  "large-tenth": tenthOf(FULL_LOADS.large),
  large: FULL_LOADS.large,
};
const names = Object.keys(loads) as (keyof typeof loads)[];

const chosen = await readArguments(
  {
    name: "raft-chores",
    help: `usage: node scripts/raft-chores.ts [--only ${names.join()}]\n`,
    options: { only: "string" },
  },
  ({ only }) => readChoice("--only", only ?? names.join(), names),
);

const audience = new URL("../bench/suites/operations/store-audience.ts", import.meta.url);

async function print(load: Load): Promise<void> {
  const row = (name: string, ...cells: string[]): void =>
    console.log(name.padEnd(32) + cells.map((cell) => cell.padStart(16)).join(""));
  row(`${load.count} values of ${load.bytes} bytes`, "longest delay", "time", "peak resident");
  await using folder = await mkdtempDisposable(join(tmpdir(), "goroutine-kit-chores-"));
  for await (const maintenance of measureMaintenance(folder.path, load, audience))
    row(
      `  ${maintenance.name}`,
      `${maintenance.longestDelayMs.toFixed(0)} ms`,
      `${(maintenance.elapsedMs / 1e3).toFixed(1)} s`,
      `${(maintenance.peakResidentBytes / 1e6).toFixed(0)} MB`,
    );
}

for (const name of chosen)
  if (chosen.length === 1) await print(loads[name]);
  else {
    const args = [...process.execArgv, fileURLToPath(import.meta.url), "--only", name];
    if (spawnSync(process.execPath, args, { stdio: "inherit" }).status !== 0) process.exitCode = 1;
  }
