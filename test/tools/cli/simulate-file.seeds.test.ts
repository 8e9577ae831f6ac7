// `simulate FILE`: loading a reader's program, and the command around the checker. test/tools/checker has the verdicts.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { Safety } from "../../../src/tools/checker/properties/safety.ts";
import { logTable } from "../../../src/tools/checker/report/log-table.ts";
import { search } from "../../../src/tools/checker/search.ts";
import { Program } from "../../../src/tools/checker/typescript/program.ts";
import { runnerOf } from "../../../src/tools/checker/typescript/runner.ts";
import { pictureSaver } from "../../../src/tools/cli/simulate/picture-file.ts";
import { simulate } from "../../../src/tools/cli/simulate.ts";
import { readText } from "../../../src/tools/root.ts";
import { supervise } from "../../../src/tools/supervisor/subprocess.ts";
import { type Edits, edited } from "../../examples/raft/edits.ts";
import { runCaptured } from "../../run-captured.ts";
import { folderWith } from "../../temporary-folder.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = join(ROOT, "examples/10-raft/raft.threads.ts");
const CAMPAIGN = "this.#disk.term++;";

function copy(edits: Edits): string {
  return join(folderWith({ "my raft.ts": edited(readText(EXAMPLE), edits) }), "my raft.ts");
}

function run(args: readonly string[], interrupted = new AbortController().signal) {
  return runCaptured((output) => simulate(args, { ...output, isTerminal: false, interrupted }));
}

describe("the command", () => {
  it("passes a correct copy, and puts its debug output into the transcript", async () => {
    const file = copy({ [CAMPAIGN]: `${CAMPAIGN} console.log("campaign", this.#id);` });
    const { status, out } = await run([file, "--seed", "1", "--transcript"]);
    expect(out).toMatch(
      /^ +0 ms {2}node 0 starts\n.*\ncampaign (\d)\n +\d+ ms {2}node \1 is in term 1.*\nPASS /s,
    );
    expect(status).toBe(0);
  });

  it("explains a failure and draws it", async () => {
    const file = copy({ "= disk;": '= disk; disk.votedFor = null; console.log("debug");' });
    const { status, out, err } = await run([file, "--seeds", "20", "--out", `${file}.svg`]);
    expect({ status, err }).toEqual({ status: 1, err: "" });
    expect(out).toMatch(/^FAIL .*: Double vote \(Raft paper, §5.2\)\n/);
    expect(out).toMatch(
      /node +role +term +applied.*node (\d) votes for .*node \1 restarts.*node \1 votes for/s,
    );
    expect(out).toMatch(/^Replay: .*simulate .*['"].*my raft.ts['"] --seed \d+$/m);
    expect(readFileSync(`${file}.svg`, "utf8")).toMatch(/^<svg .*>node \d restarts<.*<\/svg>/s);
  });

  it("prints a command that replays the same failure", async () => {
    const file = copy({ "this.#votes.add(from)": "this.#votes.add(this.#votes.size)" });
    const { failure } = JSON.parse(
      (await run([file, "--stage", "elections", "--seeds", "40", "--json"])).out,
    );
    expect(failure.seed).toBeGreaterThan(1);
    const flags = (failure.replay as string).split(" ").slice(-4);
    expect(JSON.parse((await run([file, ...flags, "--json"])).out).failure).toEqual(failure);
  });

  it("credits a Raft that has only elections, and says what to write next", async () => {
    const file = copy({
      "this.#append(NO_OP);": "this.#onTimeout();",
      "this.#append(command);": "",
    });
    const whole = await run([file, "--seeds", "3"]);
    expect(whole.out).toContain(
      "Stages: elections passed, replication failed, restarts not checked.\nNext: finish replication.",
    );
    const first = await run([file, "--seeds", "14", "--stage", "elections", "--json"]);
    expect(JSON.parse(first.out).stages).toEqual({
      elections: "passed",
      replication: "not checked",
      restarts: "not checked",
    });
    expect([whole.status, first.status]).toEqual([1, 0]);
  });

  it("gives the program no arguments", async () => {
    const file = copy({ "HEARTBEAT_MS = 50": "HEARTBEAT_MS = Number(process.argv[2] ?? 50)" });
    expect((await run([file, "--seed", "1"])).out).toMatch(/^PASS/);
  });

  it("does not take an exit with status 0 for a pass", async () => {
    const { status, out } = await run([copy({ [CAMPAIGN]: "process.exit(0);" }), "--json"]);
    expect(status).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ passed: 0, failure: { property: "Exception" } });
  });

  it("gives no verdict when it is interrupted", async () => {
    const { status, out } = await run([EXAMPLE], AbortSignal.abort());
    expect([status, out]).toEqual([130, expect.stringMatching(/^Interrupted after/)]);
  });

  it.each([
    [["missing.ts"], /missing.ts does not exist/],
    [[ROOT], /must be a file that ends in/],
    [[EXAMPLE, EXAMPLE], /expected one FILE/],
    [[EXAMPLE, "--style", "channels"], /--style applies .* not to a FILE/],
    [[EXAMPLE, "--out", "picture.png"], /must be an .svg file or a folder/],
    [["--out", "a.svg"], /--out needs a FILE/],
    [
      [EXAMPLE, "--stage", "votes"],
      /--stage: unknown name "votes"; choose from elections, replication, restarts/,
    ],
    [["--stage", "elections"], /--stage needs a FILE/],
    [["--init", "raft.rs"], /must be a file that ends in .*, but got "raft.rs"/],
    [
      ["--init", "a.go", "--style", "mutex"],
      /--style: unknown name "mutex"; choose from channels, locks/,
    ],
    [[EXAMPLE, "--style", "locks"], /--style applies .* not to a FILE/],
    [["--init", "a.ts", "--seed", "1", "b.ts"], /leave out --seed, b.ts/],
  ])("rejects invalid command line %#", async (args, message) => {
    expect(await run(args)).toEqual({ status: 2, out: "", err: expect.stringMatching(message) });
  });

  it("overwrites only a picture that the user has named", () => {
    const folder = folderWith({ "a.svg": "mine", "b.svg": "old", notes: "mine" });
    pictureSaver(folder)("a", "new");
    pictureSaver(join(folder, "b.svg"))("a", "new");
    expect(() => pictureSaver(join(folder, "notes"))).toThrow(/must be an .svg file/);
    const files = readdirSync(folder).map((name) => [name, readText(join(folder, name))]);
    expect(Object.fromEntries(files)).toEqual({
      "a.svg": "mine",
      "a-2.svg": "new",
      "b.svg": "new",
      notes: "mine",
    });
  });

  it("kills a process that makes no progress", async ({ signal }) => {
    const exit = await supervise(["-e", "setInterval(() => {}, 1000)"], { signal, timeoutMs: 0 });
    expect(exit.isStuck).toBe(true);
  });
});

describe("a broken program", () => {
  const line = readText(EXAMPLE).split(CAMPAIGN)[0]?.split("\n").length;

  it.each([
    ["let = = 1;", "Invalid program"],
    ["let a; let a;", "Invalid program"],
    ["null.x;", "Exception"],
    ["while (true) {}", "Endless loop"],
  ])("gets the line of `%s`", async (code, property) => {
    const { shortest } = await search(runnerOf(new Program(copy({ [CAMPAIGN]: code }))), {
      from: 1,
      seeds: 1,
    });
    expect(shortest?.violation?.property).toBe(property);
    expect(shortest?.violation?.message).toContain(`my raft.ts:${line}  ${code}`);
  });

  it.each([
    ["export class Cluster", "class Cluster", /does not export Cluster/],
    ["async update(", "async put(", /Cluster.update must be a function/],
    ["{ from: this.#id,", "{ sender: this.#id,", /A message must have/],
    ["#cluster.network(", "#cluster.deliver(", /through Cluster.network/],
    ['"goroutine-kit/threading"', '"./missing.ts"', /imports ".\/missing.ts"/],
  ])("is told that it needs `%s`", async (text, replacement, message) => {
    const { shortest } = await search(runnerOf(new Program(copy({ [text]: replacement }))), {
      from: 1,
      seeds: 1,
    });
    expect(shortest?.violation?.message).toMatch(message);
  });
});

it("does not pass a program whose leaders it cannot recognise", async () => {
  const program = new Program(EXAMPLE, readText(EXAMPLE).replaceAll("AppendEntries", "Append"));
  const { shortest } = await search(runnerOf(program), { from: 1, seeds: 1 });
  expect(shortest?.violation?.message).toMatch(/without any message of the kind "AppendEntries"/);
});

it("shows the RequestVote with which an outdated node won", async () => {
  const file = copy({ "= this.#termAt(lastIndex);": "= this.#disk.term - 1;" });
  const { out } = await run([file]);
  expect(out).toMatch(/Leader Completeness.*gets RequestVote\(.*lastTerm=.*becomes the leader/s);
});

describe("the compiler", () => {
  it("resolves the import of a folder to its index", async () => {
    const folder = folderWith({
      "lib/index.ts": "export const size: number = 3;",
      "main.ts": 'export { size } from "./lib";',
    });
    expect((await new Program(join(folder, "main.ts")).load())["size"]).toBe(3);
  });

  it.each([
    ["{ using a = r(1), b: Disposable = r(2); using c = null; log.push(0); }", [0, 2, 1]],
    ["{ using a = r(1)\n let x = 2, y = 3\n { using b = r(y) } log.push(x) }", [3, 2, 1]],
    ["try { using a = r(1); throw 2; } catch (e) { log.push(e); }", [1, 2]],
    ["for (let i = 0; i < 2; i++) { using a = r(i); continue; }", [0, 1]],
    [
      "{ await using a = { async [Symbol.asyncDispose]() { await 0; log.push(1); } }; } log.push(2);",
      [1, 2],
    ],
    [
      "{ using a = r(`}`); log.push('using b = {', /while (;)/.source); }",
      ["using b = {", "while (;)", "}"],
    ],
    ["const o = { while(x) { log.push(x); } }; do o.while(1); while (false);", [1]],
    ["log.push(import.meta.url.endsWith('/main.ts'));", [true]],
  ])("keeps the meaning of %s", async (code, expected) => {
    const folder = folderWith({
      "log.ts":
        "export const log: unknown[] = []; export const r = (x) => ({ [Symbol.dispose]: () => log.push(x) });",
      "main.ts": `#!/usr/bin/env node\nimport { log, r } from "./log.js"; export const result = log; ${code}`,
    });
    expect((await new Program(join(folder, "main.ts")).load())["result"]).toEqual(expected);
  });
});

it("lets a deposed leader overwrite a committed entry on a node that is still in its term", () => {
  const safety = new Safety(5);
  const store = (id: number, term: number, ...terms: number[]) =>
    safety.check({
      kind: "disk",
      id,
      term,
      kept: 1,
      added: terms.map((term) => ({ term, command: "" })),
    });
  safety.check({
    kind: "send",
    message: { from: 0, to: 1, term: 1, body: { kind: "RequestVote" } },
  });
  store(3, 2, 1);
  for (const id of [0, 1, 2]) store(id, 3, 1, 3);
  safety.check({ kind: "apply", id: 0, index: 1, command: "" });
  expect(() => store(3, 2, 2)).not.toThrow();
  expect(() => store(2, 3, 2)).toThrow(/deleted entry 1/);
});

it("prints long logs compactly, with the entry in question marked", () => {
  const nodes = [300, 20].map((length, id) => {
    const log = Array.from({ length }, () => ({ term: 1, command: "" }));
    return { id, role: "down", term: 1, applied: 0, log };
  });
  expect(logTable(nodes, 21)).toEqual([
    "  node  role  term  applied  | index  1-20  [21]  22-300",
    "  0     down  1     0        |        t1    [t1]  t1",
    "  1     down  1     0        |        t1    [-]   -",
  ]);
});
