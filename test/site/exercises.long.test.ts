// The exercises of the examples, as a reader does them on the site.

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { claimOf } from "../../site/playground/labels.ts";
import { compile } from "../../site/playground/program.ts";
import { EXAMPLE_SEED } from "../../site/playground/programs.ts";
import { search } from "../../site/playground/search.ts";
import { lengthOfSearch, mayHaveMissed } from "../../site/playground/search-lengths.ts";
import {
  type Example,
  needsPreemption,
  readExamples,
} from "../../src/tools/cli/examples/catalogue.ts";
import { withSwitchPoints } from "../../src/tools/explorer/switch-points.ts";
import { hasBrowser, openSite, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: the exercises in a browser, since there is no Chromium");

const examples = readExamples().filter(({ exercise }) => exercise !== undefined);
const named = (name: string) => examples.find((example) => example.name === name)!;

/** The program of the exercise, before and after its edit. */
function sourcesOf({ exercise, programs }: Example): [string, string] {
  const { task, diff } = exercise!;
  const { source } = programs.find(({ file }) => task.includes(`\`${file}\``))!;
  const side = (other: RegExp) => diff.replace(other, "").replace(/^./gm, "");
  return [source, source.replace(side(/^\+.*\n/gm), () => side(/^-.*\n/gm))];
}

it.for(examples)("the playground agrees with the answer of $folder", async (example) => {
  const { endings, answer } = example.exercise!;
  const preempts = needsPreemption(example.exercise!);
  const program = compile(sourcesOf(example)[1], preempts ? withSwitchPoints : undefined);
  // The runs that go on to the limit or form a cluster are slow, and all alike.
  const isSlow = /\(stopped\)|all nodes/.test(endings);
  let found = await search(program, isSlow ? 2 : lengthOfSearch(false, preempts).seeds, Infinity);
  // With preemption the button is always there, but the usual search must do.
  if (!isSlow && !preempts && mayHaveMissed(found, preempts))
    found = await search(program, lengthOfSearch(true, preempts).seeds, Infinity);

  const stated = endings.trimEnd().split("\n(or)\n");
  const longestFirst = stated.toSorted((a, b) => b.length - a.length);
  const ends = found.outcomes.map(
    ({ text }) => longestFirst.find((end) => `\n${text}`.endsWith(`\n${end}`)) ?? text,
  );
  if (found.leftOut.stopped > 0) ends.push("(stopped)");
  expect(new Set(ends)).toEqual(new Set(stated));

  const failsInNode = found.outcomes.some(
    (each) => claimOf(each, found) === "how it fails in Node",
  );
  const soundsRare = failsInNode && stated.length > 1 && !answer.includes("Node");
  expect(soundsRare, "the answer says that Node always fails").toBe(false);
});

describe.runIf(hasBrowser)("an exercise", { timeout: 120_000 }, () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  }, 300_000);
  afterAll(() => site.close());

  async function open(file: string, width = 1280) {
    const { page } = await site.openWithFonts(file, { viewport: { width, height: 800 } });
    onTestFinished(() => page.close());
    return page;
  }

  it("links to the program that it edits, below its task and its edit", async () => {
    const page = await open("playground.html");
    for (const example of examples) {
      await page.goto(`${site.address}examples/${example.folder}.html`);
      const style = example.exercise?.task.includes(".threads.ts") ? ".threads" : "";
      const link = page.locator("#exercise ~ p a");
      expect(await link.getAttribute("href")).toContain(`#example=${example.folder}${style}&`);
      await link.click();
      const opening = sourcesOf(example)[0].split("\n", 2).join("");
      await expect.poll(() => page.textContent("#code"), { timeout: 30_000 }).toContain(opening);
      expect(await page.isChecked("#preempt")).toBe(needsPreemption(example.exercise!));
      const { task, diff } = example.exercise!;
      expect(await page.textContent("#lesson")).toContain(task.replaceAll("`", ""));
      expect(await page.textContent("#lesson pre")).toBe(diff.trimEnd());
    }
  });

  it("stays in the playground through a run, an edit and a reload", async () => {
    const page = await open(`examples/${named("lock").folder}.html`);
    await page.click("#exercise ~ p a");
    await page.click("#next");
    await page.waitForURL(new RegExp(`seed=${EXAMPLE_SEED + 1}`));
    await page.reload();
    await page.waitForSelector("#lesson ins, #lesson del");
    await page.press("#code", "Enter");
    await page.waitForURL(/#code=/);
    await page.reload();
    await page.waitForSelector("#lesson ins, #lesson del");
    expect(await page.isVisible("#outcomes")).toBe(true);
  });

  it("on preemption loads the parser when the box is ticked, and keeps that in the link", async () => {
    const page = await open(`playground.html#example=${named("bounded-concurrency").folder}`);
    const hasParser = () => page.evaluate(() => "PLAYGROUND_PARSER" in globalThis);
    await page.waitForSelector('#sum:has-text("one outcome")');
    expect(await hasParser()).toBe(false);
    await page.check("#preempt");
    await page.click('#outcomes button:has-text("limit: 9 done")');
    await page.waitForSelector('#output:has-text("limit: 9 done")');
    expect(await hasParser()).toBe(true);
    expect(await page.textContent("#preempted")).toMatch(
      /a read and a write at lines? [^.]*\b16\b/,
    );
    await page.waitForSelector('#left-out:has-text("Node switches only at an await")');

    const other = await open(`playground.html${new URL(page.url()).hash}`);
    await other.waitForSelector('#output:has-text("limit: 9 done")');
    await other.uncheck("#preempt");
    await other.waitForSelector('#sum:has-text("one outcome")');
    expect(other.url()).not.toContain("preempt");
  });

  it("with a rare ending offers the search that finds it", async () => {
    const page = await open("playground.html");
    await page.press("#code", "ControlOrMeta+a");
    await page.keyboard.insertText(sourcesOf(named("lock"))[1]);
    await page.click("#more");
    await page.waitForSelector('#sum:has-text("7 outcomes")');
    expect(await page.isVisible("#rare")).toBe(false);
    await page.click('#outcomes button:has-text("4 paid, 1 refused, 40 left")');
    await page.waitForSelector('#output:has-text("4 paid, 1 refused, 40 left")');
    expect(await page.locator("#outcomes li").count()).toBe(7);
  });

  it.for([`examples/${named("request-votes").folder}.html`, "guides/raft-exercises.html"])(
    "shows its whole change on a phone, in two colours: %s",
    async (file) => {
      const page = await open(file, 390);
      const diffs = await page.$$eval("pre:has(ins):has(del)", (all) =>
        all.map((diff) => ({
          hidden: diff.scrollWidth - diff.clientWidth,
          colours: new Set(
            [diff, ...diff.querySelectorAll("ins, del")].map((e) => getComputedStyle(e).color),
          ).size,
        })),
      );
      expect(diffs.length).toBeGreaterThan(0);
      expect(diffs).toEqual(diffs.map(() => ({ hidden: 0, colours: 3 })));
    },
  );
});
