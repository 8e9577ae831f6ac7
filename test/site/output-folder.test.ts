// Generated files and the user's files in one folder.
// @module-tag slow

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import { OutputFolder } from "../../site/build/output-folder.ts";
import { publishSite } from "../../site/build/publish.ts";
import { openHistory, saveRun } from "../../src/tools/cli/run-history.ts";
import { folderWith } from "../temporary-folder.ts";

const read = (...path: string[]) => readFileSync(join(...path), "utf8");
const PATHS = ["paper.md", "charts/a.svg", "charts/b.svg"];
const PAPER = "# Title\n\ngoroutine-kit\n\n## How it was measured\n";

function write(folder: string, files: Record<string, string>): string[] {
  const warnings: string[] = [];
  new OutputFolder(folder).write(new Map(Object.entries(files)), PATHS, (text) =>
    warnings.push(text),
  );
  return warnings;
}

describe("a report folder", () => {
  it("replaces and removes only its own files", () => {
    const folder = folderWith({ "charts/mine.svg": "mine" });
    write(folder, { "paper.md": "one", "charts/a.svg": "a" });
    new OutputFolder(folder).check(PATHS);
    expect(write(folder, { "paper.md": "two", "charts/b.svg": "b" })).toEqual([]);
    expect(read(folder, "paper.md")).toBe("two");
    expect(readdirSync(join(folder, "charts"))).toEqual(["b.svg", "mine.svg"]);
  });

  it.each(["paper.md", "charts/a.svg", "paper.md/notes"])(
    "refuses to replace the user's %s",
    (path) => {
      expect(() => new OutputFolder(folderWith({ [path]: "mine" })).check(PATHS)).toThrow(
        "refusing to overwrite",
      );
    },
  );

  it("treats an edited file as the user's, even if the edit came during the run", () => {
    const folder = folderWith({});
    write(folder, { "paper.md": PAPER, "charts/a.svg": "a" });
    writeFileSync(join(folder, "paper.md"), `${PAPER}My conclusion`);
    writeFileSync(join(folder, "charts/a.svg"), "retouched");
    expect(() => new OutputFolder(folder).check(PATHS)).toThrow("paper.md, charts/a.svg in");
    expect(write(folder, { "paper.md": "new" })).toEqual([expect.stringContaining("not replaced")]);
    expect(read(folder, "paper.md")).toContain("My conclusion");
    expect(read(folder, "charts/a.svg")).toBe("retouched");
  });

  it("does not mistake converted line endings for an edit", () => {
    const folder = folderWith({});
    write(folder, { "paper.md": "one\n" });
    writeFileSync(join(folder, "paper.md"), "one\r\n");
    expect(write(folder, { "paper.md": "two" })).toEqual([]);
  });
});

describe("a site folder", () => {
  const site = { "index.html": "new", "assets/style.css": "new" };

  it.each(Object.keys(site))("stays untouched if the user has %s", (path) => {
    const folder = folderWith({ [path]: "mine" });
    expect(() => publishSite(folderWith(site), folder, () => {})).toThrow(path);
    expect([readdirSync(folder).length, read(folder, path)]).toEqual([1, "mine"]);
  });

  it("loses the tarball of an earlier build, but not the user's", () => {
    const folder = folderWith({ "mine.tgz": "mine" });
    for (const name of ["kit-1.tgz", "kit-2.tgz"])
      publishSite(folderWith({ [name]: name }), folder, () => {});
    expect(readdirSync(folder).filter((name) => name.endsWith(".tgz"))).toEqual([
      "kit-2.tgz",
      "mine.tgz",
    ]);
  });
});

describe("the history of runs", () => {
  const run = { ...readReferenceRun(), suites: [], startedAt: "2026-01-02T03:04:05.678Z" };

  it("keeps each run once, including one from before there was a history", () => {
    const folder = openHistory(
      folderWith({ "results.json": JSON.stringify({ ...run, lastedMs: 1 }) }),
    );
    expect(saveRun(folder, { ...run, lastedMs: 2 })).toBe(
      join(folder, "runs", "2026-01-02T03-04-05Z.json"),
    );
    saveRun(folder, { ...run, lastedMs: 3 });
    const kept = readdirSync(join(folder, "runs")).map(
      (name) => JSON.parse(read(folder, "runs", name)).lastedMs,
    );
    expect(kept).toEqual([2, 1, 3]);
    expect(JSON.parse(read(folder, "results.json")).lastedMs).toBe(3);
  });

  it.each(["mine", "null", '{"suites":[]}'])("leaves a results.json with %s alone", (text) => {
    const folder = folderWith({ "results.json": text });
    expect(() => openHistory(folder)).toThrow("was not written by goroutine-kit");
    saveRun(folder, run);
    expect(read(folder, "results.json")).toBe(text);
  });
});
