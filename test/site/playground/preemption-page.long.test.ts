// Preemption and the limits of the playground, in a real browser.

import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { toHash } from "../../../site/playground/share.ts";
import { hasBrowser, openSite, type Site } from "../open-site.ts";
import { counter, PETERSON, PLAIN_PETERSON, SWAPPED_PETERSON } from "./programs.ts";

if (!hasBrowser) console.log("not run: preemption in the playground, since there is no Chromium");

describe.runIf(hasBrowser)("the playground", { timeout: 120_000 }, () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  }, 300_000);
  afterAll(() => site.close());

  async function open(hash: string): Promise<Page> {
    const { page } = await site.open(`playground.html${hash}`);
    onTestFinished(() => page.close());
    page.setDefaultTimeout(90_000);
    return page;
  }

  /** Runs `code`, and waits for the end of its search. */
  async function run(code: string, preempts = true): Promise<Page> {
    const page = await open(await toHash({ example: "", code, seed: 0, preempts }));
    await page.waitForSelector("#shared");
    await page.click("#start");
    await page.waitForSelector('#sum:has-text("seed"), #refused:not([hidden])');
    return page;
  }

  const inMain = (body: string) =>
    `import { main, sleep } from "goroutine-kit";\nmain(async () => {\n${body}\n});`;

  it("finds the failure of a broken Peterson lock, and then has no notes", async () => {
    const page = await run(SWAPPED_PETERSON);
    expect(await page.innerText("#outcomes .failed")).toContain("both are inside");
    expect(await page.isVisible("#notes")).toBe(false);
  });

  it("offers more seeds after a single outcome with preemption", async () => {
    const page = await run(PETERSON);
    expect(await page.innerText("#sum")).toMatch(/one outcome$/);
    expect(await page.isVisible("#more")).toBe(true);
    expect(await page.innerText("#notes")).toMatch(/^Code took no time.*--step-ms\.$/);
  });

  it.for([
    ['let i = 0; while (true) console.log("tick", i++);', true, "20,000 lines of output"],
    ["while (true) console.log();", false, "20,000 lines of output"],
    ['for (;;) try { console.log("x".repeat(1000)); } catch {}', true, "2,000,000 characters"],
    ["const all = []; while (true) all.push(1);", true, "5,000,000 loop iterations"],
  ] as const)("stops %s", async ([body, preempts, limit]) => {
    const page = await run(inMain(body), preempts);
    expect(await page.textContent("#output .failed")).toMatch(
      new RegExp(`after ${limit}.* a loop that never ends`),
    );
    expect(await page.innerText("#sum")).toBe("No seed finished");
    expect(await page.locator("#timeline .end").count()).toBe(0);
  });

  it("stops a run whose steps are too slow to reach a limit", async () => {
    const compute = "for (const end = self.Date.now() + 50; self.Date.now() < end; );";
    const page = await run(inMain(`for (;;) { ${compute} await sleep(1); }`), false);
    expect(await page.innerText("#refused")).toContain("20 seconds of one run");
  });

  it("says that it preempts async functions, and lists those that are not", async () => {
    const page = await run(counter(""));
    expect(await page.innerText("#preemption")).toContain("async functions");
    expect(await page.innerText("#sum")).toMatch(/one outcome$/);
    expect(await page.innerText("#notes")).toContain("because they are not async");
    expect(await page.locator("#notes code").allTextContents()).toEqual(
      [5, 6].map((line) => `line ${line}  both.go(() => { count++; });`),
    );
  });

  it("names the plain function whose busy wait has stopped a run", async () => {
    const page = await run(PLAIN_PETERSON);
    expect(await page.innerText("#notes")).toMatch(
      /^Only async functions are preempted.*\nline 4 {2}function lock\(me: number\) \{$/,
    );
  });

  it("marks each preemption in the timeline, and only then explains the mark", async () => {
    const page = await run(counter("async"));
    await page.click('#outcomes button:has(code:text-is("1"))');
    await page.waitForSelector('#output .printed:text-is("1")');
    const marks = await page.locator("#timeline .preempted").allTextContents();
    expect(marks).toContainEqual(
      expect.stringMatching(/goroutine \d is preempted between a read and a write at line [56]$/),
    );
    expect(await page.isVisible(".timeline-legend .preempted")).toBe(true);
    await page.uncheck("#preempt");
    await page.waitForSelector('#sum:has-text("one outcome")');
    expect(await page.locator("#timeline .preempted").count()).toBe(0);
    expect(await page.isVisible(".timeline-legend .preempted")).toBe(false);
  });

  it.for([
    ["", '.programs a:has-text("Philosophers")', "philosophers"],
    ["#example=tutorial-8", "#lesson a[rel=next]", "tutorial-9"],
  ] as const)("keeps the tick on the way from %j to another program", async ([hash, link, id]) => {
    const page = await open(hash);
    await page.waitForSelector('#sum:has-text("seeds")');
    await page.check("#preempt");
    await page.waitForURL(/&preempt$/);
    await page.click(link);
    await page.waitForURL(new RegExp(`${id}.*&preempt$`));
    await page.waitForSelector('#left-out:has-text("preempted")');
    expect(await page.isChecked("#preempt")).toBe(true);
  });
});
