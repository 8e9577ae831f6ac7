/** The summary of a run, for results in which Go wins, ties and loses, and the pages that publish the reference run. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { headlinesOf } from "../../bench/headlines.ts";
import { objectionsTo, withFigures } from "../../bench/report/figures.ts";
import { withHeadlines } from "../../bench/report/readme.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { renderAnswered, renderSummary } from "../../src/measure/text/summary.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { wrapText } from "../../src/tools/wrap.ts";
import { resultsOf } from "../measure/results.ts";

const read = (path: string) => readText(join(ROOT, path));
const reference = JSON.parse(read("site/reference-run.json")) as ResultSet;
const against = (ours: readonly number[], go: number) => ({ "ours-generator": ours, "go-1": [go] });

describe("the headlines", () => {
  it.each([
    [
      { go: [1], python: [8], csp: [11], threads: [10] },
      /8 times as fast.*10 % slower.*the runtime makes/,
    ],
    [
      { go: [3], python: [1], csp: [10], threads: [10] },
      /3 times as slow.*are as fast as.*the runtime makes/,
    ],
    [
      { go: [1], python: [4], csp: [1], threads: [3] },
      /4 times as fast.*3 times as fast.*the idiom makes/,
    ],
    [
      { go: [1, 5, 20], python: [5], csp: [1, 2, 4], threads: [2] },
      /not decide.*between \S+ and \S+ times as fast as threads\.$/,
    ],
  ])("follow from the times %j", async (times, says) => {
    const { headlines } = await resultsOf({ "small-raft/commit-throughput": times });
    expect(headlines.join(" ")).toMatch(says);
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
    const summary = renderSummary({ ...reference, headlines: headlinesOf(reference.suites) });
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

  it("have a column for each verdict, and compare with the best library of each row", async () => {
    const results = await resultsOf({
      "channels/a": { "lib-1": [90], "lib-2": [5], "ours-async": [10] },
      "channels/b": { "lib-1": [30], "lib-2": [50], "ours-async": [10] },
      "channels/c": { "lib-1": [10], "ours-async": [10] },
      "channels/d": { "lib-1": [10], "ours-async": [5, 10, 20] },
    });
    expect(withHeadlines(read("README.md"), results)).toContain(
      "library | b (lib-1, 3 x) | c (lib-1) | d (lib-1) | a (lib-2, 2 x) |",
    );
  });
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
