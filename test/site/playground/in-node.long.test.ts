// The playground's claims about Node are true. Each program runs in its worker in Chromium, and then in Node itself.

import { spawnSync } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findBrowser } from "../../../scripts/browser.ts";
import { THREAD_FAILED } from "../../../site/playground/ending.ts";
import { claimOf, noticeOf } from "../../../site/playground/labels.ts";
import { compile } from "../../../site/playground/program.ts";
import { firstProgram, starters } from "../../../site/playground/programs.ts";
import type { Recorded } from "../../../site/playground/run.ts";
import type { Counted } from "../../../site/playground/search.ts";
import type { Answer } from "../../../site/playground/worker.ts";
import { workerScript } from "../../../site/playground/worker-script.ts";
import { readExamples } from "../../../src/tools/cli/examples/catalogue.ts";
import { ROOT, readText } from "../../../src/tools/root.ts";
import { compiledRoot } from "../../compiled.ts";
import { commentExamples } from "../../docs/comments.ts";
import { pagesIn, snippetsOf } from "../../docs/snippets.ts";
import { sampled } from "../../sample.ts";
import { folderWith } from "../../temporary-folder.ts";
import { PROGRAMS } from "../../tools/explorer/programs.ts";
import { sourceOf, TRIALS } from "./trials.ts";

const found = await findBrowser();
if (!found) console.log("not run: the playground beside Node, since there is no Chromium");

function isAccepted(source: string): boolean {
  try {
    return Boolean(compile(source));
  } catch {
    return false;
  }
}

/** The programs of the manual and the site, without those whose imports the playground refuses. */
const MANUAL = [
  ...pagesIn(ROOT).flatMap((page) =>
    snippetsOf(readText(page)).map(({ line, source }) => ({ id: `${page}:${line}`, source })),
  ),
  // The test of the comments wraps some in a leak check, which the playground lacks.
  ...commentExamples(ROOT).map(({ path, line, program = "" }) => ({
    id: `${path}:${line}`,
    source: program.replace(
      /^.*(import \{ leakCheck|leaks = leakCheck|leaks\.verify|void leaks).*$/gm,
      "",
    ),
  })),
  ...readExamples().flatMap(({ folder, programs }) =>
    programs
      .filter(({ file }) => file.endsWith(".ts"))
      .map(({ file, source }) => ({ id: `${folder}/${file}`, source })),
  ),
  ...starters(readText),
  firstProgram(readText),
].filter(({ source }) => isAccepted(source));

/** The only reasons for which a program of the manual may have no label. */
const BEYOND_A_BROWSER = /\bprocess\.|\bfetch\(|new (Condition\(\)|RLock)/;

let browser: Browser;
let page: Page;
let worker: string;

/** Runs a program in the playground's worker, and returns its answers. */
function answersTo(source: string): Promise<Answer[]> {
  // Fewer seeds than on the page, which only makes a wrong claim more likely.
  const order = { source, seed: 1, seeds: 30, timeoutMs: 20_000 };
  return page.evaluate(
    ([code, order]) =>
      new Promise<Answer[]>((resolve) => {
        const answers: Answer[] = [];
        const running = new Worker(URL.createObjectURL(new Blob([code])));
        running.onmessage = ({ data }: MessageEvent<Answer>) => {
          answers.push(data);
          if (data.kind !== "outcomes" && data.kind !== "refused") return;
          running.terminate();
          resolve(answers);
        };
        running.postMessage(order);
      }),
    [worker, order] as const,
  );
}

/** Runs a program as a reader would, and returns both of its streams in the order of their writes. */
function inNode(source: string, env = {}): { text: string; status: number | null } {
  const folder = folderWith({ "program.mts": source });
  const [file, log] = [join(folder, "program.mts"), join(folder, "output")];
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(compiledRoot, join(folder, "node_modules/goroutine-kit"), "junction");
  const output = openSync(log, "w");
  const { status } = spawnSync(process.execPath, [file], {
    stdio: ["ignore", output, output],
    timeout: 60_000,
    env: { ...process.env, ...env },
  });
  closeSync(output);
  return { text: readFileSync(log, "utf8"), status };
}

/** The lines of the program that a report names. */
function linesIn(report: string): number[] {
  const lines = [...report.matchAll(/(?:at line |program\.mts:)(\d+)/g)].map(([, n]) => Number(n));
  return [...new Set(lines)].sort((a, b) => a - b);
}

/** Node adds stacks and other words to a failure, so it only has to contain the outcome's lines in their order. */
function expectOutcome({ text, failed }: Counted, node: ReturnType<typeof inNode>): void {
  if (!failed) return expect(node).toEqual({ text: text && `${text}\n`, status: 0 });
  const lines = text.split("\n").filter((line) => !line.startsWith(THREAD_FAILED));
  expect(node.text).toMatch(new RegExp(lines.map((line) => RegExp.escape(line)).join("[^]*")));
  if (!text.includes(THREAD_FAILED)) expect(node.status).not.toBe(0);
}

/** A deadlock has the same goroutines and waits, and names only lines that Node names. An error wraps the same errors. */
function expectReport({ failure }: Recorded, node: string, source: string): void {
  const parts = (report: string) =>
    report
      .replace(/(chan|mutex) \d+|, \d+ s\b/g, "$1")
      .match(/^(goroutine|thread) \d+ \[.*|^ +wraps .*/gm);
  if (!/deadlock!|wraps/.test(failure + node)) return;
  expect(parts(failure)).toEqual(parts(node));
  // Node names the line that took a lock only with tracing.
  const traced =
    failure.includes("took it at") && inNode(source, { GOROUTINE_KIT_TRACE: "1" }).text;
  expect(linesIn(traced || node)).toEqual(expect.arrayContaining(linesIn(failure)));
}

/** Checks each claim that the page would make, and returns all that it would say about Node. */
async function verdictOn(source: string): Promise<string> {
  const answers = await answersTo(source);
  const last = answers.at(-1) as Answer;
  if (last.kind === "refused") {
    const [name, message = ""] = last.reason.split(/: |\. /);
    if (name === "SyntaxError") expect(inNode(source).text).toContain(message);
    return last.reason;
  }
  if (last.kind !== "outcomes") throw new Error(`the last answer is ${last.kind}`);
  const claimed = last.outcomes.filter((each) => claimOf(each, last) !== "");
  const [first] = claimed;
  if (first === undefined) expect(noticeOf(last), "the reason for no claim").not.toBe("");
  else if (last.isNodeCertain) {
    expect(claimed).toHaveLength(1);
    const node = inNode(source);
    expectOutcome(first, node);
    const { recorded } = answers.find((each) => each.kind === "recorded") ?? {};
    if (recorded && last.outcomes.length === 1) expectReport(recorded, node.text, source);
  } else if (last.doubts.length === 0) {
    // Random numbers can give more outcomes than a search finds, so only the words are compared.
    const wordsOf = (text: string) => text.trim().replace(/\d+/g, "N");
    expect(claimed.map(({ text }) => wordsOf(text))).toContain(wordsOf(inNode(source).text));
  }
  return first === undefined ? noticeOf(last) : claimOf(first, last);
}

// A busy machine can stall Node for longer than a program's timers are apart.
describe.runIf(found)("the playground beside Node", { retry: 2 }, () => {
  beforeAll(async () => {
    worker = await workerScript(ROOT);
    browser = await chromium.launch({
      executablePath: found?.program ?? "",
      args: ["--no-sandbox"],
    });
    page = await browser.newPage();
  });
  afterAll(async () => {
    await browser.close();
  });

  const trials = Object.entries(TRIALS).flatMap(([says, all]) =>
    all.map((each) => [says, each] as const),
  );
  it.for(sampled(trials, 6))("says %j of %s", async ([says, trial]) => {
    expect(await verdictOn(sourceOf(trial))).toContain(says);
  });

  // The others need files, Node's modules or CommonJS.
  const edges = Object.entries(PROGRAMS).filter(
    ([name, source]) => !name.includes("/") && isAccepted(source),
  );
  it("can run many of the programs that try the edges of Node", () => {
    expect(edges.length).toBeGreaterThan(50);
  });

  it.for(sampled(edges, 4))("is right about %s, or says why it may not be", async ([, source]) => {
    expect(await verdictOn(source)).toMatch(/Node/);
  });

  it("finds the manual's programs", () => {
    expect(MANUAL.length).toBeGreaterThan(100);
  });

  it.for(sampled(MANUAL, 8))("is right about $id", async ({ source }) => {
    const verdict = await verdictOn(source);
    expect(verdict).toMatch(BEYOND_A_BROWSER.test(source) ? /Node/ : /^(what|how|possible) /);
  });
});
