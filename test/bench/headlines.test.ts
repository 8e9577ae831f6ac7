/** The summary of a run, for results in which Go wins, ties and loses, and the pages that publish the reference run. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { headlinesOf } from "../../bench/headlines.ts";
import { objectionsTo, withFigures } from "../../bench/report/figures.ts";
import { withHeadlines } from "../../bench/report/readme.ts";
import { idiomsTable } from "../../site/paper/small-raft.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { renderAnswered, renderSummary } from "../../src/measure/text/summary.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { wrapText } from "../../src/tools/wrap.ts";
import { resultsOf } from "../measure/results.ts";

const read = (path: string) => readText(join(ROOT, path));
const reference = JSON.parse(read("site/reference-run.json")) as ResultSet;
const against = (ours: readonly number[], go: number) => ({ "ours-generator": ours, "go-1": [go] });

describe("the headlines", () => {
  const six = (go: number, mutex: number, queue: number, python: number) => ({
    go: [go],
    "go-mutex": [mutex],
    csp: [11],
    threads: [10],
    "python-queue": [queue],
    python: [python],
  });

  it.each([
    [
      six(10, 7, 80, 80),
      /8 times as fast.*not the idiom.*70 % of a lock's speed in Go, 91 % in TypeScript and 100 % in Python/,
    ],
    [six(3, 3, 1, 1), /3 times as slow.*from the runtime/],
    [six(1, 3, 1.3, 4), /4 times as fast.*The idiom makes most/],
    [six(1, 3, 4, 4), /4 times as fast.*\. Channels reach/],
    [{ ...six(1, 1, 5, 5), go: [1, 5, 20] }, /not decide.*\. Channels reach/],
  ])("follow from the times %j", async (times, says) => {
    const { headlines } = await resultsOf({ "small-raft/commit-throughput": times });
    expect(headlines.join(" ")).toMatch(says);
  });

  it.each([
    [true, /^On one core/],
    [false, /^Without pinning/],
  ])("say where the programs ran if pinning is %s", async (canPin, says) => {
    const found = { "small-raft/commit-throughput": six(1, 1, 8, 8) };
    const { headlines, notices } = await resultsOf(found, { machine: { canPin } });
    expect(headlines[0]).toMatch(says);
    expect(notices).toEqual(canPin ? [] : [expect.stringContaining("not pinned")]);
  });

  it("say what a comparison of the languages lacks", async () => {
    const go = { kind: "not installed", what: "Go", debian: "golang" } as const;
    const { headlines } = await resultsOf({
      "small-raft/commit-throughput": { go, python: [8], csp: [2], threads: [1] },
    });
    expect(headlines).toEqual([
      expect.stringContaining("installed"),
      expect.not.stringContaining("runtime"),
    ]);
  });

  it("fill at most twelve lines of a terminal, with their heading and the count of answers", () => {
    const summary = renderSummary({ ...reference, headlines: headlinesOf(reference) });
    expect(summary[0]).toMatch(/Go .* Python/);
    expect(summary.at(-1)).toBe(renderAnswered(reference));
    expect(
      1 + summary.flatMap((text) => wrapText(text, 80).split("\n")).length,
    ).toBeLessThanOrEqual(12);
  });
});

describe("the README's figures", () => {
  it("are those of the reference run", () => {
    expect(read("README.md")).toBe(withHeadlines(read("README.md"), reference));
  });

  it("show a loss like a win, with units", async () => {
    const results = await resultsOf({
      "channels/ping-pong": { "ours-async": [10], "go-1": [20] },
      "channels/stream-128": { "ours-async": [40], "go-1": [10] },
    });
    expect(withHeadlines(read("README.md"), results)).toMatch(
      /\| 10 ns \| 20 ns \| Go \|\n.* \| 40 ns \| 10 ns \| Go \|/,
    );
  });

  it("lack no line of their table", () => {
    expect(read("README.md").match(/^\| .+ \| \d.* \| \d.* \| .+ \|$/gm)).toHaveLength(7);
  });
});

it("the paper in docs has the answer of the reference run, its charts, and not the tables of the other page", () => {
  const paper = read("docs/paper.md");
  expect(paper).toContain(`Measured on ${reference.startedAt.slice(0, 10)}`);
  for (const sentence of headlinesOf(reference).slice(0, 4)) expect(paper).toContain(sentence);
  for (const line of idiomsTable(reference)) expect(paper).toContain(`| ${line.join(" | ")} |`);
  const charts = [...paper.matchAll(/\]\(charts\/(.+?)\)/g)].map(([, name]) => name);
  expect(new Set(charts)).toEqual(new Set(readdirSync(join(ROOT, "docs/charts"))));
  expect(paper).not.toContain("| Benchmark |");
});

describe("the page of figures", () => {
  it("shows the reference run", () => {
    expect(read("docs/benchmarks.md")).toBe(withFigures(read("docs/benchmarks.md"), reference));
  });

  it("keeps its text and replaces its figures", async () => {
    const won = withFigures("# Text\n", await resultsOf({ "channels/a": against([1], 2) }));
    const lost = withFigures(
      won.replaceAll("\n", "\r\n"),
      await resultsOf({ "channels/a": against([6], 2) }),
    );
    expect(lost).toMatch(
      /^# Text\n\n## Reference run\n\n- Command: .*\n- Hardware: .*\n- Versions: Node/,
    );
    expect(lost).toContain("| ours-generator | 6 ns | 3 | 3 x as slow as go-1 (3 to 3) |");
    expect(lost).not.toMatch(/fast/i);
  });

  it("takes no run that is incomplete or has a failure", async () => {
    const sound = await resultsOf({ "channels/a": against([1], 2) });
    expect(objectionsTo(sound, ["channels/a"])).toEqual([]);
    expect(objectionsTo({ ...sound, ended: "early" }, ["raft/b"])).toEqual([
      "it ended early",
      "raft/b is missing",
    ]);
    const failed = await resultsOf({ "channels/a": { ours: { kind: "failed", reason: "wrong" } } });
    expect(objectionsTo(failed, [])).toEqual(["channels/a has a failure or fewer than 3 rounds"]);
  });
});
