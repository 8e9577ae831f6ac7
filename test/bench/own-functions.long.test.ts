// A reader's file of functions, in a folder outside the clone.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ROOT, readText } from "../../src/tools/root.ts";
import { runSync } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv } from "./synthetic-run.ts";

const [, GUIDE = "", COMMAND = ""] =
  /## Compare your own functions.*?```ts\n(.*?)```.*?npm run bench -- (.*?)\n/s.exec(
    readText("docs/benchmarks.md"),
  ) ?? [];

function bench(folder: string, ...args: string[]) {
  const out = ["--out", join(folder, "report")];
  return runSync(process.execPath, ["bench/bench.ts", ...args, ...out], {
    cwd: ROOT,
    env: { ...process.env, INIT_CWD: folder },
    timeout: 110_000,
    killSignal: "SIGKILL",
  });
}

const fileWith = (text: string, others = {}) => folderWith({ "mine.ts": text, ...others });
const COUNTS = "export const programs = { a: (n) => n }; export const expected = (n) => n;";

describe("a file of functions", { timeout: 120_000 }, () => {
  it("of the guide is swept, drawn, and exported again without the file", () => {
    expect(GUIDE.trimEnd().split("\n").length).toBeLessThanOrEqual(25);
    // The timer must neither keep the command from ending nor print into the export.
    const folder = fileWith(`${GUIDE}setInterval(() => console.log("tick"), 1000);`);
    const { status, stdout, stderr } = bench(
      folder,
      ...COMMAND.split(" "),
      "--rounds",
      "2",
      "--csv",
      "-",
    );
    expect(status, stderr).toBe(0);
    const ratio = expect.stringMatching(/\d/);
    expect(parseCsv(stdout)).toMatchObject(
      ["0", "16", "256"].flatMap((capacity) =>
        ["wall", "cpu"].flatMap((clock) => [
          { capacity, clock, program: "one", baseline: "four", ratio, per: "operation" },
          { capacity, clock, program: "four", status: "measured" },
        ]),
      ),
    );
    const files = readdirSync(join(folder, "report/runs"), { recursive: true });
    expect(files).toContainEqual(expect.stringMatching(/wall-time-by-capacity\.svg$/));
    const saved = join(folder, "report/results.json");
    expect(bench(folderWith({}), saved, "--csv", "-").stdout).toBe(stdout);
    expect(bench(folder, "--against", saved).stderr).toContain(
      "measured mine.ts, so name that file",
    );
  });

  it("gets each setting, its data, its packages and its workers, and has its answers checked", () => {
    const folder = fileWith(
      `import { readFileSync } from "node:fs";
      import { parallel } from "goroutine-kit/parallel";
      import pLimit from "p-limit";
      import { own } from "own";
      export const parameters = { batchSize: [2, 3], word: "x", size: 5 };
      const data = Number(readFileSync(import.meta.dirname + "/data.txt", "utf8"));
      const work = (size, { batchSize, word }) => size * batchSize * word.length;
      const onWorker = parallel(import.meta.url, function times(a, b) { return a * b; });
      export const programs = {
        limited: (size, setting) => pLimit(1)(() => work(size, setting) * data * own),
        worker: (size, setting) => onWorker(work(size, setting), 14),
        wrong: (size) => size,
      };
      export const expected = (size, setting) => 14 * work(size, setting);`,
      {
        "data.txt": "7",
        // Bundled, it would not find its file.
        "node_modules/own/index.js": `exports.own = +require("node:fs").readFileSync(__dirname + "/n", "utf8");`,
        "node_modules/own/n": "2",
      },
    );
    const { status, stdout, stderr } = bench(
      folder,
      "--word",
      "abc",
      "mine.ts",
      "--quick",
      "--csv",
      "-",
    );
    expect(parseCsv(stdout), stderr).toMatchObject(
      [2, 3].flatMap((size) => [
        { batch_size: `${size}`, word: "abc", work_size: "5", status: "quick" },
        { program: "worker", status: "quick" },
        { program: "wrong", note: `wrong answer for size 5: 5 instead of ${210 * size}` },
      ]),
    );
    expect(status).toBe(1);
    expect(bench(folder, "mine.ts", "--help").stdout).toMatch(
      /--batch-size LIST +a number \(default 2,3\)/,
    );
  });

  it("has no CPU time, and no verdict by it, if a function starts a process", () => {
    const folder = fileWith(
      `import { execFile, execFileSync } from "node:child_process";
      import { promisify } from "node:util";
      import { isMainThread } from "node:worker_threads";
      import { parallel } from "goroutine-kit/parallel";
      const args = [process.execPath, ["--version"]];
      if (isMainThread) execFileSync(...args);
      console.log("loaded");
      export const programs = {
        here: (size, own = 0) => (Array.from({ length: 9999 }).join(), size + own),
        sync: (size) => (execFileSync(...args), size),
        async: (size) => promisify(execFile)(...args).then(() => size),
        onWorker: parallel(import.meta.url, (size) => (execFileSync(...args), size)),
      };
      export const expected = (size, own = 0) => (console.log("checked"), size + own);`,
    );
    const { status, stdout, stderr } = bench(
      folder,
      "mine.ts",
      "--size",
      "1",
      "--rounds",
      "2",
      "--csv",
      "-",
    );
    expect(status, stderr).toBe(0);
    expect(stdout).not.toMatch(/loaded|checked/);
    const records = parseCsv(stdout);
    const none = { value: "", note: expect.stringContaining("child processes") };
    expect(records.filter(({ metric }) => metric === "time")).toMatchObject([
      { program: "here", status: "measured", verdict: "" },
      none,
      none,
      none,
    ]);
    const wall = records.filter(({ metric }) => metric === "wall-time");
    expect(wall.map(({ status }) => status)).toEqual(Array(4).fill("measured"));
  });

  it("gets a chart for each value, and its saved run stays a baseline after a new parameter", () => {
    const source = (more: string) => `export const parameters = { op: ["<", ">"], ${more} };
      const a = (size) => (Array.from({ length: size }).join(), size);
      export const programs = { a, b: a, c: a };
      export const expected = (size) => size;`;
    const folder = fileWith(source(""), {
      "later/mine.ts": source("added: 5"),
      "swept/mine.ts": source("added: [5, 6]"),
    });
    const options = ["--only", "time", "--rounds", "2"];
    bench(folder, "mine.ts", "--size", "8000,9000,10000", ...options);
    const files = readdirSync(join(folder, "report/runs"), { recursive: true });
    expect(files.filter((name) => /time-by-size.*svg$/.test(String(name)))).toHaveLength(2);
    const against = ["--against", join(folder, "report/results.json"), "--quick"];
    expect(bench(folder, "swept/mine.ts", "--only", "time", ...against).stderr).toContain(
      "has no value for --added, which is new in the file",
    );
    const { status, stderr } = bench(folder, "later/mine.ts", "--only", "time", ...against);
    expect(status, stderr).toBe(0);
  });

  it("runs the measured build, even if it imports the library's source", async () => {
    const { bundleFunctions } = await import("../../bench/harness/bundle.ts");
    const folder = fileWith(
      `export { Mutex } from ${JSON.stringify(join(ROOT, "src/csp/sync/index.ts"))};`,
    );
    await bundleFunctions(join(folder, "mine.ts"), join(folder, "out.mjs"));
    expect(readFileSync(join(folder, "out.mjs"), "utf8")).toContain(`from "goroutine-kit/sync"`);
  });

  it.for([
    [
      "export const other = 1;",
      [],
      2,
      /either a class Cluster.* or the object "programs".* exports other/,
    ],
    ["export const programs = {;", ["--x", "1"], 1, /mine.ts does not compile:\n {2}mine.ts:1/],
    [`${COUNTS} throw new Error("no data");`, [], 1, /mine.ts cannot be loaded: Error: no data/],
    ["export const programs = { a: 1 };", [], 2, /programs.a must be a function, but got 1/],
    ["export const programs = { a() {} };", [], 2, /expected must be a function/],
    [`${COUNTS} export const parameters = { rounds: 1 };`, [], 2, /different from .* got 'rounds'/],
    [`${COUNTS} export const parameters = { value: 1 };`, [], 2, /different from .* got 'value'/],
    [
      `${COUNTS} export const parameters = { n: [1, "a"] };`,
      [],
      2,
      /parameters.n must be a number or/,
    ],
    [
      `${COUNTS} export const parameters = { n: 1 };`,
      ["--n", "x"],
      2,
      /--n must be a number, but got "x"/,
    ],
    [COUNTS, ["other.go"], 2, /give one suite or file/],
  ] as const)("is refused before anything is measured: %s %j", ([text, args, status, message]) => {
    const folder = fileWith(text);
    const ended = bench(folder, "mine.ts", ...args);
    expect([ended.status, ended.stdout, ended.stderr]).toEqual([
      status,
      "",
      expect.stringMatching(message),
    ]);
  });
});
