/** The summary of a run, for results in which Go wins, ties and loses, and the pages that publish the reference run. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { headlinesOf } from "../../bench/headlines.ts";
import { objectionsTo } from "../../bench/report/pool.ts";
import { idiomsInWords, languagesInWords, twinsInBrief } from "../../site/paper/answer.ts";
import { PROSE } from "../../site/paper/phrasing.ts";
import { idiomsCaption, idiomsTable } from "../../site/paper/small-raft.ts";
import { renderAnswered, renderSummary } from "../../src/measure/report/summary.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { wrapText } from "../../src/tools/wrap.ts";
import { resultsOf } from "../measure/results.ts";
import { folderWith } from "../temporary-folder.ts";

const read = (path: string) => readText(join(ROOT, path));
const reference = JSON.parse(read("site/reference-run.json")) as ResultSet;
const against = (ours: readonly number[], go: number) => ({ "ours-generator": ours, "go-1": [go] });

afterEach(() => void vi.unstubAllEnvs());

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
      /8\.0x the speed.*not the idiom: with 16 clients, channels run at 0\.70x the speed of a lock in Go, 0\.91x in TypeScript and 1\.00x in Python/,
    ],
    [six(3, 3, 1, 1), /0\.33x the speed.*from the runtime/],
    [six(1, 3, 1.3, 4), /4\.0x the speed.*The idiom makes most/],
    [six(1, 3, 4, 4), /4\.0x the speed.*\. With 16/],
    [{ ...six(1, 1, 5, 5), go: [1, 5, 20] }, /not decide.*\. With 16/],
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

  it.each([
    ["linux", "apt", "sudo apt install golang-go, or https://go.dev/dl/"],
    ["linux", "dnf", "sudo dnf install golang, or https://go.dev/dl/"],
    ["linux", "other", "https://go.dev/dl/"],
    ["darwin", "brew", "brew install go, or https://go.dev/dl/"],
    ["darwin", "apt", "https://go.dev/dl/"],
    ["win32", "other", "winget install GoLang.Go, or https://go.dev/dl/"],
  ])(
    "give the published answer without Go, on %s with %s, and: %s",
    async (platform, program, advice) => {
      vi.stubEnv("PATH", folderWith({ [program]: "" }));
      const go = { kind: "not installed", what: "Go 1.19 or later", debian: "golang" } as const;
      const { headlines } = await resultsOf(
        { "small-raft/commit-throughput": { go, python: [8], csp: [2], threads: [1] } },
        { machine: { platform } },
      );
      expect(headlines).toEqual([
        expect.stringContaining(`Published, not measured here: ${reference.headlines[1]}`),
        `For your own figure, install Go 1.19 or later: ${advice}`,
        "With 16 clients, channels run at 0.50x the speed of a lock in TypeScript.",
      ]);
    },
  );

  it("state no undecided ratio, and mention no language that did not run", async () => {
    const [noisy, steady] = [[8, 9, 10.4], [10]];
    const results = await resultsOf({
      "raft/commit-throughput": { "csp-event-loop": noisy, "threads-event-loop": steady },
      "small-raft/commit-throughput": { csp: noisy, threads: steady },
      "cores/computation": { "workers-2": noisy, workers: steady },
    });
    expect(results.headlines).toEqual(new Array(3).fill(expect.stringContaining("is undecided")));
    expect([...results.headlines, ...idiomsTable(results).flat()].join()).not.toMatch(/\dx|%/);
    expect(idiomsCaption(results)).not.toContain("Python");
  });

  it("fill at most twelve lines of a terminal, with their heading and the count of answers", () => {
    // A terminal shows one run, so its sentences have no ranges.
    const single = JSON.parse(
      JSON.stringify(reference, (key, value) => (/runs$/i.test(key) ? undefined : value)),
    );
    const summary = renderSummary({ ...single, headlines: headlinesOf(single) });
    expect(summary[0]).toMatch(/^On this machine, the goroutine Raft/);
    expect(summary[1]).toMatch(/Go .* Python/);
    expect(summary.at(-1)).toBe(renderAnswered(single));
    expect(
      1 + summary.flatMap((text) => wrapText(text, 80).split("\n")).length,
    ).toBeLessThanOrEqual(12);
  });
});

describe("the README's figures", () => {
  it("are those of the reference run", () => {
    expect(read("README.md")).toBe(withHeadlines(read("README.md"), reference));
  });

  it("show a loss like a win, and no winner where there is none", async () => {
    const results = await resultsOf({
      "channels/ping-pong": { "ours-async": [10], "ts-chan-unsafe": [20] },
      "channels/select-2": { "ours-async": [40], "ts-chan-unsafe": [10] },
      "everyday/limit": { ours: [9, 10, 12], "p-limit": [10] },
    });
    expect(withHeadlines(read("README.md"), results)).toMatch(
      /\| \*\*10\sns\*\* \| 20\sns \|\n.* \| 40\sns \| \*\*10\sns\*\* \|.* \| 10\sns \| 10\sns \|/s,
    );
  });

  it("lack no line of their table", () => {
    expect(read("README.md").match(/^\| .+ \| \**\d.* \| \**\d.* \|$/gm)).toHaveLength(13);
  });
});

describe("the paper in docs", () => {
  const paper = read("docs/paper.md");
  const chartsIn = (page: string) =>
    [...page.matchAll(/\]\(charts\/(.+?)\)/g)].map(([, name]) => name);

  it("has the answer of the reference, which has at least three runs", () => {
    expect(reference.runs).toBeGreaterThanOrEqual(3);
    expect(paper).toContain(`Measured on ${reference.startedAt.slice(0, 10)}`);
    for (const inWords of [languagesInWords, idiomsInWords])
      expect(paper).toContain(inWords(reference, PROSE));
    expect(paper).toContain(twinsInBrief(reference, "At full size", PROSE));
    for (const line of idiomsTable(reference)) expect(paper).toContain(`| ${line.join(" | ")} |`);
    expect(paper).not.toMatch(/undefined|NaN|Power off/);
  });

  it("leaves the charts of the library to the page of figures", () => {
    const [own, others] = [chartsIn(paper), chartsIn(read("docs/benchmarks.md"))];
    expect(own.filter((name) => /^(channels|parallel|weight)-/.test(name ?? ""))).toEqual([]);
    expect(new Set([...own, ...others])).toEqual(new Set(readdirSync(join(ROOT, "docs/charts"))));
  });

  it("has charts whose text keeps its size on a phone", () => {
    for (const name of readdirSync(join(ROOT, "docs/charts")))
      expect(read(`docs/charts/${name}`), name).toMatch(/^<svg[^>]* viewBox="0 0 340 /);
  });
});

describe("the page of figures", () => {
  it("shows the reference run", () => {
    expect(read("docs/benchmarks.md")).toBe(withFigures(read("docs/benchmarks.md"), reference));
  });

  it("lacks no line of its summary", () => {
    const [, summary = ""] = read("docs/benchmarks.md").split(/^## /m);
    expect(summary.match(/^\| .+ \| .*\d.*, .*\d.* \| .+ \|$/gm)).toHaveLength(10);
  });

  it("shows the full Rafts side by side, with ours first as in the summary", () => {
    const page = withFigures(read("docs/benchmarks.md"), reference);
    const summary = /Against etcd, 256 clients \| goroutines (\S+), etcd's raft (\S+) \| (.+) \|/;
    const [, ours, theirs, ratio] = summary.exec(page) ?? [];
    const table = page
      .split("\n\n")
      .find((block) => block.startsWith("| Benchmark | goroutines | etcd's raft | Ratio |"));
    expect(table).toContain(`| commits, 256 clients | ${ours} | ${theirs} | ${ratio} |`);
  });

  it("keeps the figure of a Raft that has nothing to be compared with", async () => {
    const results = await resultsOf({ "raft/a": { "csp-event-loop": [7] } });
    expect(withFigures("# Text\n", results)).toMatch(/\| 7\sns \|/);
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
    expect(lost).toContain("| ours-generator 6 ns, go-1 2 ns | 0.33");
    expect(lost).not.toContain("1 ns");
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
