// The recipes for a suite and for a row, followed in a copy of the clone.

import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { BENCH_DIST } from "../../bench/build.ts";
import type { Measured } from "../../src/tools/benchmark/row.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { runSync } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv } from "./synthetic-run.ts";

function copyOfClone(): string {
  const cwd = folderWith({});
  for (const name of readdirSync(ROOT)) {
    const [from, to] = [join(ROOT, name), join(cwd, name)];
    if (/^(src|dist|bench|.*\.json)$/.test(name))
      cpSync(from, to, { recursive: true, filter: (path) => path !== BENCH_DIST });
    else if (/^(node_modules|examples|site|scripts|test)$/.test(name))
      symlinkSync(from, to, "junction");
  }
  return cwd;
}

function bench(cwd: string, ...args: string[]) {
  return runSync(process.execPath, ["bench/bench.ts", ...args], {
    cwd,
    timeout: 230_000,
    killSignal: "SIGKILL",
  });
}

it("functions get one size, and their committed version is the baseline", {
  timeout: 240_000,
}, () => {
  const cwd = copyOfClone();
  const write = (path: string, text: string) => writeFileSync(join(cwd, "bench", path), text);
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], {
      cwd,
    });
  /** The time of `pairs` is quadratic in its size. */
  const writeSuite = (passes: number, names: string, offset: number) => {
    write("suites/passes.ts", `export const PASSES = ${passes};`);
    write(
      "suites/pairs.ts",
      `import { readFileSync } from "node:fs";
      import { PASSES } from "./passes.ts";
      export const title = readFileSync("bench/suites/title.txt", "utf8");
      function pairs(size: number) {
        let found = 0;
        for (let pass = 0; pass < PASSES; pass++)
          for (let a = 0; a < size; a++) for (let b = 0; b < size; b++) if (a === b) found++;
        return found / PASSES + ${offset};
      }
      export const programs = { ${names} };
      export const expected = (size: number) => size + ${offset};`,
    );
  };
  write("suites/title.txt", "pairs");
  write("suites.ts", readText("bench/suites.ts").replace("\n];", '"pairs",];'));
  writeSuite(1, "pairs", 0);
  git("init", "--quiet");
  git("add", "src", "bench", "*.json", "scripts");
  git("commit", "--message", "Add a suite");
  writeSuite(9, "pairs, added: pairs", 1);
  const { stdout, stderr, status } = bench(
    cwd,
    "pairs",
    "--against",
    "HEAD",
    "--rounds",
    "2",
    "--json",
  );
  expect(status, stderr).toBe(0);
  const outcomes = JSON.parse(stdout).suites[0].rows[0].subjects.map(
    ({ outcome }: { outcome: Measured }) => outcome,
  );
  const [edited, committed, added, missing] = outcomes;
  expect(missing).toMatchObject({
    kind: "cannot",
    reason: expect.stringContaining("no function named added"),
  });
  expect([committed.work, added.work]).toEqual([edited.work, edited.work]);
  expect(stderr.replaceAll("\n", " ")).toMatch(
    /runs its own bench\/suites\/pairs\.ts.* Every call had the size \d/,
  );
  // Another kind of suite has no committed version, and says so.
  const other = bench(
    cwd,
    "channels/ping-pong",
    "--against",
    "HEAD",
    "--quick",
    "--peers",
    "ours-async",
  ).stdout;
  expect(other.replaceAll("\n", " ")).toContain(
    "The changes to bench/suites/pairs.ts and bench/suites/passes.ts are not compared",
  );
  // Nor has a suite that was never committed.
  write("suites/fresh.ts", readFileSync(join(cwd, "bench/suites/pairs.ts"), "utf8"));
  const fresh = bench(cwd, "bench/suites/fresh.ts", "--against", "HEAD", "--quick").stdout;
  expect(fresh.replaceAll("\n", " ")).toContain("The commit has no bench/suites/fresh.ts");
  expect(stderr + other + fresh).not.toContain("identical");

  // A module beside the file can be the script of a worker.
  write(
    "suites/echo.ts",
    `import { parentPort } from "node:worker_threads"; parentPort?.postMessage(1);`,
  );
  write(
    "suites/fresh.ts",
    `import { once } from "node:events";
    import { Worker } from "node:worker_threads";
    const start = () => once(new Worker(new URL("./echo.js", import.meta.url)), "message");
    export const programs = { worker: async () => (await start())[0] };
    export const expected = () => 1;`,
  );
  const echoed = bench(cwd, "bench/suites/fresh.ts", "--quick");
  expect(echoed.status, echoed.stdout + echoed.stderr).toBe(0);

  // A function cannot change the expected answer.
  write(
    "suites/fresh.ts",
    `const data = { answer: 1 };
    export const title = "fresh";
    export const programs = { spoils: async () => (data.answer = 0) };
    export const expected = () => data.answer;`,
  );
  const spoiled = bench(cwd, "bench/suites/fresh.ts", "--quick");
  expect([spoiled.status, spoiled.stdout + spoiled.stderr]).toEqual([
    1,
    expect.stringContaining("wrong answer"),
  ]);
});

it("one record adds a row and publishes it, and an edit counts whatever its date", {
  timeout: 240_000,
}, () => {
  const cwd = copyOfClone();
  const [, record] =
    /## Add a row.*?```ts fragment\n(.*?)```/s.exec(readText("bench/README.md")) ?? [];
  const edit = (path: string, text: string) => {
    writeFileSync(join(cwd, path), text);
    utimesSync(join(cwd, path), 0, 0);
  };
  const measure = () =>
    bench(cwd, "channels/charts", "--quick", "--peers", "ours-async", "--csv", "-");
  const metrics = () =>
    parseCsv(measure().stdout).map(({ metric, status }) => `${metric} ${status}`);
  expect(metrics()).not.toContain("stream-16 quick");
  const path = "bench/suites/channels/workload.ts";
  edit(
    path,
    readText(path).replace("} as const;\n\nexport type", (end) => record + end),
  );
  expect(metrics()).toContain("stream-16 quick");
  edit(
    "src/index.ts",
    `${readText("src/index.ts")}if (process.env["IN_TURN"]) throw new Error("edited");`,
  );
  expect(measure().stderr).toContain("Error: edited");
});
