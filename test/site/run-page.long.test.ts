// The page of one `npm run bench`: its first sentence, its order, its colours, and its layout in a browser.

import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseHTML } from "linkedom";
import { chromium } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { interleaved } from "../../bench/cli/baseline.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import { runDocument, writeRunPage } from "../../bench/report/run-page.ts";
import { findBrowser } from "../../scripts/browser.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { resultInWords } from "../../src/tools/benchmark/report/result.ts";
import { MESSAGES, workOf } from "../../src/tools/benchmark/work.ts";
import {
  costing,
  GOROUTINES,
  type Invent,
  ownFiles,
  ownFunctions,
  raft,
  syntheticRun,
} from "../bench/synthetic-run.ts";
import { folderWith } from "../temporary-folder.ts";
import { faultsOf } from "./label-faults.ts";

const browser = await findBrowser();
const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

function pageOf(findings: Findings): Document {
  return parseHTML(`<main>${toHtml(runDocument([findings]))}</main>`).document;
}

describe("the first sentence", () => {
  const winsWithThree: Invent = (row, ...rest) =>
    costing({ [GOROUTINES]: [row.parameters?.["nodes"] === 3 ? 0.5 : 2] })(row, ...rest);

  it.each([
    [[0.5], "a.ts ran faster than b.ts, at 2.0x the speed."],
    [[1.25], "a.ts ran slower than b.ts, at 0.80x the speed."],
    [[1], "a.ts and b.ts were close."],
    [[0.5, 1.5], "the comparison of a.ts with b.ts is undecided."],
  ])("states the verdict on times of %j", async (yours, words) => {
    const { findings } = await syntheticRun(await ownFiles(["a.ts", "b.ts"]), costing({ yours }));
    expect(resultInWords(findings)).toBe(`By throughput (wall time), ${words}`);
  });

  it.each([
    [
      { nodes: "3,5,7" },
      "By throughput (CPU time), goroutines ran slower than threads in 2 of 3 settings, and faster in 1.",
    ],
    [
      { only: "commit-throughput-disk" },
      "By commits, 256 clients, logs on disk (wall time), goroutines ran slower than threads, at 0.50x the speed.",
    ],
    [
      { only: "idle-memory" },
      "By heap per idle node, goroutines came out smaller than threads, at 0.50x the size.",
    ],
    [
      { only: "failover" },
      "Failover (wall time) ranged from 120 ms (goroutines) to 240 ms (threads); the run names no winner.",
    ],
  ])("sums up %j", async (options, sentence) => {
    const { findings } = await syntheticRun(await raft(options), winsWithThree);
    expect(resultInWords(findings)).toBe(sentence);
  });

  it.each([
    [1, "there is no winner between goroutines and threads in 2 of 3 settings"],
    [0.5, "goroutines ran faster than threads in 2 of 3 settings"],
  ])("sets apart a setting with different work, at a cost of %d", async (cost, words) => {
    const invent: Invent = (row, program, ...rest) => {
      const outcome = costing({ [GOROUTINES]: [cost] })(row, program, ...rest);
      const differs = row.parameters?.["nodes"] === 7 && program.name === GOROUTINES;
      return differs ? { ...outcome, work: [workOf(MESSAGES, 1_000)] } : outcome;
    };
    const { findings } = await syntheticRun(await raft({ nodes: "3,5,7" }), invent);
    expect(resultInWords(findings)).toContain(`${words}, and 1 could not be compared.`);
  });

  it.each([
    [{ nodes: "3,5" }, 0.5, /faster than threads in both settings\.$/],
    [{ nodes: "3,5" }, 1, /and threads in either setting\.$/],
    [{ only: "failover" }, 1, /^Failover \(wall time\) was \d+ ms for both programs\.$/],
    [{ only: "failover", nodes: "3,5" }, 0.5, /from \d+ ms \(\d nodes\) to \d+ ms \(\d nodes\);/],
  ])("words %j with a relative time of %d", async (options, time, sentence) => {
    const { findings } = await syntheticRun(await raft(options), costing({ [GOROUTINES]: [time] }));
    expect(resultInWords(findings)).toMatch(sentence);
  });
});

it("has the result, the table and the charts before the details, and no internal name", async () => {
  const { findings } = await syntheticRun(await raft(), (row, ...rest) => ({
    ...costing()(row, ...rest),
    derived: [workOf("election timeout", row.metric === "failover" ? 150 : 200, "ms")],
  }));
  const results = { ...findings.results, notices: ["The machine was busy."] };
  const page = pageOf(new Findings(results, findings.suite, findings.presentation));
  const parts = [...page.querySelectorAll("h1, h1 + p, .notice, table, figure, ul")];
  expect(parts.map(({ localName }) => localName).join(" ")).toMatch(/^h1 p p table (figure )+ul$/);
  expect(parts[1]?.textContent).toBe(resultInWords(findings));
  expect(parts.at(-1)?.textContent).toContain("200 ms; for “Failover”, 150 ms.");
  expect(page.documentElement.textContent).not.toMatch(/latency-one-client|commit-|event-loop/);
});

it.each([
  ["own files", 5, () => ownFiles(["a.go", "a.py", "a.ts", "b.ts", "c.ts"])],
  ["a baseline", 4, async () => interleaved(await raft(), "abc", "HEAD")],
])("gives each program its own colour in all charts, with %s", async (_, programs, session) => {
  const { findings } = await syntheticRun(await session());
  const [first, ...others] = chartsOf(runDocument([findings]))
    .filter(({ name }) => name !== "ratios")
    .map(({ svg }) => [...svg.matchAll(/<line [^>]*stroke="(var[^"]+)"/g)].map(([, own]) => own));
  expect(new Set(first).size).toBe(programs);
  for (const colours of others) expect(colours).toEqual(first);
});

it.skipIf(browser === undefined)(
  "keeps the labels of each chart's file apart, and inside it",
  async () => {
    const long = "a long category that needs several lines";
    const sessions = [
      await raft({ nodes: "5", delay: "1ms", loss: "1%" }),
      ownFunctions(["lookUpInAHashArrayMappedTrie".repeat(2), "b"], {
        kind: [long, `${long}!`, "c"],
        note: [long.repeat(4)],
      }),
      ownFunctions(["a", "b"], { work: [0, 1_000, 20_000, 1e9] }),
    ];
    const running = await chromium.launch({
      executablePath: browser?.program ?? "",
      args: ["--no-sandbox", "--disable-gpu"],
    });
    onTestFinished(() => running.close());
    const page = await running.newPage();
    for (const session of sessions) {
      const { results, suite, presentation } = (await syntheticRun(session)).findings;
      const notices = ["The machine was busy. ".repeat(9), "NODE_OPTIONS was set."];
      const report = [new Findings({ ...results, notices }, suite, presentation)];
      const folder = dirname(await writeRunPage(report, join(folderWith({}), "run.json")));
      const files = readdirSync(folder).filter((name) => name.endsWith(".svg"));
      expect(files).toHaveLength(4);
      await page.setContent(files.map((name) => readFileSync(join(folder, name), "utf8")).join(""));
      expect(await faultsOf(page, "DejaVu Sans, Verdana")).toEqual([]);
    }
  },
);

it.skipIf(browser === undefined)(
  "shows every verdict without scrolling, and passes axe",
  async () => {
    const names = [`${"a_long_name".repeat(4)}.go`, "mine.py", "mine.ts"];
    const session = await ownFiles(names, { only: "latency", nodes: "3,5", delay: "0,1ms" });
    const { findings } = await syntheticRun(session);
    const file = await writeRunPage([findings], join(folderWith({}), "run.json"));
    const running = await chromium.launch({
      executablePath: browser?.program ?? "",
      args: ["--no-sandbox", "--disable-gpu"],
    });
    onTestFinished(() => running.close());
    for (const [width, colorScheme] of [
      [390, "dark"],
      [1280, "light"],
    ] as const) {
      const page = await running.newPage({ viewport: { width, height: 800 }, colorScheme });
      await page.goto(pathToFileURL(file).href);
      await page.addScriptTag({ path: AXE });
      const seen = await page.evaluate(async () => {
        const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
        const edge = document.querySelector(".table")?.getBoundingClientRect().right ?? 0;
        const verdicts = [...document.querySelectorAll('[data-label="verdict"]')];
        return {
          width: document.documentElement.scrollWidth,
          visible: verdicts.filter((cell) => cell.getBoundingClientRect().right <= edge + 1).length,
          violations: (await axe.run()).violations.map(({ id }) => id),
        };
      });
      expect(seen).toEqual({ width, visible: 8, violations: [] });
    }
  },
);
