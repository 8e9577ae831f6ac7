/** The summary of a run, for results in which Go wins, ties and loses. */

import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { renderDecided, renderSummary } from "../../bench/cli/suites-display.ts";
import { START } from "../../bench/presets.ts";
import { languagesInWords } from "../../bench/report/headlines/sentences.ts";
import { stylesCaption, stylesTable } from "../../bench/report/headlines/small-raft.ts";
import { headlinesOf } from "../../bench/report/headlines.ts";
import { withMeans } from "../../bench/report/means.ts";
import { readPublished } from "../../bench/report/published-runs.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { withCurrentNames } from "../../src/tools/benchmark/saved-names.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { wrapText } from "../../src/tools/wrap.ts";
import { folderWith } from "../temporary-folder.ts";
import { resultsOf } from "../tools/benchmark/results.ts";

const read = (path: string) => readText(join(ROOT, path));
const reference = withCurrentNames<ResultSet>(JSON.parse(read("site/reference-run.json")));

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
      /8\.0x the speed.*16 clients.*not the style: channels run at 0\.70x the speed of a lock in Go, 0\.91x in TypeScript and 1\.00x in Python/,
    ],
    [six(3, 3, 1, 1), /0\.33x the speed.*from the runtime/],
    [six(1, 3, 1.3, 4), /4\.0x the speed.*The style makes most/],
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
        expect.stringContaining(
          `Published, not measured here: ${languagesInWords(withMeans(readPublished()))}`,
        ),
        `For your own figure, install Go 1.19 or later: ${advice}`,
        "With 16 clients, channels run at 0.50x the speed of a lock in TypeScript.",
      ]);
    },
  );

  it("mark an undecided ratio, and mention no language that did not run", async () => {
    const [noisy, steady] = [[8, 9, 10.4], [10]];
    const results = await resultsOf({
      "raft/commit-throughput": { "csp-event-loop": noisy, "threads-event-loop": steady },
      "small-raft/commit-throughput": { csp: noisy, threads: steady },
      "cores/computation": { "workers-2": noisy, workers: steady },
    });
    expect(results.headlines).toEqual(
      new Array(3).fill(expect.stringMatching(/1\.10x .* \(undecided\)\.$/)),
    );
    expect(stylesTable(results).flat()).toContain("1.10x, undecided");
    expect(stylesCaption(results)).not.toContain("Python");
  });

  it("fill at most twelve lines of a terminal, with their heading and the count of comparisons", () => {
    const single = JSON.parse(JSON.stringify(reference));
    // It has only the rows of `npm start`.
    for (const suite of single.suites)
      suite.rows = suite.rows.filter((row: { name: string }) => START[suite.name]?.[row.name]);
    const summary = renderSummary({ ...single, headlines: headlinesOf(single) });
    expect(summary[0]).toMatch(/^On this machine, the Raft with goroutines/);
    expect(summary[1]).toMatch(/Go .* Python/);
    expect(summary.at(-1)).toBe(renderDecided(single));
    expect(
      1 + summary.flatMap((text) => wrapText(text, 80).split("\n")).length,
    ).toBeLessThanOrEqual(12);
  });
});
