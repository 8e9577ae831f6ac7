// CPU quotas of containers, modules that a worker cannot load, and its output at the end of the process.

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { cpuQuota } from "../../src/workers/platform/cores.ts";
import { runProgram } from "../conformance/process.ts";
import { runProgram as runFile } from "../run-program.ts";

const period = { "cpu/cpu.cfs_period_us": "100000\n" };

it.each<[string, string, Record<string, string>, number]>([
  ["version 2", "0::/\n", { "cpu.max": "150000 100000\n" }, 1.5],
  [
    "a parent",
    "0::/pod/app\n",
    { "pod/app/cpu.max": "400000 100000\n", "pod/cpu.max": "50000 100000\n" },
    0.5,
  ],
  [
    "version 1",
    "5:cpuset:/\n4:cpu,cpuacct:/docker/a\n",
    { ...period, "cpu/cpu.cfs_quota_us": "200000\n" },
    2,
  ],
  ["version 2 without one", "0::/\n", { "cpu.max": "max 100000\n" }, Number.POSITIVE_INFINITY],
  [
    "version 1 without one",
    "4:cpu:/\n",
    { ...period, "cpu/cpu.cfs_quota_us": "-1\n" },
    Number.POSITIVE_INFINITY,
  ],
  ["unreadable files", "0::/app\n", {}, Number.POSITIVE_INFINITY],
])("reads the CPU quota of %s", (_name, groups, files, expected) => {
  const read = (path: string) =>
    path === "/proc/self/cgroup" ? groups : (files[path.replace("/sys/fs/cgroup/", "")] ?? "");
  expect(cpuQuota(read)).toBe(expected);
});

it("a worker that cannot load TypeScript says what to install", {
  tags: "slow-platform",
}, async () => {
  const folder = await mkdtemp(join(tmpdir(), "no-tsx-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "job.mts");
  await writeFile(file, "export enum Count { One }");
  const { stdout } = await runProgram(
    `import { parallel } from "goroutine-kit/parallel";
    await parallel(${JSON.stringify(file)}, () => 1)().catch((error) => console.log(error.message));`,
    { env: { NODE_PATH: "" } },
  );
  expect(stdout).toContain("npm install --save-dev tsx");
});

it("a process that ends by itself prints what a worker has printed before its last answer", {
  tags: "slow-platform",
}, async () => {
  for (let run = 0; run < 3; run++) {
    const { stdout, stderr } = await runFile(new URL("last-words.ts", import.meta.url));
    expect([stdout, stderr]).toEqual(["", "last words\n"]);
  }
});
