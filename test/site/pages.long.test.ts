// Every page in a real browser: no log messages, missing files, horizontal overflow, layout shifts, broken links or
// violations found by axe.

import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ANSWER } from "../../bench/publish/answer.ts";
import { forVisitors } from "../../site/guides/installing.ts";
import { readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { hasBrowser, openSite, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: the pages in a browser, since there is no Chromium");

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

/** Each page is tested on one of these screens. Of each folder with similar pages, one page is tested on each. */
const SCREENS = [
  { viewport: { width: 1280, height: 800 }, colorScheme: "light" },
  { viewport: { width: 390, height: 844 }, colorScheme: "dark" },
  { viewport: { width: 1280, height: 800 }, colorScheme: "dark" },
  { viewport: { width: 390, height: 844 }, colorScheme: "light" },
] as const;

/** The limit for the home page with its assets, gzipped and without fonts. */
const MAX_HOME_PAGE_BYTES = 100_000;

/** The cumulative layout shift. Google considers up to 0.1 good. */
const MAX_SHIFT = 0.02;

async function violationsOf(page: Page): Promise<string[]> {
  await page.addScriptTag({ path: AXE });
  return page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
    const { violations } = await axe.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(" ")}`);
  });
}

async function shiftOf(page: Page): Promise<number> {
  return page.evaluate(async () => {
    let sum = 0;
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) sum += (entry as unknown as { value: number }).value;
    }).observe({ type: "layout-shift", buffered: true });
    await document.fonts.ready;
    await new Promise((painted) => requestAnimationFrame(() => setTimeout(painted)));
    return sum;
  });
}

/** The lines of code that overflow their column or wrap inside a word. Runs in the page. */
function unreadable(lines: Element[]): (string | null)[] {
  const range = document.createRange();
  const isSplit = (node: Node): boolean =>
    [...node.childNodes].some(isSplit) ||
    [...(node.nodeValue ?? "").matchAll(/\w+/g)].some(({ 0: word, index }) => {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      return range.getClientRects().length > 1;
    });
  return lines
    .filter((line) => line.scrollWidth > line.clientWidth || isSplit(line))
    .map(({ textContent }) => textContent);
}

describe.runIf(hasBrowser)("the site", () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site.close());

  it("has no errors, accessibility violations, layout shifts or horizontal overflow", async () => {
    const faults: string[] = [];
    for (const [i, file] of sampleOf(site.pages).entries()) {
      const screen = SCREENS[i % SCREENS.length] ?? SCREENS[0];
      const opened = await site.open(file, { ...screen, reducedMotion: "reduce" });
      const { page } = opened;
      const shift = await shiftOf(page);
      const width = await page.evaluate(() => document.documentElement.scrollWidth);
      const found = [...opened.faults, ...(await violationsOf(page))];
      if (shift > MAX_SHIFT) found.push(`shifts by ${shift.toFixed(3)} while it loads`);
      if (width > screen.viewport.width) found.push(`is ${width} pixels wide`);
      faults.push(...found.map((fault) => `${file}, ${JSON.stringify(screen)}: ${fault}`));
      await page.close();
    }
    expect(faults).toEqual([]);
  }, 360_000);

  it("shows no empty row in an example's timeline on a phone", async () => {
    const { page } = await site.open("about:blank", SCREENS[1]);
    for (const { folder } of readExamples()) {
      await page.goto(`${site.address}examples/${folder}.html`);
      const empty = await page.$$eval(".timeline .name", (names) => {
        const marks = [...document.querySelectorAll(".timeline :is(.stretch, .ran, .later)")]
          .map((mark) => mark.getBoundingClientRect())
          .filter(({ left, width }) => width > 0 && left < innerWidth - 30);
        return names.flatMap((name) => {
          const { top, bottom } = name.getBoundingClientRect();
          return marks.some((mark) => mark.top < bottom && mark.bottom > top)
            ? []
            : [name.textContent];
        });
      });
      expect.soft(empty, folder).toEqual([]);
    }
    await page.close();
  });

  it.each([
    [
      "index.html",
      ".lead, .hero pre, .pictures text, .halves pre, .halves .chart, .halves b, .ways a, .first .run pre",
    ],
    ["guides/index.html", "main li b, main li span"],
    ["guides/tutorial.html", "main > p, main h2, main pre"],
    ["examples/05-lock.html", ".lead, .step > pre.ts:not(.none), .prints .ts, .timeline .name"],
    ["raft/owner.ts.html", ".columns .go > pre, .columns .go h2 a, .files a"],
    ["clusters.html#7/@900", "#go-panel .key, .inside > .key, #go-logs .committed, #story"],
    ["paper.html#7/@900", "main > p, .listing pre, #go-panel .key, .inside > .key"],
    ["playground.html", ".intro p, .cm-line, #output, .timeline .name"],
    ["search.html?q=select", "#found a, #found small"],
  ])("shows the text that carries %s, on a laptop and a phone", async (file, selectors) => {
    const { page } = await site.open(file, { reducedMotion: "reduce" });
    for (const selector of selectors.split(", "))
      await page.waitForSelector(selector, { state: "attached", timeout: 90_000 });
    for (const { viewport } of SCREENS.slice(0, 2)) {
      await page.setViewportSize(viewport);
      const hidden = await page.evaluate(
        (all) =>
          [...document.querySelectorAll(all)]
            .filter(
              (each) =>
                !each.checkVisibility({ opacityProperty: true, visibilityProperty: true }) ||
                // Text in a hidden group of an SVG passes that check.
                each.getBoundingClientRect().width === 0,
            )
            .map(({ textContent }) => textContent),
        selectors,
      );
      expect(hidden, `${viewport.width} pixels`).toEqual([]);
    }
    await page.close();
  });

  it.each(["results", "results-other-rafts", "results-languages", "results-library"])(
    "shows the charts of %s in the page's width and font, and breaks no interval",
    async (name) => {
      for (const width of [390, 1280]) {
        const { page } = await site.open(`guides/${name}.html`, {
          viewport: { width, height: 800 },
        });
        const charts = await page.locator("svg.chart:visible").evaluateAll((all) =>
          all.map((chart) => {
            const main = chart.closest("main") as Element;
            const [own, usual] = [chart, main].map((each) => getComputedStyle(each).fontFamily);
            return chart.clientWidth > 0.85 * main.clientWidth && own === usual;
          }),
        );
        expect(new Set(charts)).toEqual(new Set([true]));
        const lines = await page.$$eval(".interval", (all) =>
          all.map((each) => each.getClientRects().length),
        );
        expect(new Set(lines)).toEqual(new Set([1]));
        await page.close();
      }
    },
  );

  it("gives the same finding on the home page, in the results and in the README", async () => {
    for (const file of ["index.html", "guides/results.html"]) {
      const { page } = await site.open(file);
      expect(await page.textContent("main"), file).toContain(ANSWER);
      await page.close();
    }
    expect(await readFile("README.md", "utf8")).toContain(ANSWER);
  });

  it("keeps the equal lines of the two Go Rafts level, and marks the others", async () => {
    const { page } = await site.openWithFonts("examples/10-raft-go.html");
    const unmarked = (side: string) =>
      page.$$eval(`.columns .${side} code:not(.differs) .line`, (lines) =>
        lines.map((line) => `${line.getBoundingClientRect().top} ${line.textContent}`),
      );
    const left = await unmarked("go");
    expect(left.join()).toContain("func (n *node) onTimeout");
    expect(await unmarked("threads")).toEqual(left);
    await page.close();
  });

  it("shows the tables of the paper on a phone without scrolling", async () => {
    const { page } = await site.open("paper.html", { viewport: { width: 390, height: 844 } });
    const excess = await page.$$eval(".table", (boxes) =>
      boxes.map((box) => box.scrollWidth - box.clientWidth),
    );
    expect(new Set(excess)).toEqual(new Set([0]));
    await page.close();
  }, 120_000);

  it("shows Go beside Python, and all four programs with whole words on a laptop and a monitor", async () => {
    const { page } = await site.open("examples/10-raft.html", {
      viewport: { width: 1366, height: 768 },
    });
    await page.click("text=Go and Python");
    expect(await page.locator(".heads h2:visible").allTextContents()).toEqual([
      "Go goroutines",
      "Python threads",
    ]);
    // These have the longest lines.
    for (const file of ["examples/22-crawler.html", "examples/10-raft.html"]) {
      await page.goto(site.address + file);
      await page.click("[for=view-all]");
      await page.$$eval("details", (all) => {
        for (const section of all) section.open = true;
      });
      for (const width of [1366, 1920]) {
        await page.setViewportSize({ width, height: 768 });
        expect.soft(await page.$$eval(".row .line", unreadable), `${file}, ${width}`).toEqual([]);
      }
    }
    await page.close();
  }, 120_000);

  it("opens the small Raft on goroutines beside threads, whose headings stay in view", async () => {
    const { page } = await site.open("examples/10-raft.html#election", SCREENS[0]);
    const headings = page.locator(".heads h2:visible");
    expect(await headings.allTextContents()).toEqual([
      "TypeScript goroutines",
      "TypeScript threads",
    ]);
    await page.waitForFunction(() => scrollY > 2000);
    expect((await headings.first().boundingBox())?.y).toBeGreaterThanOrEqual(0);
    await page.close();
  });

  it("folds the sections in which the small Rafts agree, until a link leads to one", async () => {
    const { page } = await site.open("examples/10-raft.html#election", SCREENS[0]);
    const unfolded = () => page.locator("details[open] h3").allTextContents();
    expect(await unfolded()).toEqual(["Where the styles differ", "Election"]);
    await page.click(".sections >> text=Replication");
    await page.waitForSelector("details[open] #replication");
    await page.close();
  });

  it("leads through the student's paper with Next, from its first listing to the small Raft", async () => {
    const path = readExamples().filter(({ paper }) => paper !== undefined);
    const { page } = await site.open("examples/index.html");
    await page.click("main li a");
    for (const { folder } of path) {
      await page.waitForLoadState();
      expect(page.url()).toBe(`${site.address}examples/${folder}.html`);
      await page.click("a[rel=next]");
    }
    await page.close();
  });

  it("shows one program of an example at a time on a phone", async () => {
    const { page } = await site.open("examples/02-operation-done.html", SCREENS[1]);
    const shown = () =>
      page
        .locator(".step pre:visible")
        .evaluateAll((all) => [...new Set(all.map(({ className }) => className))]);
    expect(await shown()).toEqual(["ts"]);
    for (const [name, port] of [
      ["01-goroutine", "ts"],
      ["03-server-thread", "threads"],
    ]) {
      await page.goto(`${site.address}examples/${name}.html`);
      expect(await shown()).toEqual([port]);
    }
    await page.click("[for=single-py]");
    expect(await shown()).toEqual(["py"]);
    await page.close();
  });

  it("keeps the chosen programs from one example to the next", async () => {
    const { page } = await site.open("examples/01-goroutine.html", SCREENS[0]);
    await page.click("[for=view-all]");
    await page.click("a[rel=next]");
    await page.waitForURL(/02-/);
    expect(await page.isChecked("#view-all")).toBe(true);
    await page.close();
  });

  it("leads from the Raft's guide through its sources to a rule, also on a phone", async () => {
    const { page } = await site.open("raft/index.html", SCREENS[1]);
    const follow = async (link: string, line: RegExp): Promise<void> => {
      await page.locator(link).first().click();
      const target = page.locator(".line:target", { hasText: line });
      await target.waitFor();
      await expect.poll(async () => (await target.boundingBox())?.y).toBeLessThan(600);
    };
    await follow('tr:has-text("becomeLeader") a', /function becomeLeader/);
    await page.goto(`${site.address}raft/node.ts.html#side-1`);
    await follow('.threads > pre a:text-is("Monitor")', /class Monitor/);
    await page.goto(`${site.address}raft/election.ts.html`);
    await follow('section > pre a:text-is("ElectionTiming")', /ElectionTiming/);
    await follow('section > pre a:text-is("electionTimeout")', /function electionTimeout/);
    await page.close();
  });

  it.each([
    ["raft/index.html", "csp", "src/raft/csp/"],
    ["raft/index.html", "threads", "src/raft/threads/"],
    ["guides/results.html", "goroutines and channels", "src/raft/csp/"],
    ["guides/results.html", "threads that share a lock", "src/raft/threads/"],
  ])("leads from %s by the link %j to that Raft's source", async (file, name, folder) => {
    const { page } = await site.open(file, SCREENS[1]);
    await page.getByRole("link", { name, exact: true }).first().click();
    await expect
      .poll(() => page.locator(".columns h2:visible").allTextContents(), { timeout: 10_000 })
      .toEqual([expect.stringContaining(folder)]);
    await page.close();
  });

  it("shows tables of words on a phone without scrolling", async () => {
    for (const file of ["paper.html", "guides/go-to-typescript.html"]) {
      const { page } = await site.open(file, SCREENS[1]);
      const rights = await page.$$eval(".words td, .guide td", (cells) =>
        cells.map((cell) => cell.getBoundingClientRect().right),
      );
      expect(rights.length).toBeGreaterThan(0);
      expect(Math.max(...rights), file).toBeLessThanOrEqual(390);
      await page.close();
    }
  });

  it("shows the inside of a node on a laptop's first screen, below the controls", async () => {
    const { page } = await site.openWithFonts("clusters.html", {
      reducedMotion: "reduce",
      viewport: { width: 1280, height: 720 },
    });
    const row = await page.locator("#go-panel .case").first().boundingBox();
    const controls = await page.locator("#controls").boundingBox();
    expect(row?.y).toBeLessThan(680);
    expect(row?.y).toBeGreaterThan((controls?.y ?? 720) + (controls?.height ?? 0));
    const logs = await page.locator("#go-logs").boundingBox();
    expect((logs?.y ?? 720) + (logs?.height ?? 0), "the logs are beside the ring").toBeLessThan(
      controls?.y ?? 0,
    );
    await page.close();
  });

  it("keeps the styles of other pages off the headings of the API reference", async () => {
    const { page } = await site.open("guides/api.html", SCREENS[0]);
    const positions = await page.$$eval("h2, h3", (all) =>
      all.map((each) => getComputedStyle(each).position),
    );
    expect(new Set(positions)).toEqual(new Set(["static"]));
    const ids = await page.$$eval("[id]", (all) => all.map(({ id }) => id));
    expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([]);
    await page.close();
  });

  it("keeps the header in place between sections, and to two rows on a phone", async () => {
    const lefts = new Set<number | undefined>();
    for (const file of [
      "index.html",
      "guides/index.html",
      "guides/tutorial.html",
      "examples/05-lock.html",
    ]) {
      const { page } = await site.openWithFonts(file, SCREENS[0]);
      lefts.add((await page.locator("header.site nav a").last().boundingBox())?.x);
    }
    expect([...lefts]).toEqual([expect.any(Number)]);
    const { page } = await site.openWithFonts("index.html", SCREENS[1]);
    const tops = await page.$$eval("header.site nav a, header.site .home", (links) =>
      links.map((link) => link.getBoundingClientRect().top),
    );
    expect(Math.max(...tops) - Math.min(...tops)).toBeLessThan(40);
  });

  it("keeps a guide's outline in view, and copies its commands and programs", async () => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const { page } = await site.open("guides/tutorial.html", {
      ...SCREENS[0],
      permissions,
      reducedMotion: "reduce",
    });
    for (const [i, fence] of ["sh", "sh", "ts"].entries()) {
      const button = page.locator(".actions button").nth(i);
      await button.click();
      await button.getByText("Copied", { exact: true }).waitFor();
      const copied = await page.evaluate(() => navigator.clipboard.readText());
      expect(forVisitors(await readFile("docs/tutorial.md", "utf8"), undefined)).toContain(
        `\`${fence}\n${copied}\``,
      );
    }
    await page.locator(".outline a").nth(5).click();
    await page.waitForFunction(() => scrollY > 1000);
    expect((await page.locator(".outline").boundingBox())?.y).toBe(0);
  });

  it("marks the entry of the outline that was clicked, not the one under the pointer", async () => {
    const { page } = await site.open("paper.html", { ...SCREENS[0], reducedMotion: "reduce" });
    const entry = page.locator(".outline a", { hasText: "etcd" }).first();
    await entry.click();
    const inInk = () =>
      page.$$eval(".outline a", (links) => {
        const ink = getComputedStyle(document.body).color;
        return links.filter((a) => getComputedStyle(a).color === ink).map((a) => a.textContent);
      });
    await expect.poll(inInk, { timeout: 10_000 }).toEqual([await entry.textContent()]);
    await page.close();
  });

  it("numbers the examples as the terminal does", async () => {
    const { page } = await site.open("examples/index.html");
    const titles = await page.locator("li b").allTextContents();
    expect(titles.map((title) => Number.parseInt(title, 10))).toEqual(
      readExamples().map(({ number }) => number),
    );
    await page.click('li a:has-text("23. ")');
    expect(await page.textContent("h1")).toBe("23. Bounded buffer");
    await page.close();
  });

  it("gives each program of the tutorial a link to the playground, or a reason", async () => {
    const { page } = await site.open("guides/tutorial.html");
    const reasons = await page.locator(".actions + .unplayable").allTextContents();
    expect(reasons).toEqual([
      expect.stringMatching(/worker threads/),
      expect.stringMatching(/parts of Node/),
    ]);
    const programs = (await readFile("docs/tutorial.md", "utf8")).match(/^```ts( leaks)?$/gm);
    expect(programs).toHaveLength((await page.locator(".actions a").count()) + reasons.length);
    await page.close();
  });

  it("hides the answer to an exercise until it is opened", async () => {
    const { page } = await site.open("guides/raft-exercises.html", SCREENS[0]);
    const details = page.locator("details", { hasText: /^Answer/ }).first();
    const answer = details.locator("p");
    expect(await answer.isVisible()).toBe(false);
    await details.locator("summary").click();
    expect(await answer.isVisible()).toBe(true);
  });

  it("has a home page of less than 100 kB", async () => {
    const text = await readFile(join(site.folder, "index.html"), "utf8");
    const assets = [...text.matchAll(/ (?:href|src)="(assets\/[^"]*\.(?:css|js|svg))"/g)];
    const contents = await Promise.all(
      assets.map(([, path = ""]) => readFile(join(site.folder, path))),
    );
    const bytes = [Buffer.from(text), ...contents].map((content) => gzipSync(content).length);
    expect(bytes.reduce((sum, one) => sum + one, 0)).toBeLessThan(MAX_HOME_PAGE_BYTES);
  });
});

/** All top-level pages, and a few of each folder. */
function sampleOf(pages: readonly string[]): string[] {
  const folderOf = (file: string) => file.split("/").slice(0, -1).join("/");
  const folders = new Set(pages.map(folderOf));
  return [...folders].flatMap((folder) => {
    const own = pages.filter((file) => folderOf(file) === folder);
    const step = folder === "" ? 1 : Math.max(1, Math.floor(own.length / SCREENS.length));
    return own.filter((_, i) => i % step === 0);
  });
}
