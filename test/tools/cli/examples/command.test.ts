// The command `examples`.

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readExamples } from "../../../../src/tools/cli/examples/catalogue.ts";
import { PLAIN } from "../../../../src/tools/cli/examples/columns.ts";
import { examples } from "../../../../src/tools/cli/examples.ts";
import { ROOT } from "../../../../src/tools/root.ts";
import { runCaptured } from "../../../run-captured.ts";
import { folderWith } from "../../../temporary-folder.ts";

function run(...args: string[]) {
  return runCaptured((output) => examples(args, { ...output, width: 80, paint: PLAIN }));
}

/** Runs the command in its own process, with `path` as its PATH. */
function runProgram(path: string, ...args: string[]) {
  const loader = new URL("../../../../node_modules/tsx/dist/esm/index.mjs", import.meta.url);
  const program = join(ROOT, "src/tools/cli/examples.ts");
  return spawnSync(process.execPath, ["--import", loader.href, program, ...args], {
    cwd: ROOT,
    encoding: "utf8",
    env: { ...process.env, PATH: path, COLUMNS: "80" },
  });
}

const outputOf02 = "a = 4, b = 2\n";

describe("examples", () => {
  it("lists all examples with number, name, description and section of the paper", async () => {
    const { status, out, err } = await run();
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out.split("\n").filter((line) => /^\d\d {2}/.test(line))).toEqual(
      readExamples().map(({ number, name }) => `${number}  ${name}`),
    );
    expect(out).toContain(
      [
        "02  operation-done",
        "    The goroutine signals on a channel that it is done, and main waits for the",
        "    signal: only one outcome is left.",
        "    Paper: Parallel processing, Goroutines",
        "03  server-thread",
      ].join("\n"),
    );
  });

  it("lists the examples that match a word, or shows the only one", async () => {
    const several = await run("Philosophers");
    expect(several.out.match(/^\d\d {2}\S+/gm)).toEqual([
      "18  dining-philosophers-deadlock",
      "19  dining-philosophers-ordered",
      "20  dining-philosophers-waiter",
    ]);
    expect((await run("sieve", "--source")).out).toMatch(/^21 Prime sieve\n/);
    expect((await run("setLimit", "--source")).out).toMatch(/^11 Bounded concurrency\n/);
  });

  it("lists the examples as JSON with --json", async () => {
    const { status, out } = await run("--json");
    expect(status).toBe(0);
    expect(JSON.parse(out)).toHaveLength(readExamples().length);
    expect((JSON.parse(out) as unknown[])[1]).toMatchObject({
      number: "02",
      name: "operation-done",
      title: "Operation done",
      paper: "Parallel processing, Goroutines",
    });
  });

  it("prints the sources of an example, each with its output", async () => {
    const { status, out, err } = await run("2", "--lang", "threads,ts");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^02 Operation done\n/);
    expect(out.match(/^─ \S+/gm)).toEqual([
      "─ operation-done.ts",
      "─ prints",
      "─ operation-done.threads.ts",
      "─ prints",
    ]);
    expect(out).toContain("await operationDone.recv();");
    expect(out.split("\n").filter((line) => line === outputOf02.trim())).toHaveLength(2);
  });

  it("prints only the sources with --source", async () => {
    const { status, out } = await run("operation-done", "--source");
    expect(status).toBe(0);
    expect(out.match(/^─ .*?(?= ─)/gm)).toEqual([
      "─ operation-done.ts",
      "─ operation-done.go",
      "─ operation-done.threads.ts",
      "─ operation-done.py",
    ]);
    expect(out).not.toContain("prints");
  });

  it("prints only the outputs with --output", async () => {
    const { status, out } = await run("02", "--output", "--lang=ts");
    expect(status).toBe(0);
    expect(out).toContain("─ operation-done.ts prints ─");
    expect(out).toContain(outputOf02);
    expect(out).not.toContain("import");
  });

  it("prints an example as JSON with --json", async () => {
    const { status, out } = await run("02", "--json", "--lang", "ts");
    expect(status).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      number: "02",
      programs: [
        {
          language: "ts",
          file: "operation-done.ts",
          source: expect.stringContaining("operationDone") as string,
          recorded: outputOf02,
          output: outputOf02,
        },
      ],
    });
    const alone = await run("02", "--json", "--lang", "ts", "--source");
    expect(
      Object.keys((JSON.parse(alone.out) as { programs: object[] }).programs[0] ?? {}),
    ).toEqual(["language", "file", "source"]);
  });

  it("prints the notes of the README below the programs", async () => {
    const { out } = await run("18", "--source", "--lang", "py");
    expect(out.trimEnd().split("\n\n").at(-1)).toMatch(/^The outputs differ on purpose\. /);
  });

  it.each([
    [["nonsense"], 'unknown example "nonsense"; choose one of 01-goroutine, 02-operation-done, '],
    [["99"], 'unknown example "99"; choose one of 01-goroutine, '],
    [["02", "03"], "only one example at a time; also given: 03"],
    [["02", "--lang", "ts,rust"], 'unknown language "rust"; choose from ts, go, threads, py'],
    [["02", "--lang", ""], 'unknown language ""; choose from ts, go, threads, py'],
    [["02", "--source", "--output"], "--source and --output cannot be combined"],
    [["--source"], "--source needs an example"],
    [["--lang", "ts"], "--lang needs an example"],
    [["--nonsense"], "--nonsense"],
  ])("refuses the arguments %j and prints its usage", async (args, words) => {
    const { status, out, err } = await run(...args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(`examples: `);
    expect(err).toContain(words);
    expect(err).toContain("usage: goroutine-kit examples");
  });

  it("prints its usage with --help", async () => {
    const { status, out, err } = await run("--help");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^usage: goroutine-kit examples/);
  });
});

describe("examples, in its own process", () => {
  it("shows the recorded output of languages that are not installed", () => {
    const { status, stdout, stderr } = runProgram("", "02", "--output");
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(stdout.match(/^─ .*?(?= ─)/gm)).toEqual([
      "─ operation-done.ts prints",
      "─ operation-done.go Go is not installed; recorded output:",
      "─ operation-done.threads.ts prints",
      "─ operation-done.py Python is not installed; recorded output:",
    ]);
    expect(stdout.split("\n").filter((line) => line === outputOf02.trim())).toHaveLength(4);
  });

  it("takes a placeholder that fails for a language that is not installed", () => {
    const path = folderWith({});
    for (const name of ["python3", "go"]) {
      writeFileSync(join(path, name), "#!/bin/sh\necho Install me >&2\nexit 9\n", { mode: 0o755 });
    }
    const { status, stdout } = runProgram(path, "02", "--lang", "go,py", "--json");
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      programs: [{ notInstalled: "Go" }, { notInstalled: "Python" }],
    });
  });

  it("prints no colours unless it writes to a terminal", () => {
    const { status, stdout } = runProgram(process.env["PATH"] ?? "", "02", "--source");
    expect(status).toBe(0);
    expect(stdout).not.toContain("\u001b");
  });

  it("exits with status 2 if there is no such example", () => {
    const { status, stdout, stderr } = runProgram(process.env["PATH"] ?? "", "nonsense");
    expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    expect(stderr).toMatch(/^examples: unknown example "nonsense"; choose one of /);
  });
});
