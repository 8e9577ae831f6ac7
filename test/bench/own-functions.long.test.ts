// A reader's file of functions, in a folder outside the clone.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageVersion } from "../../src/tools/benchmark/results.ts";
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
  return runSync(process.execPath, ["bench/bench.ts", ...out, ...args], {
    cwd: ROOT,
    env: { ...process.env, INIT_CWD: folder },
    timeout: 110_000,
    killSignal: "SIGKILL",
  });
}

const fileWith = (text: string, others = {}) => folderWith({ "mine.ts": text, ...others });
const COUNTS = "export const programs = { a: (n) => n }; export const expected = (n) => n;";

describe("a file of functions", { timeout: 240_000 }, () => {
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
      ["10", "100", "1000"].flatMap((count) =>
        ["wall", "cpu"].flatMap((clock) => [
          { count, clock, program: "hashed", baseline: "scanned", ratio, per: "operation" },
          { count, clock, program: "scanned", status: "measured" },
        ]),
      ),
    );
    const files = readdirSync(join(folder, "report/runs"), { recursive: true });
    expect(files).toContainEqual(expect.stringMatching(/wall-time-by-count\.svg$/));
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

  const statusesOf = (folder: string, ...args: string[]) => {
    const { stdout, stderr } = bench(folder, "mine.ts", "--csv", "-", ...args);
    expect(stdout, stderr).not.toBe("");
    return parseCsv(stdout).map(({ status, note }) => note || status);
  };

  it("runs the measured build, even if it imports the library's source", () => {
    const folder = fileWith(
      `import { Mutex } from ${JSON.stringify(join(ROOT, "src/csp/sync/index.ts"))};
      import * as sync from "goroutine-kit/sync";
      const stack = () => { try { new Mutex().unlock(); } catch (error) { return error.stack; } };
      export const programs = { a: () => Mutex === sync.Mutex && /bench.dist.*dist/.test(stack()) };
      export const expected = () => true;`,
    );
    expect(statusesOf(folder, "--quick")).toEqual(["quick"]);
  });

  it("runs as under plain Node, and records its packages", () => {
    const folder = fileWith(`export * from "./lib/all.ts";`, {
      "lib/all.ts": `import { readFileSync } from "node:fs";
          import { createRequire } from "node:module";
          import { once } from "node:events";
          import { Worker } from "node:worker_threads";
          import { parallel } from "goroutine-kit/parallel";
          import "p-limit";
          const read = (path) => readFileSync(path, "utf8");
          const require = createRequire(import.meta.url);
          export const programs = {
            dirname: () => read(import.meta.dirname + "/data"),
            url: () => read(new URL("data", import.meta.url)),
            resolve: () => read(new URL(import.meta.resolve("./data"))),
            cwd: () => read("lib/data"),
            computed: async () => (await import(["./late", "ts"].join("."))).word,
            required: () => require("leven") && require("@own/one/word"),
            ofClone: async () => (await import(["p", "map"].join("-"))) && "lib",
            parallel: parallel(import.meta.url, () => read(import.meta.dirname + "/data")),
            worker: async () => (await once(new Worker(new URL("worker.ts", import.meta.url)), "message"))[0],
          };
          if (import.meta.main) throw new Error("not the program");
          export const expected = () => "lib";`,
      "lib/late.ts": `export const word: string = "lib";`,
      "lib/worker.ts": `import "goroutine-kit"; (await import("node:worker_threads")).parentPort.postMessage("lib");`,
      "lib/data": "lib",
      data: "entry",
      "node_modules/@own/one/package.json": `{ "version": "9.8.7" }`,
      "node_modules/@own/one/word.js": `module.exports = "lib";`,
    });
    expect(statusesOf(folder, "--quick")).toEqual(Array(9).fill("quick"));
    expect(
      JSON.parse(readFileSync(join(folder, "report/results.json"), "utf8")).versions,
    ).toMatchObject({
      "@own/one": "9.8.7",
      ...Object.fromEntries(
        ["p-limit", "p-map", "leven"].map((name) => [name, packageVersion(name)]),
      ),
    });
  });

  it.each(["module", "commonjs"])("may need a compiler, in a package of the type %s", (type) => {
    const folder = fileWith(
      `import { Kind, Options, Box, Shape } from "./lib";
      import { one } from "./lib/other.js";
      import data, { two } from "./data.json";
      import same from "./data.json" with { type: "json" };
      import text from "./text.txt";
      import { first, second } from "./old.cjs";
      import { parallel } from "goroutine-kit/parallel";
      const sum = (options?: Options & Shape) =>
        Kind.B + new Box(1).n + one + two + data.two + same.two + +text + first() + second() + require("./data.json").two;
      export const programs = { here: () => sum(), there: parallel(import.meta.url, () => sum()) };
      export const expected = () => 16;`,
      {
        "package.json": JSON.stringify({ type }),
        "lib/index.ts": `// é€😀\nexport { Kind, Options } from "./kinds"; import { Box, Shape } from "./kinds"; export { Box, Shape };`,
        "lib/kinds.ts": `export enum Kind { A, B } export interface Options {} export type Shape = {};
          export class Box { constructor(public n: number) {} }`,
        "lib/other.ts": "export const one = 1;",
        "data.json": `{ "two": 2 }`,
        "text.txt": "3",
        "old.cjs": "module.exports = { first: () => 1, second: () => +(__dirname.length > 0) };",
      },
    );
    expect(statusesOf(folder, "--quick")).toEqual(["quick", "quick"]);
  });

  it("may import by a template, and export its functions under the names of hooks", () => {
    const folder = fileWith(
      `const kind = "a";
      export const before = async () => (await import(\`./lib/v-\${kind}.ts\`)).Kind.B, after = () => 1;
      export const programs = { before, after };`,
      {
        "lib/v-a.ts": `import { one } from "./one"; export enum Kind { B = one }`,
        "lib/one.ts": "export const one = 1;",
      },
    );
    expect(statusesOf(folder, "--quick")).toEqual(["quick", "quick"]);
  });

  it("has each error reported with its file and line", () => {
    const folder = fileWith(
      `import { chan, go, main } from "goroutine-kit";
      import { parallel } from "goroutine-kit/parallel"; import { fail } from "./lib (1)/fail.ts";
      export const programs = {
        fine: (size) => size,
        helper: () => fail(),
        timed: () => () => null.x,
        library: async () => { const c = chan(); c.close(); await c.send(1); },
        goroutine: () => new Promise(() => go(() => { throw new Error("lost"); })),
        withMain: () => main(() => {}),
        onWorker: parallel(import.meta.url, () => null.y),
        text: () => { throw "no"; },
        nothing() {},
      };`,
      {
        "lib (1)/fail.ts": `enum A {\n  B,\n}\ninterface C {\n}\n\nexport const fail = () => { throw new RangeError("no " + A.B); };`,
      },
    );
    expect(statusesOf(folder, "--quick")).toEqual([
      "quick",
      `RangeError: no 0, at ${join("lib (1)", "fail.ts")}:7`,
      ...[6, 7, 8, 9, 10].map((line) => expect.stringMatching(`Error: .*, at mine.ts:${line}$`)),
      "threw 'no'",
      expect.stringContaining("must be a number or a string"),
    ]);
  });

  it("needs no expected answer if its functions agree", () => {
    const run = (programs: string) =>
      bench(fileWith(`export const programs = { ${programs} };`), "mine.ts", "--quick");
    expect(run("a: (n) => n, b: (n) => () => n")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("All 2"),
    });
    expect(run("a: (n) => n")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("nor another function checked"),
    });
    const { status, stderr } = run("a: (n) => n, b: (n) => n, c: (n) => `${n}`");
    expect([status, stderr.match(/FAILED/g)?.length]).toEqual([1, 3]);
    expect(stderr).toContain(`a: the answers for size 80 differ: 80, but "80" from c`);
  });

  it("gets a winner only once its set-up is out of the timing", () => {
    // Waits, unlike computations, take about as long on a busy machine.
    const folder = fileWith(
      `import { setTimeout as delay } from "node:timers/promises";
      export const parameters = { form: ["timed", "untimed"], size: 80 };
      const prepared = (setUpMs, eachMs) => async (size, { form }) => {
        await delay(setUpMs);
        const run = () => delay(eachMs * size, size);
        return form === "timed" ? run() : run;
      };
      export const programs = { indexed: prepared(500, 0.7), scanned: prepared(0, 3) };`,
    );
    const { stdout, stderr } = bench(
      folder,
      "mine.ts",
      "--only",
      "wall-time",
      "--rounds",
      "4",
      "--csv",
      "-",
    );
    expect(parseCsv(stdout), stderr).toMatchObject([
      { status: "set-up", verdict: "" },
      { status: "measured" },
      { status: "measured", verdict: "faster" },
      { status: "measured" },
    ]);
  });

  it("and all other relative paths start in the caller's folder", () => {
    const folder = fileWith(COUNTS);
    const files = ["--csv", "a.csv", "--markdown", "b/b.md", "--latex", "c.tex", "--out", "d"];
    expect(bench(folder, "mine.ts", "--quick", ...files).status).toBe(0);
    expect(readdirSync(folder).sort()).toEqual(["a.csv", "b", "c.tex", "d", "mine.ts"]);
    expect(bench(folder, "mine.ts", "--against", "d/results.json").stderr).toContain(
      "is a --quick run",
    );
    for (const args of [["site/reference-run.json"], ["--against", "site/reference-run.json"]])
      expect(bench(folder, ...args).stderr).toMatch(/cannot use .*ENOENT/);
  });

  it.for([
    [
      "export const other = 1;",
      [],
      2,
      /either a class Cluster.* or the object "programs".* exports other/,
    ],
    ["export const programs = {;", ["--x", "1"], 1, /mine.ts does not compile:\n {2}mine.ts:1/],
    [
      `${COUNTS} throw new Error("no data");`,
      [],
      1,
      /mine.ts cannot be loaded: Error: no data, at mine.ts:1/,
    ],
    [`${COUNTS} process.exit(0);`, [], 1, /mine.ts cannot be loaded: it ended its process/],
    [
      `import { main } from "goroutine-kit"; ${COUNTS} main(() => {});`,
      [],
      1,
      /`main` would end .* at mine.ts:1/,
    ],
    ...["setup", "beforeEach", "after_all", "tearDown"].map(
      (name) =>
        [
          `${COUNTS} export function ${name}() {}`,
          [],
          2,
          RegExp(`the export ${name} looks like a hook`),
        ] as const,
    ),
    ["export const programs = { a: 1 };", [], 2, /programs.a must be a function, but got 1/],
    ["export const programs = { a() {} }, expected = 1;", [], 2, /expected must be a function/],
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
