// The files of a report, built from examples that a student has edited.

import { spawnSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { PALETTE } from "../../bench/report/charts/palette.ts";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import { SUITES } from "../../bench/suites.ts";
import { gatherPageData } from "../../site/page-data.ts";
import { reportFiles } from "../../site/report.ts";
import { reportPaths } from "../../site/report-folder.ts";
import { readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { ROOT } from "../../src/tools/root.ts";
import { runSync } from "../run-program.ts";
import { createFolder } from "../temporary-folder.ts";

const root = createFolder({
  "examples/01-goroutine/goroutine.go": "package main\n\nfunc rewritten() {}\n",
  "examples/02-operation-done/operation-done.go": "package main\n\nfunc rewritten() {}\n",
  "examples/09-election/README.md": "my notes",
  "examples/10-raft/raft.ts": "class Unfinished {{",
  "examples/99-mine/mine.ts": "console.log(1);\n",
  "examples/chapters.json": "[{",
});
afterAll(() => rmSync(root, { recursive: true }));
for (const folder of [
  "01-goroutine",
  "02-operation-done",
  "09-election",
  "07-replicated-status",
  "10-raft",
  "08-request-votes",
])
  cpSync(join(ROOT, "examples", folder), join(root, "examples", folder), {
    recursive: true,
    force: false,
  });
rmSync(join(root, "examples/09-election/election.py"));

const BUSY = "The machine was busy.";
const warnings: string[] = [];
const files = await reportFiles(
  root,
  await gatherPageData(
    { ...readReferenceRun(), notices: [BUSY] },
    (text) => warnings.push(text),
    root,
  ),
);

it.each([
  /operation-done\.go no longer contains .* whole file/,
  /goroutine\.go has no .* shown whole/,
  /raft\.ts:1:\d+: invalid/,
  /09-election: README\.md needs a heading/,
  /09-election: has no election\.py/,
  /99-mine: has no /,
  /chapters\.json: is not a list/,
])("warns: %s", (warning) => {
  expect(warnings).toContainEqual(expect.stringMatching(warning));
});

it("shows an edited file whole", () => {
  expect(files.get("paper.md")).toContain("package main\n\nfunc rewritten() {}");
  expect(files.get("paper.md")).not.toMatch(/NaN|Infinity/);
  expect(files.get("examples/01-goroutine.html")).toContain("rewritten");
  expect(files.get("examples/10-raft.html")).toContain("Unfinished");
});

it("lists an unfinished example with the program that it has", () => {
  expect(readExamples(root, () => {}).at(-1)).toMatchObject({
    title: "mine",
    programs: [{ file: "mine.ts" }],
  });
});

it("has only files that are checked before the run", () => {
  expect(reportPaths(SUITES)).toEqual(expect.arrayContaining([...files.keys()]));
});

it("gives each chart of the reader's run its title, conditions and warnings", () => {
  const ofOthers = /\/(published|timeline|complexity)-/;
  for (const [path, svg] of [...files].filter(([each]) => each.endsWith(".svg"))) {
    const text = svg.toString().replace(/(<[^>]*>)+/g, " ");
    expect(svg, path).toContain('font-size="14"');
    for (const words of [`Warning: ${BUSY}`, "Machine: "])
      expect(text.includes(words), `${path}: ${words}`).toBe(!ofOthers.test(path));
  }
});

it("has no CSS variable in a chart", () => {
  const charts = [...files].filter(([path]) => path.endsWith(".svg"));
  expect(charts.length).toBeGreaterThan(20);
  for (const [path, svg] of charts) expect(svg, path).not.toContain("var(");
});

it.skipIf(spawnSync("rsvg-convert", ["--version"]).status !== 0)(
  "has bars that librsvg paints",
  () => {
    const input = files.get("charts/small-raft.svg");
    const { stdout } = runSync("rsvg-convert", ["--format", "svg"], { input });
    const hex = (percent: string) =>
      Math.round(2.55 * Number.parseFloat(percent))
        .toString(16)
        .padStart(2, "0");
    const strokes = [...stdout.matchAll(/stroke(?::|=")rgb\((.*?)\)/g)].map(
      ([, rgb = ""]) => `#${rgb.split(",").map(hex).join("")}`,
    );
    expect(strokes).toEqual(expect.arrayContaining([PALETTE.go.light, PALETTE.threads.light]));
  },
);
