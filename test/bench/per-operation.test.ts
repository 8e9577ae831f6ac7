// Every table, export and chart says that a time is per operation, and shows its interval and the verdict.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { chartsOf } from "../../bench/report/document/document.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { channelsSuite } from "../../bench/suites/channels/suite.ts";
import { judge } from "../../src/tools/benchmark/judge.ts";
import { renderRow } from "../../src/tools/benchmark/report/blocks.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { resultInWords } from "../../src/tools/benchmark/report/result.ts";
import { renderTable } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import type { Row } from "../../src/tools/benchmark/row.ts";
import { workOf } from "../../src/tools/benchmark/work.ts";
import { resultsOf } from "../tools/benchmark/results.ts";
import { parseCsv } from "./synthetic-run.ts";

const results = await resultsOf({ "a/a": { a: [1] } });
const pair = { one: "buffered", other: "unbuffered" };

/** The rounds of the first program. Those of the second are 1,200 ns. */
const WINS = [580, 600, 620];
const UNDECIDED = [600, 900, 1_350];

function rowOf(buffered: readonly number[], own: Partial<Row> = {}): RowResult {
  const programs = Object.entries({ buffered, unbuffered: [1_200, 1_200, 1_200] }).map(
    ([name, samples]): Row["programs"][number] => ({
      name,
      title: name,
      side: "ours",
      outcome: { kind: "measured", samples, work: [workOf("operations", 13_760)] },
    }),
  );
  const plan = {
    name: "time",
    title: "sending",
    operation: "one operation",
    clock: "processor",
  } as const;
  return judge({ ...plan, unit: "ns", better: "lower", programs, ...own }, [pair]);
}

function findingsOf(rows: readonly RowResult[], presentation: Presentation = {}): Findings {
  return new Findings(results, { name: "buffers", title: "buffers", rows }, presentation);
}

/** Returns the wide and the narrow drawing of each chart, each with the words that it shows. */
function drawingsOf(findings: Findings) {
  return chartsOf(runDocument([findings])).flatMap(({ name, svg, narrowSvg = "" }) =>
    [svg, narrowSvg].map((own) => ({ name, svg: own, text: own.replace(/(<[^>]*>)+/g, " ") })),
  );
}

describe("a time per operation", () => {
  const row = rowOf(UNDECIDED);

  it.each([
    ["the terminal", renderRow(row, 80)],
    ["Markdown", toMarkdown([findingsOf([row])])],
    ["LaTeX", toLatex([findingsOf([row])]).replace(/^%.*/gm, "")],
  ])("is named as such in %s, with its interval and the verdict", (_, text) => {
    expect(text).toMatch(/CPU time per operation.*900 ns \(329 to 2,460\).*undecided/s);
  });

  it("has its interval below it where a table would be too wide", () => {
    const sideBySide = {
      sides: ["buffered", "unbuffered"],
      matches: [{ label: "", pair }],
    } as const;
    const [table] = tablesOf(findingsOf([row], { sideBySide }));
    const text = table ? renderTable(table, 70) : "";
    expect(text).toMatch(/per operation.*900 ns +1\.2 µs .*undecided\n +329–2,460 +1\.2–1\.2/s);
    expect(Math.max(...text.split("\n").map(({ length }) => length))).toBeLessThanOrEqual(70);
  });

  it("keeps its unit in the CSV file, which adds its size", () => {
    const [record] = parseCsv(toCsv([findingsOf([row])]));
    expect(record).toMatchObject({ unit: "ns", per: "operation", work_size: "13760" });
  });

  it("has a whisker on its bar", () => {
    const bars = drawingsOf(findingsOf([row])).filter(({ name }) => name === "time");
    expect(bars).toHaveLength(2);
    for (const { svg, text } of bars) {
      expect(text).toMatch(/900 ns \(?329( to |–)2,460.*per operation/);
      expect(svg).toMatch(/stroke-width="1.5" stroke="var\(--ink\)"><line /);
    }
  });

  it("is not claimed of a latency or a total", () => {
    const findings = findingsOf([rowOf(UNDECIDED, { unit: "ms" })]);
    const texts = [toMarkdown([findings]), ...drawingsOf(findings).map(({ text }) => text)];
    expect(texts.join()).not.toContain("per operation");
    expect(parseCsv(toCsv([findings]))[0]).not.toHaveProperty("per");
  });
});

describe("every chart, wide and narrow,", () => {
  const sweepOf = (...settings: readonly (readonly number[])[]): Findings =>
    findingsOf(
      settings.map((samples, i) =>
        rowOf(samples, {
          name: `time@${i}`,
          metric: "time",
          parameters: { size: 1_000 * (i + 1) },
        }),
      ),
      { parameters: channelsSuite.parameters ?? [] },
    );
  /** Pale bars, the dashed interval of a ratio, or a dashed ring on a curve. */
  const UNDECIDED_MARK = /stroke-opacity="0.35"|stroke-dasharray="(3 3|2 2)"/;

  it.each([
    ["one setting", (samples: readonly number[]) => findingsOf([rowOf(samples)])],
    ["a sweep", (samples: readonly number[]) => sweepOf(samples, samples)],
  ])("states its verdict, and draws an undecided one unlike a win, in %s", (_, runOf) => {
    const [won, undecided] = [drawingsOf(runOf(WINS)), drawingsOf(runOf(UNDECIDED))];
    expect([won.length, undecided.length]).toEqual([4, 4]);
    for (const { svg, text } of won) {
      expect(text).toMatch(/(unbuffered:|2\.0x \(?[\d.]+( to |–)[\d.]+\)?,?) faster/);
      expect(text).not.toContain("undecided");
      expect(svg).not.toMatch(UNDECIDED_MARK);
    }
    for (const { svg, text } of undecided) {
      expect(text).toMatch(/per operation/);
      expect(text).toMatch(/(unbuffered:|1\.33x \(?0\.49( to |–)3\.7\)?,?) undecided/);
      expect(svg).toMatch(UNDECIDED_MARK);
    }
  });

  it("names a program that it leaves out, with the reason", () => {
    const outcome = { kind: "cannot", reason: "it starts child processes" } as const;
    const without = (row: RowResult): RowResult => ({
      ...row,
      programs: [...row.programs, { name: "far", title: "far", side: "ours", outcome }],
    });
    const { rows, presentation } = sweepOf(WINS, WINS, WINS);
    for (const [some, sentence] of [
      [[without(rowOf(WINS))], "No figure for far: it starts child processes."],
      [rows.map(without), "No figure for far: it starts child processes."],
      [rows.with(0, without(rows[0]!)), "No figure for far in 1 of 3 settings: it starts"],
    ] as const) {
      const drawings = drawingsOf(findingsOf(some, presentation)).slice(0, 2);
      const said = expect.stringContaining(sentence);
      expect(drawings.map(({ text }) => text)).toEqual([said, said]);
    }
  });

  it("counts the verdicts of a curve", () => {
    expect(drawingsOf(sweepOf(WINS, UNDECIDED, WINS))[0]?.text).toContain(
      "buffered against unbuffered: faster in 2 of 3 settings, undecided in 1.",
    );
  });
});

it("opens the page with a sentence for each clock, if the metrics are named after them", () => {
  const findings = findingsOf(
    [rowOf(UNDECIDED), rowOf(WINS, { name: "wall-time", clock: "wall" })],
    {
      metrics: { "wall-time": { title: "Wall time", isFirst: true }, time: { title: "CPU time" } },
    },
  );
  expect(resultInWords(findings)).toBe(
    "By wall time, buffered ran faster than unbuffered, at 2.0x the speed. " +
      "By CPU time, the comparison of buffered with unbuffered is undecided.",
  );
  expect(findings.metrics.map(({ label }) => label)).toEqual([
    "Wall time per operation",
    "CPU time per operation",
  ]);
});
