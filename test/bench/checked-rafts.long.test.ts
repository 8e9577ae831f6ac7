// The benchmark measures every Raft that the checker passes, and shows a compile error as one.

import { basename, extname, join } from "node:path";
import { expect, it } from "vitest";
import { bench } from "../../bench/bench.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { type Edits, edited, VARIATIONS } from "../examples/raft/edits.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";
import { copyOf, siteOf, useToolchain, verdictOf } from "../tools/checker/programs.ts";
import { CORRECT } from "../tools/checker/variants.ts";
import { parseCsv } from "./synthetic-run.ts";

const PROGRAMS = [
  ...CORRECT,
  ...VARIATIONS.map(
    ([design, edits], row) => [row % 2 ? "raft.threads.ts" : "raft.ts", design, edits] as const,
  ),
];

const sourceOf = (file: string, edits: Edits = {}): string =>
  edited(readText(join(ROOT, "examples/10-raft", file)), edits);

function measure(words: readonly string[], signal: AbortSignal) {
  const args = [...words, "--quick", "--csv", "-", "--out", folderWith({})];
  return runCaptured((output) =>
    bench(args, { ...output, isTerminal: false, width: 120, interrupted: signal }),
  );
}

/** With 16 clients, its commands wait for longer than its clients do, and their retries swamp it. */
const OVERLOADED = "10 ms for every event";
/** The programs of a run wait for their elections side by side, but start on one core. */
const FILES_PER_RUN = 7;

const RUNS = [".ts", ".go", ".py"].flatMap((extension) => {
  const all = PROGRAMS.filter(
    ([file, design]) => extname(file) === extension && design !== OVERLOADED,
  );
  return Array.from({ length: Math.ceil(all.length / FILES_PER_RUN) }, (_, run) => ({
    extension,
    clients: 16,
    programs: all.slice(run * FILES_PER_RUN, (run + 1) * FILES_PER_RUN),
  }));
});

it.for([
  ...RUNS,
  {
    extension: ".ts",
    clients: 4,
    programs: PROGRAMS.filter(([, design]) => design === OVERLOADED),
  },
])(
  "measures correct Rafts in $extension with $clients clients, part %#",
  { timeout: 200_000 },
  async ({ extension, clients, programs }, context) => {
    await useToolchain(context, extension);
    const files = Object.fromEntries(
      programs.map(([file, design, edits], row) => [
        design.replace(/\W+/g, "-") + (row === 0 ? extension.toUpperCase() : extension),
        sourceOf(file, edits),
      ]),
    );
    const [folder, names] = [folderWith(files), Object.keys(files)];
    const paths = names.map((name) => join(folder, name));
    const { status, out, err } = await measure([...paths, `--clients=${clients}`], context.signal);
    expect(status, err).toBe(0);
    const figures = parseCsv(out).filter(
      ({ metric, value }) => metric === "throughput" && Number(value) > 0,
    );
    expect(figures.slice(0, names.length).map(({ program }) => program)).toEqual(names);
  },
);

it.for([
  ["raft.ts", "this.#votes.clear();", "this.#votes.clear(;"],
  ["raft.go", "n.commitIndex++", "n.comitIndex++"],
  ["raft.py", "class Disk:", "class Disk"],
] as const)("shows the line that keeps %s from compiling", async ([file, text, typo], context) => {
  await useToolchain(context, file);
  const path = copyOf(file, { [text]: typo });
  const { status, err } = await measure([path], context.signal);
  expect(status).toBe(1);
  expect(err).toContain(`does not compile:\n  ${siteOf(path, typo).trimEnd()}:`);
  expect(err).toContain(`${siteOf(path, typo)}${typo}`);
  expect(err).toContain(`${basename(path)} gets no figure until it compiles.`);
  expect(err).not.toContain("npm run simulate");
});

it("names a member that a Go program lacks as the checker does", async (context) => {
  await useToolchain(context, "raft.go");
  const source = sourceOf("raft.go").replaceAll("newCluster", "makeCluster");
  const path = join(folderWith({ "mine.go": source }), "mine.go");
  const problem =
    "lacks something that the checker and the benchmark need:\n  undefined: newCluster";
  expect((await measure([path], context.signal)).err).toContain(problem);
  expect((await verdictOf(context, path)).failure?.message).toBe(`It ${problem}`);
});

it("lets a Python program import modules that are named like the drivers'", async (context) => {
  await useToolchain(context, "raft.py");
  const names = ["clients", "load", "measure", "program", "raft"];
  const folder = folderWith({
    ...Object.fromEntries(names.map((name) => [`${name}.py`, "IS_MINE = True"])),
    "mine.py": sourceOf("raft.py") + names.map((name) => `from ${name} import IS_MINE\n`).join(""),
  });
  const path = join(folder, "mine.py");
  expect(await measure([path], context.signal)).toMatchObject({ status: 0 });
  expect((await verdictOf(context, path, { seeds: 1 })).failure).toBeNull();
});
