// Known samples give known CSV, Markdown and LaTeX files.

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { hashOf, interleaved } from "../../bench/cli/baseline.ts";
import { savedReport, sessionOf } from "../../bench/cli/options.ts";
import { ofCommits } from "../../src/tools/benchmark/raft/outcomes.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { git, sources } from "../../src/tools/benchmark/results.ts";
import { workOf } from "../../src/tools/benchmark/work.ts";
import { runSync } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";
import { costing, GOROUTINES, LINE, parseCsv, raft, syntheticRun } from "./synthetic-run.ts";

afterEach(() => void vi.unstubAllEnvs());

describe("the CSV file", () => {
  it("has each figure in its unit, and each interval from low to high", async () => {
    const { findings } = await syntheticRun(
      await raft({ only: "throughput" }),
      ({ unit }, { name }, round) =>
        ofCommits(
          { ...LINE, commitsASecond: name === GOROUTINES ? 4_000 * 2.25 ** (round % 2) : 1_000 },
          unit,
          "wall",
        ),
    );
    const [own, ...others] = parseCsv(toCsv([findings])).filter(
      ({ program }) => program === "goroutines",
    );
    // Four rounds of 6,000 times or divided by 1.5 give the factor 1.5 ** (3.182 / sqrt 3).
    expect(
      ["value", "ci_low", "ci_high", "ratio", "ratio_low", "ratio_high"].map((column) =>
        Number(own?.[column]).toPrecision(3),
      ),
    ).toEqual([6_000, 2_850, 12_600, 6, 2.85, 12.6].map((each) => each.toPrecision(3)));
    expect(Number(own?.["ratio_low"])).toBe(findings.rows[0]?.comparisons[0]?.ratio?.low);
    expect(others.map(({ metric, value, unit }) => [metric, value, unit])).toEqual([
      ["latency-p99", "2.5", "ms"],
      ["messages-per-commit", "4", ""],
      ["bytes-per-commit", "120", "B"],
    ]);
  });

  it("of a sweep saved by 0.6.0 starts with the columns and figures that 0.6.0 exported", () => {
    const fixture = join(import.meta.dirname, "fixtures", "sweep-0.6.0");
    const [old, now] = [
      parseCsv(readFileSync(`${fixture}.csv`, "utf8").replaceAll("\r", "")),
      parseCsv(toCsv(savedReport(`${fixture}.json`, {}))),
    ];
    expect(Object.keys(now[0] ?? {}).slice(0, 20)).toEqual(Object.keys(old[0] ?? {}));
    // A failover has lost its ratio and its verdict, as has the median under loss, which is a hundredth of the mean.
    const hasNoRatio = ({ metric, loss }: Record<string, string>): boolean =>
      metric === "failover" || (metric === "latency" && loss !== "0");
    const rounded = (record: Record<string, string>): string =>
      Object.values(record)
        .slice(0, hasNoRatio(record) ? 14 : 20)
        .map((field) => Number(Number(field).toPrecision(6)) || field)
        .join();
    expect(now.map(rounded)).toEqual(expect.arrayContaining(old.map(rounded)));
    expect(now.filter((record) => hasNoRatio(record) && record["verdict"])).toEqual([]);
  });

  it.skipIf(hashOf("c2d89dd2") === undefined)(
    "of a run saved by 0.7.0 has all its records, with their command and commit",
    () => {
      const folder = folderWith({
        "run.json": git("show", "c2d89dd2:site/reference-run.json") ?? "",
      });
      const records = parseCsv(toCsv(savedReport(join(folder, "run.json"), {})));
      expect(records).toHaveLength(941);
      expect(records[0]).toMatchObject({
        metric: "commit-throughput",
        clock: "cpu",
        command: expect.stringContaining("--reference"),
        commit: expect.stringMatching(/^f3f37ee/),
      });
    },
  );

  it("of the reference run has every comparison, including Go with Python", () => {
    const report = savedReport("site/reference-run.json", {});
    const verdicts = parseCsv(toCsv(report)).filter(({ verdict }) => verdict);
    expect(verdicts).toHaveLength(
      report.flatMap(({ rows }) => rows.flatMap(({ comparisons }) => comparisons)).length,
    );
    expect(verdicts).toContainEqual(
      expect.objectContaining({ program: "Go with channels", baseline: "Python with a lock" }),
    );
  });
});

it("a size ratio is above 1 for the larger program", async () => {
  const { findings, screen } = await syntheticRun(
    await raft({ only: "idle-memory" }),
    costing({ [GOROUTINES]: [1.5] }),
  );
  expect(screen).toContain("1.50x (1.50 to 1.50)  threads win");
  expect(parseCsv(toCsv([findings]))[0]).toMatchObject({ verdict: "larger", clock: "" });
});

describe("the origin of a result", () => {
  it("is in every export", async () => {
    const command = "npm run bench -- --delay 1,50ms";
    const session = {
      ...(await raft({ delay: "1,50ms", nodes: "3,5", only: "failover" })),
      command,
    };
    const { findings } = await syntheticRun(session, (row, ...rest) => ({
      ...costing()(row, ...rest),
      derived: [workOf("election timeout", row.parameters?.["delayMs"] === 1 ? 150 : 500, "ms")],
    }));
    const report = [
      new Findings(
        { ...findings.results, commit: "abc123", dirty: true, changedFiles: ["src/a.ts"] },
        findings.suite,
        findings.presentation,
      ),
    ];
    for (const fact of [
      command,
      "abc123, with uncommitted changes in src/a.ts",
      "Rounds: 4.",
      "Election timeout: 150 ms at 1 ms delay, 500 ms at 50 ms delay.",
    ])
      for (const text of [toMarkdown(report), toLatex(report)]) expect(text).toContain(fact);
    expect(parseCsv(toCsv(report)).at(-1)).toMatchObject({
      command,
      commit: "abc123",
      dirty: "true",
      rounds: "4",
      election_timeout_ms: "500",
    });
  });

  it.skipIf(sources().commit === null)("names edited and new sources, but not an export", () => {
    const folder = folderWith({ "src/a.ts": "" });
    vi.stubEnv("GIT_DIR", join(folder, ".git"));
    vi.stubEnv("GIT_WORK_TREE", folder);
    for (const line of [
      "init -q",
      "add .",
      "-c user.name=Test -c user.email=test@example.com -c commit.gpgsign=false commit -qm Start",
    ])
      execFileSync("git", line.split(" "), { cwd: folder, stdio: "ignore" });
    writeFileSync(join(folder, "table.tex"), "");
    expect(sources().dirty).toBe(false);
    for (const file of ["src/a.ts", "src/b.ts"]) writeFileSync(join(folder, file), "edited");
    expect(sources()).toMatchObject({ dirty: true, changedFiles: ["src/a.ts", "src/b.ts"] });
  });
});

it.skipIf(spawnSync("pdflatex", ["--version"]).error !== undefined).each([10, 12])(
  "LaTeX tables fit the page of a %d pt article",
  async (points) => {
    const sessions = [
      await raft(),
      await raft({
        nodes: "3,101",
        clients: "1,10000",
        bytes: "16,1234",
        delay: "0,100ms",
        loss: "0,12.5%",
      }),
      interleaved(
        await sessionOf("small-raft", { nodes: "3,5", clients: "1,16" }),
        "abc",
        "W_M^W~M#W%M&",
      ),
    ];
    const report = [...savedReport("site/reference-run.json", {})];
    for (const session of sessions)
      report.push((await syntheticRun(session, costing({ [GOROUTINES]: [0.7] }))).findings);
    const cwd = folderWith({
      "paper.tex": `\\documentclass[${points}pt]{article}\\begin{document}\n${toLatex(report)}\\end{document}`,
    });
    const { status, stdout } = runSync("pdflatex", ["-interaction=nonstopmode", "paper.tex"], {
      cwd,
    });
    expect([status, stdout.match(/^(Overfull|!).*/gm)]).toEqual([0, null]);
  },
);
