// "Add a suite" of CONTRIBUTING.md, followed in a copy of the clone.

import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { BENCH_DIST } from "../../bench/build.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv } from "./synthetic-run.ts";

it("one file and one line add a suite, which checks its answers", { timeout: 240_000 }, () => {
  const cwd = folderWith({});
  for (const name of readdirSync(ROOT)) {
    const [from, to] = [join(ROOT, name), join(cwd, name)];
    if (/^(src|dist|bench|.*\.json)$/.test(name))
      cpSync(from, to, { recursive: true, filter: (path) => path !== BENCH_DIST });
    else if (/^(node_modules|examples|site|scripts|test)$/.test(name))
      symlinkSync(from, to, "junction");
  }
  const [, source, line] =
    /## Add a suite.*?```ts\n(.*?)```.*?Add the line `(.*?)`/s.exec(readText("CONTRIBUTING.md")) ??
    [];
  writeFileSync(
    join(cwd, "bench/suites/buffers.ts"),
    // The timer must not keep the command from ending.
    `${source}setInterval(() => {}, 1000); Object.assign(programs, { wrong: async (size) => 1 + (await sendAll(size, 1)) });`,
  );
  writeFileSync(
    join(cwd, "bench/suites.ts"),
    readText("bench/suites.ts").replace("\n];", `${line}];`),
  );
  const args = ["--import", "tsx", "bench/bench.ts", "buffers", "--rounds", "2", "--csv", "-"];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, {
    cwd,
    encoding: "utf8",
    timeout: 230_000,
    killSignal: "SIGKILL",
  });
  expect(status).toBe(1);
  expect(parseCsv(stdout), stderr).toMatchObject([
    {
      program: "buffered",
      clock: "cpu",
      baseline: "unbuffered",
      ratio: expect.stringMatching(/\d/),
    },
    { program: "unbuffered", status: "measured" },
    { program: "wrong", value: "", note: expect.stringContaining("wrong answer") },
    { program: "buffered", metric: "wall-time", clock: "wall", ratio: expect.stringMatching(/\d/) },
    { program: "unbuffered", clock: "wall", status: "measured" },
    { program: "wrong", value: "" },
  ]);
});
