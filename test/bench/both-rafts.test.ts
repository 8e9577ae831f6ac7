// One short run of the benchmark, in which each Raft commits commands in a process of its own.

import { expect, it } from "vitest";
import { runProgram } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv } from "./synthetic-run.ts";

const COMMAND = new URL("../../src/tools/cli/main.ts", import.meta.url);

it("measures the throughput of both Rafts", async () => {
  const options = "--quick --only raft/commit-throughput --csv - --out".split(" ");
  const { status, stdout, stderr } = await runProgram(
    COMMAND,
    "compare",
    ...options,
    folderWith({}),
  );
  expect(status, stderr).toBe(0);
  const measured = parseCsv(stdout).filter(
    ({ metric, value }) => metric === "throughput" && Number(value) > 0,
  );
  expect(measured.map(({ program }) => program)).toEqual(["goroutines", "threads"]);
});
