// The command `examples`.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { cellsOf } from "../../../../src/tools/cells.ts";
import { readExamples } from "../../../../src/tools/cli/examples/catalogue.ts";
import { PLAIN } from "../../../../src/tools/cli/examples/columns.ts";
import { ProgramTimeoutError, Runner } from "../../../../src/tools/cli/examples/runner.ts";
import { stepsOf } from "../../../../src/tools/cli/examples/steps.ts";
import { examples } from "../../../../src/tools/cli/examples.ts";
import { ROOT } from "../../../../src/tools/root.ts";
import { runCaptured } from "../../../run-captured.ts";
import { runSync } from "../../../run-program.ts";
import { folderWith } from "../../../temporary-folder.ts";

function runIn(width: number, ...args: string[]) {
  const screen = { width, paint: PLAIN, isTerminal: true };
  return runCaptured((output) => examples(args, { ...output, ...screen }));
}

const run = (...args: string[]) => runIn(80, ...args);

/** The labels of the rules, each once, with those of one row joined by "|". */
function labelsIn(out: string): string[] {
  const rows = out.match(/^─ .*/gm) ?? [];
  return [...new Set(rows.map((row) => row.match(/(?<=─ )[^─]+(?= ─)/g)?.join("|") ?? ""))];
}

/** Runs the command in its own process, with `path` as its PATH. */
function runProgram(path: string, ...args: string[]) {
  const loader = new URL("../../../../node_modules/tsx/dist/esm/index.mjs", import.meta.url);
  const program = join(ROOT, "src/tools/cli/examples.ts");
  return runSync(process.execPath, ["--import", loader.href, program, ...args], {
    cwd: ROOT,
    env: { ...process.env, PATH: path, COLUMNS: "80" },
  });
}

const outputOf02 = "a = 4, b = 2\n";

describe("examples", () => {
  it.each([40, 80, 160])("numbers and describes all examples in %i columns", async (width) => {
    const { status, out, err } = await runIn(width);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    const text = out.replace(/\s+/g, " ");
    const rows = readExamples().map(({ name }, i) => `${i + 1} ${name}`);
    expect(text.match(/\d+ [a-z-]+(?= [A-Z])/g)).toEqual(rows);
    expect(text).toContain("4 wait-group Main waits until several goroutines are done. 5 lock");
    expect(text).toMatch(/npm run examples -- 1 $/);
    expect(out).not.toContain("`");
    expect(out.split("\n").filter((line) => cellsOf(line) > width)).toEqual([]);
  });

  it("leads from each example to the next, by the numbers of the list", async () => {
    const titles: string[] = [];
    for (let next: string | undefined = "1"; next !== undefined;) {
      const { out } = await runIn(200, next, "--source", "--lang", "ts");
      titles.push(out.slice(0, out.indexOf("\n")));
      next = /\nNext: .*\n +npm run examples -- (\d+)\n$/.exec(out)?.[1];
      if (next === undefined) expect(out).toMatch(/last example.*\n +npm run examples\n$/);
    }
    expect(titles).toEqual(readExamples().map(({ title }, i) => `${i + 1}. ${title}`));
  });

  it("puts the output first in a pipe, which is read from the top", async () => {
    const { out } = await runCaptured((output) =>
      examples(["2", "--lang=ts"], { ...output, width: 80, paint: PLAIN, isTerminal: false }),
    );
    expect(out.split("\n").slice(0, 12)).toContain(outputOf02.trim());
    expect(out.match(/== Output/g)).toHaveLength(1);
  });

  it("breaks no line of code that would fit 80 columns", async () => {
    for (const { folder, programs } of readExamples()) {
      const { out } = await run(folder, "--source");
      const lines = programs
        .flatMap(({ source }) => source.replace(/"""[^]*?"""/g, "").split("\n"))
        .map((line) => line.replaceAll("\t", "    "))
        .filter((line) => line.length <= 80 && !/^ *(\/\/|#) /.test(line));
      expect(lines.filter((line) => !out.includes(line))).toEqual([]);
    }
  });

  it("lists a chapter's examples with description and section of the paper", async () => {
    const { out } = await run("basics");
    expect(out).not.toContain("`");
    expect(out).toContain(
      [
        " 2  operation-done",
        "    Main waits for the multiplication, by receiving from a channel or by joining",
        "    the thread, so only one outcome is left.",
        '    Paper: Kiederle, "Goroutines", second listing',
        " 3  server-thread",
      ].join("\n"),
    );
  });

  it.each([70, 80, 120])(
    "shows only the differences of a long example in %i columns, and says how to see the rest",
    async (width) => {
      const spy = vi
        .spyOn(Runner.prototype, "run")
        .mockImplementation(async (_, { recorded }) => ({ kind: "ended", text: recorded }));
      onTestFinished(() => spy.mockRestore());
      const { out } = await runIn(width, "raft", "--lang", "ts,threads");
      for (const part of ["await select({", "thread.join()", "--source"])
        expect(out).toContain(part);
      expect(out).not.toContain("#onAppendEntries");
      expect(out.includes("│")).toBe(width >= 120);
      expect(out.includes("widen the terminal to 119 columns")).toBe(width < 120);
      expect(out, "step by step").toMatch(/thread\.join\(\).*await select\(/s);
      for (const args of [["--source"], ["--lang", "ts"]])
        expect((await runIn(width, "raft", ...args)).out).toContain("#onAppendEntries");
    },
  );

  it("mentions the Go build only if it is slow", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
    const open = Runner.open.bind(Runner);
    const errAfter = async (buildMs: number): Promise<string> => {
      vi.spyOn(Runner, "open").mockImplementation((root, start, all, _languages, onBuild) => {
        onBuild?.();
        vi.advanceTimersByTime(buildMs);
        return open(root, start, all, []);
      });
      return (await run("2", "--output", "--lang", "go")).err;
    };
    expect(await errAfter(1_000)).toBe("");
    expect(await errAfter(10_000)).toContain("the first build can take a minute");
  });

  it("lists the examples that match a word, or shows the only one", async () => {
    const several = await run("Philosophers");
    expect(several.out.match(/^\d+ .*/gm)).toEqual([
      "25  dining-philosophers-deadlock",
      "26  dining-philosophers-ordered",
      "27  dining-philosophers-waiter",
    ]);
    expect((await run("sieve", "--source")).out).toMatch(/^28\. Prime sieve\n/);
    expect((await run("setLimit", "--source")).out).toMatch(/^14\. Bounded concurrency\n/);
  });

  it("lists the examples as JSON with --json", async () => {
    const { status, out } = await run("--json");
    expect(status).toBe(0);
    expect(JSON.parse(out)).toHaveLength(readExamples().length);
    expect((JSON.parse(out) as unknown[])[1]).toMatchObject({
      number: 2,
      folder: "02-operation-done",
      name: "operation-done",
      title: "Operation done",
      paper: 'Kiederle, "Goroutines", second listing',
    });
  });

  it("prints the sources of an example, and their common output once", async () => {
    const { status, out, err } = await runIn(120, "2", "--lang", "threads,ts");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^2\. Operation done\n/);
    expect(labelsIn(out)).toEqual([
      "operation-done.ts|operation-done.threads.ts",
      "both programs print",
    ]);
    expect(out.match(/^a = 4, b = 2$/gm)).toHaveLength(1);
  });

  it.each([
    [120, [], ["ts|threads.ts", "go|py"]],
    [200, [], ["ts|threads.ts", "go|py"]],
    [120, ["--lang=ts,go"], ["ts|go"]],
    [120, ["--lang=python,go"], ["go|py"]],
    [120, ["--lang=py,go,threads,ts"], ["ts|threads.ts", "go|py"]],
    [240, ["--lang=py,go,threads,ts"], ["ts|threads.ts", "go|py"]],
    [241, ["--lang=py,go,threads,ts"], ["ts|go|threads.ts|py"]],
    [118, [], ["ts", "threads.ts", "go", "py"]],
    [78, [], ["ts", "threads.ts", "go", "py"]],
  ])("in %i columns with %j, has the rows %j", async (width, args, rows) => {
    const { out } = await runIn(width, "raft", "--source", ...args);
    expect(labelsIn(out).map((row) => row.replace(/(?<=^|\|)raft\./g, ""))).toEqual(rows);
    expect(out.includes("--lang")).toBe(args.length === 0);
  });

  it("puts the receive beside the join in 80 columns", async () => {
    const sideBySide = async (list: string) => (await run("2", "--source", "--lang", list)).out;
    expect(await sideBySide("ts,threads")).toMatch(/operationDone\.recv\(\).*│.*thread\.join\(\)/);
    expect((await run("2", "--source")).out).toMatch(
      /operationDone\.recv\(\).*│.*thread\.join\(\)/,
    );
    expect(await sideBySide("go,py")).toMatch(/<-operationDone.*│.*thread\.join\(\)/);
  });

  it.each([
    ["goroutine", "Go", ["go|ts", "py|threads.ts"]],
    ["server-thread", "Python", ["py|threads.ts", "go|ts"]],
  ])("opens %s with the paper's listing in %s, beside its port", async (name, language, rows) => {
    const { out } = await runIn(120, name, "--source");
    expect(labelsIn(out).map((row) => row.replaceAll(`${name}.`, ""))).toEqual(rows);
    expect(out.match(/^== .*/m)?.[0]).toContain(`== ${language}, Kiederle's listing | TypeScript`);
  });

  it("puts the select loop beside the lock's loop, below their note", async () => {
    const { out } = await runIn(120, "raft", "--source");
    expect(out).toMatch(
      /^One select waits .*\n─.*\n {2}async run\(\) \{ +│ {3}async #receive\(\)/m,
    );
  });

  it.each([40, 80, 120])("shows all code and every note within %i columns", async (width) => {
    const squeezed = (text: string) => text.replace(/\s|\/\/|#/g, "");
    for (const example of readExamples().filter((_, i) => i % 10 === 0)) {
      const { out } = await runIn(width, example.folder, "--source");
      const lines = out.split("\n");
      expect(lines.filter((line) => cellsOf(line) > width)).toEqual([]);
      const columns = [0, -1].map((i) =>
        squeezed(lines.map((line) => line.split("│").at(i)).join("")),
      );
      for (const { text, code } of stepsOf(ROOT, example))
        for (const part of [text, ...Object.values(code)])
          expect(columns.join("\n")).toContain(squeezed(part));
    }
  });

  it("prints a single program in one piece", async () => {
    const { out } = await runIn(120, "2", "--source", "--lang", "py");
    expect(out).toContain(readExamples()[1]?.programs[3]?.source);
  });

  it("prints each program in one piece if there is no room for two columns", async () => {
    const { out } = await runIn(78, "2", "--source");
    expect(out.match(/^─ /gm)).toHaveLength(4);
    expect(out).toContain("widen the terminal to 119 columns");
  });

  it("keeps different outputs apart", async () => {
    const spy = vi
      .spyOn(Runner.prototype, "run")
      .mockImplementation(async (_, { language }) => ({ kind: "ended", text: language.style }));
    onTestFinished(() => spy.mockRestore());
    const { out } = await runIn(120, "2", "--output", "--lang", "ts,threads,py");
    expect(labelsIn(out)).toEqual(["operation-done.ts prints|threads and py print"]);
    expect(out).toMatch(/^goroutines +│ threads$/m);
  });

  it.skipIf(process.platform === "win32")("names the timeout of a Go build", async () => {
    const path = folderWith({});
    const go = '#!/bin/sh\n[ "$1" = version ] && echo go version && exit\nexec sleep 100\n';
    writeFileSync(join(path, "go"), go, { mode: 0o755 });
    vi.stubEnv("PATH", `${path}:${process.env["PATH"]}`);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
    const onBuild = () => setImmediate(() => vi.runOnlyPendingTimers());
    await expect(Runner.open(ROOT, () => [], [], ["go"], onBuild)).rejects.toThrow(
      "go build timed out after 5 minutes",
    );
  });

  it("gives the path of each file that a note links to", async () => {
    const { out } = await runIn(1000, "raft", "--source", "--lang", "go");
    expect(out).toContain("Go with a mutex (examples/10-raft/variants/raft_mutex.go)");
  });

  it("shows the output of the others if one program does not end", async () => {
    const late = new ProgramTimeoutError("operation-done.ts", 60_000, "");
    const spy = vi.spyOn(Runner.prototype, "run").mockRejectedValueOnce(late);
    onTestFinished(() => spy.mockRestore());
    const { status, out, err } = await run("2", "--json", "--lang", "ts,threads");
    expect(status).toBe(1);
    expect(JSON.parse(out).programs).toMatchObject([
      { failure: late.message },
      { output: outputOf02 },
    ]);
    expect(err).toBe(
      "examples: operation-done.ts: did not end within 60000 ms; it printed nothing\n",
    );
  });

  it("prints only the title and the outputs with --output", async () => {
    const { status, out } = await run("2", "--output", "--lang=ts");
    expect(status).toBe(0);
    expect(out.replace(/─+/g, "─")).toBe(
      `2. Operation done\n\n== Output\n\n─ operation-done.ts prints ─\n${outputOf02}`,
    );
  });

  it("names the files once above their columns, and leaves the output on a terminal's screen", async () => {
    const { out } = await runIn(120, "2", "--lang=ts,threads");
    expect(out.split("== Exercise")[0]?.match(/operation-done\.ts/g)).toHaveLength(1);
    expect(out).toMatch(
      /Our paper discusses .*\na = 4, b = 2\n\n== Exercise\n(.*\n){1,14}Next: .{1,120}$/s,
    );
  });

  it("prints an example as JSON with --json", async () => {
    const { status, out } = await run("2", "--json", "--lang", "ts");
    expect(status).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      number: 2,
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
    const alone = await run("2", "--json", "--lang", "ts", "--source");
    expect(
      Object.keys((JSON.parse(alone.out) as { programs: object[] }).programs[0] ?? {}),
    ).toEqual(["language", "file", "source"]);
  });

  it("prints the first note of the README above the programs, and the others below", async () => {
    const { out } = await run("25-dining-philosophers-deadlock", "--source", "--lang", "py");
    expect(out.split("\n\n")[1]).toMatch(/^Both styles deadlock /);
    expect(out.split("\n\n== Exercise")[0]?.split("\n\n").at(-1)).toMatch(
      /^The outputs differ on purpose\. /,
    );
  });

  it.each([
    [["nonsense"], 'unknown example "nonsense"; leave it out to list all examples'],
    [["99"], 'unknown example "99"; the numbers go from 1 to 31'],
    [["40"], 'unknown example "40"; the numbers go'],
    [["2", "3"], "only one example at a time; also given: 3"],
    [["2", "--lang", "ts,rust"], '--lang: unknown name "rust"; choose from ts, go, threads, py'],
    [["2", "--lang", ""], '--lang: unknown name ""; choose from ts, go, threads, py'],
    [["2", "--source", "--output"], "--source and --output cannot be combined"],
    [["--source"], "--source needs an example"],
    [["--lang", "ts"], "--lang needs an example"],
    [["--nonsense"], "--nonsense"],
  ])("refuses the arguments %j briefly", async (args, words) => {
    const { status, out, err } = await run(...args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(`examples: `);
    expect(err).toContain(words);
    expect(err).toMatch(err.includes("unknown") ? /^.*\n$/ : "usage: goroutine-kit examples");
  });

  it("prints its usage with --help", async () => {
    const { status, out, err } = await run("--help");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^usage: goroutine-kit examples/);
  });
});

describe("examples, in its own process", () => {
  it("shows the recorded output of languages that are not installed", () => {
    const { status, stdout, stderr } = runProgram("", "2", "--output");
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(stdout.match(/^─ .*?(?= ─)/gm)).toEqual(["─ ts and threads print"]);
    expect(stdout).toContain("(Go is not installed; its recorded output is the same.)");
    expect(stdout).toContain("(Python is not installed; its recorded output is the same.)");
    expect(stdout.split("\n").filter((line) => line === outputOf02.trim())).toHaveLength(1);
    expect(runProgram("", "2", "--output", "--lang", "go").stdout).toContain(
      `(Go is not installed, so this is the recorded output.)\n${outputOf02}`,
    );
  });

  it("takes a placeholder that fails for a language that is not installed", () => {
    const path = folderWith({});
    for (const name of ["python3", "go"]) {
      writeFileSync(join(path, name), "#!/bin/sh\necho Install me >&2\nexit 9\n", { mode: 0o755 });
    }
    const { status, stdout } = runProgram(path, "2", "--lang", "go,py", "--json");
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      programs: [{ notInstalled: "Go" }, { notInstalled: "Python" }],
    });
  });

  it("says that an older Go will not do, and shows the recorded output", () => {
    const path = folderWith({});
    const go = '#!/bin/sh\n[ "$1" = version ] && echo go version go1.24.9 linux/amd64\n';
    writeFileSync(join(path, "go"), go, { mode: 0o755 });
    const { status, stdout } = runProgram(path, "2", "--lang", "go", "--output");
    expect(status).toBe(0);
    expect(stdout).toContain(
      `(Go 1.25 or later is not installed, so this is the recorded output.)\n${outputOf02}`,
    );
  });

  it("shows the output of the others if Go does not compile", () => {
    const path = folderWith({});
    const go = '#!/bin/sh\n[ "$1" = version ] && echo go version && exit\necho oops >&2\nexit 1\n';
    writeFileSync(join(path, "go"), go, { mode: 0o755 });
    const { status, stdout, stderr } = runProgram(path, "2", "--lang", "ts,go", "--output");
    expect(status).toBe(1);
    expect(stdout).toMatch(/operation-done\.ts prints ─+\na = 4, b = 2\n/);
    expect(stdout).toContain("(operation-done.go failed; its recorded output is the same.)");
    expect(stderr).toMatch(/^examples: go build .*:\noops\n$/m);
  });

  it("prints no colours unless it writes to a terminal", () => {
    const { status, stdout } = runProgram(process.env["PATH"] ?? "", "2", "--source");
    expect(status).toBe(0);
    expect(stdout).not.toContain("\u001b");
  });

  it("exits with status 2 if there is no such example", () => {
    const { status, stdout, stderr } = runProgram(process.env["PATH"] ?? "", "nonsense");
    expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    expect(stderr).toMatch(/^examples: unknown example "nonsense"; leave it out /);
  });
});
