// The site's search, sidebar and footer in a real browser: from a server, below a path prefix, and from disk.

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { buildApi } from "../../site/api/build.ts";
import { ROOT } from "../../src/tools/root.ts";
import { hasBrowser, openSite, PLACES, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: the search in a browser, since there is no Chromium");

const LAPTOP = { viewport: { width: 1280, height: 800 } };
const PHONE = { viewport: { width: 390, height: 844 } };

/** Types a query on the search page, and returns the addresses of the first results. */
async function search(page: Page, query: string): Promise<(string | null)[]> {
  await page.fill("#query", "");
  await page.locator("#summary:empty").waitFor({ state: "attached" });
  await page.fill("#query", query);
  await page.locator("#summary:not(:empty)").waitFor();
  return page.$$eval("#found a", (all) => all.slice(0, 5).map((a) => a.getAttribute("href")));
}

describe.runIf(hasBrowser)("the site", { timeout: 120_000 }, () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
    if (!(await buildApi(ROOT, site.folder))) throw new Error("typedoc failed");
  }, 300_000);
  afterAll(() => site.close());

  it("ends no summary of the API with a colon", async () => {
    const { page } = await site.open("about:blank");
    const summaries: string[] = [];
    for (const name of await readdir(join(site.folder, "api/modules"))) {
      await page.goto(`${site.address}api/modules/${name}`);
      summaries.push(...(await page.locator("dd.tsd-member-summary").allTextContents()));
    }
    expect(summaries).toContainEqual(expect.stringContaining("the results of the goroutines"));
    expect(summaries.filter((text) => text.trim().endsWith(":"))).toEqual([]);
    await page.close();
  });

  it("finds guides, examples, the paper and the API, also after a typo", async () => {
    const { page, faults } = await site.open("search.html", LAPTOP);
    for (const [query, address] of [
      ["program hangs", "guides/observing.html#my-program-hangs"],
      ["prime sieve", "examples/28-prime-sieve.html"],
      ["example 23", "examples/23-bounded-buffer.html"],
      ["philosofers deadlock", "examples/25-dining-philosophers-deadlock.html"],
      ["Kiederle conclusions", "paper.html#kiederles-conclusions-partly-hold"],
      ["ThreadPoolExecutor", "guides/api-threading.html#threadpoolexecutor-class"],
      ["Queue.taskDone", "guides/api-threading.html#queuetaskdone"],
      ["TcpTransport", "api/classes/goroutine-kit_raft_transport.TcpTransport.html"],
      ["becomeLeader", "raft/rules-roles.ts.html#becomeLeader"],
      ["timeElections", "raft/election.ts.html#threads-timeElections"],
      ["owner.ts", "raft/owner.ts.html"],
      ["range", "guides/cancellation.html#looping-over-a-channel"],
      ["range", "guides/go-to-typescript.html#equivalents"],
      ["rate limiter", "guides/pipelines.html#ratelimiter"],
    ] as const)
      expect.soft(await search(page, query), query).toContain(address);
    expect(await search(page, "<b>zzyzx(")).toEqual([]);
    expect(await page.textContent("#summary")).toContain("Nothing matches “<b>zzyzx(”");
    expect(faults).toEqual([]);
  });

  it("lists a page or an export first when the query is its name", async () => {
    const { page } = await site.open("search.html", LAPTOP);
    const links = await page.$$eval(
      ":is(header, footer).site a:not([href^='api/'], [href^='http'])",
      (all) => all.map((a) => [a.textContent, a.getAttribute("href") ?? ""] as const),
    );
    expect(links.length).toBeGreaterThan(10);
    for (const [query, address] of [
      // Two pages have this name, and another test expects both.
      ...links.filter(([text]) => text !== "Benchmarks"),
      ["clusters", "clusters.html"],
      ["nats", "guides/nats.html"],
      ["range", "guides/api.html#range"],
      ["getting started", "guides/tutorial.html"],
      ["Quick start", "guides/tutorial.html"],
      ["download", "guides/where-it-works.html#installing"],
      ["lock", "guides/api-threading.html#lock-class"],
      ["gen.lock", "api/functions/goroutine-kit_gen.lock.html"],
      ["RWMutex", "guides/api.html#rwmutex-class"],
      ["sync.Mutex", "guides/api.html#mutex-class"],
      ["sync.WaitGroup.Add", "guides/api.html#waitgroupadd"],
      ["time.After()", "guides/api.html#after"],
      ["threading.Timer", "guides/api-threading.html#timer-class"],
      ["concurrent.futures.Future", "guides/api-threading.html#future-class"],
      ["#draw", "raft/node-election-timing.ts.html#private-draw"],
      ["ElectionTiming.#draw", "raft/node-election-timing.ts.html#private-draw"],
    ] as const)
      expect.soft((await search(page, query))[0], query).toBe(address);
    await page.close();
  });

  it("lists the guides to a word before its namesakes in the reference and the source", async () => {
    const { page } = await site.open("search.html", LAPTOP);
    for (const [query, address] of [
      ["sync.Mutex", "guides/tutorial.html#9-protect-shared-state-with-a-mutex"],
      ["sync.Mutex", "guides/go-to-typescript.html#equivalents"],
      ["sync.WaitGroup", "guides/tutorial.html#7-wait-for-goroutines-with-a-waitgroup"],
      ["install", "guides/where-it-works.html"],
    ] as const)
      expect.soft((await search(page, query)).slice(0, 3), query).toContain(address);
    expect((await search(page, "install")).slice(0, 3).join()).not.toContain("raft/");
    await page.close();
  });

  it.each(["preempt", "--preempt"])("finds the option %s in the reference", async (query) => {
    const { page } = await site.open("search.html?in=API", LAPTOP);
    expect((await search(page, query))[0]).toMatch(/^guides\/api-testing\.html#/);
    await page.close();
  });

  it("says that other areas have results, if the chosen one has none", async () => {
    const { page } = await site.open("search.html?in=Paper", LAPTOP);
    expect(await search(page, "errgroup")).toEqual([]);
    expect(await page.textContent("#summary")).toMatch(/in Paper.*other areas have \d+ results/);
    await search(page, "zzyzx");
    expect(await page.textContent("#summary")).toContain("Nothing matches");
    await page.close();
  });

  describe.each([LAPTOP, PHONE])("keeps the reader's place in %j", (screen) => {
    const placeOf = (page: Page) =>
      page.evaluate(() => ({
        top: scrollY,
        isTyping: document.activeElement instanceof HTMLInputElement,
      }));

    /** After Back, the page may shift by a pixel as its fonts load. */
    const RESTORED = { top: expect.closeTo(500, -1), isTyping: false };

    /** Scrolls down, presses "/", and checks that the box has come to the reader. */
    async function startSearch(file: string): Promise<Page> {
      const { page } = await site.openWithFonts(file, { ...screen, reducedMotion: "reduce" });
      await page.waitForFunction(() => document.documentElement.scrollHeight > innerHeight + 500);
      await page.evaluate("document.activeElement.blur(), scrollTo(0, 500)");
      await page.keyboard.press("/");
      expect(await placeOf(page)).toEqual({ top: 500, isTyping: true });
      const isOnTop = await page.$eval("input:focus", (input) => {
        const { left, top } = input.getBoundingClientRect();
        return document.elementFromPoint(left + 10, top + 10) === input;
      });
      expect(isOnTop).toBe(true);
      return page;
    }

    it.each([
      "guides/tutorial.html",
      "examples/04-wait-group.html",
      "raft/owner.ts.html",
      "api/modules/goroutine-kit.html",
      "paper.html",
    ])("after Escape, and after a result and Back: %s", async (file) => {
      const page = await startSearch(file);
      await page.keyboard.type("prime sieve");
      await page.waitForSelector("#suggestions li:first-child a[href*=sieve]");
      await page.keyboard.press("Escape");
      expect(await placeOf(page)).toEqual({ top: 500, isTyping: false });
      for (const key of ["/", "ArrowDown"]) {
        await page.keyboard.press(key);
        await page.waitForSelector("#suggestions a");
      }
      await page.keyboard.press("Enter");
      await page.waitForURL(/sieve/);
      await page.goBack();
      await expect.poll(() => placeOf(page)).toEqual(RESTORED);
      await page.close();
    });

    it("after a click on a link beside the box, and Back", async () => {
      const page = await startSearch("guides/tutorial.html");
      await page.click("header.site nav >> text=Paper", { delay: 100 });
      await page.waitForURL(/paper/);
      await page.goBack();
      await expect.poll(() => placeOf(page)).toEqual(RESTORED);
      await page.close();
    });

    it.each(["guides/tutorial.html", "search.html?q=channel"])(
      "after Shift+Tab: %s",
      async (file) => {
        const page = await startSearch(file);
        await page.keyboard.press("Shift+Tab");
        expect(await placeOf(page)).toEqual({ top: 500, isTyping: false });
        const link = await page.locator("header.site a:focus").boundingBox();
        expect(link?.y).toBeGreaterThanOrEqual(0);
        await page.close();
      },
    );

    it("after a result on the same page and Back, if the address names a section", async () => {
      const { page } = await site.openWithFonts("guides/api.html#mutex-class", {
        ...screen,
        reducedMotion: "reduce",
      });
      await page.waitForFunction(() => scrollY > 0);
      const top = await page.evaluate(() => (scrollBy(0, 4200), scrollY));
      await page.keyboard.type("/range");
      await page.click("#suggestions a[href$='api.html#range']");
      await page.waitForURL(/#range$/);
      const { top: atResult } = await placeOf(page);
      await page.goBack();
      await expect.poll(() => placeOf(page), { timeout: 10_000 }).toEqual({ top, isTyping: false });
      await page.goForward();
      await expect.poll(() => page.evaluate("scrollY"), { timeout: 10_000 }).toBe(atResult);
      await page.close();
    });

    it("among the results, until the query changes", async () => {
      const page = await startSearch("search.html?q=channel");
      await page.keyboard.press("Escape");
      expect(await placeOf(page)).toEqual({ top: 500, isTyping: false });
      expect(await page.inputValue("#query")).toBe("channel");
      await page.keyboard.type("/a/b");
      expect(await page.inputValue("#query")).toBe("a/b");
      expect(await placeOf(page)).toEqual({ top: 0, isTyping: true });
      await page.close();
    });
  });

  describe.each(PLACES)("returns to the place of reading, %s,", (where) => {
    /** Opens a page, and reads on from the place that its address names. */
    async function readOn(file: string): Promise<{ page: Page; top: number }> {
      const address = (await site.rootAt(where)) + file;
      const { page } = await site.open(address, { ...LAPTOP, reducedMotion: "reduce" });
      onTestFinished(() => page.close());
      await settled(page);
      return { page, top: await page.evaluate(() => (scrollBy(0, 1500), scrollY)) };
    }

    /** Waits for the fonts, and for typedoc's script, which shows the page last. */
    async function settled(page: Page): Promise<void> {
      await page.waitForFunction(
        () => document.fonts.status === "loaded" && document.body.style.display === "",
      );
    }

    async function backTo(page: Page, file: string, top: number): Promise<void> {
      await page.goBack();
      await settled(page);
      expect(page.url()).toContain(file);
      const distance = async () => Math.abs((await page.evaluate(() => scrollY)) - top);
      // A busy machine may load the page once with its fonts, and once without.
      await expect.poll(distance, { timeout: 10_000 }).toBeLessThan(LAPTOP.viewport.height * 0.6);
    }

    async function shiftByTab(page: Page): Promise<number> {
      const top = await page.evaluate(() => scrollY);
      await page.keyboard.press("Tab");
      return Math.abs((await page.evaluate(() => scrollY)) - top);
    }

    it.each([
      ["guides/api.html#range", "range"],
      ["guides/tutorial.html", "tutorial"],
    ])("after a result that is the current address: %s", async (file, query) => {
      const { page, top } = await readOn(file);
      await page.keyboard.type(`/${query}`);
      await page.click(`#suggestions a[href$='${file}']`);
      await page.waitForFunction((from) => scrollY < from - 1000, top);
      await page.waitForLoadState();
      await backTo(page, file, top);
      expect(await shiftByTab(page)).toBeLessThan(LAPTOP.viewport.height);
    });

    it("after a link of the outline to the current section, which adds one entry at most", async () => {
      const file = "guides/tutorial.html#4-add-a-buffer";
      const { page, top } = await readOn(file);
      await page.click(".outline a[href='#4-add-a-buffer']", { clickCount: 2 });
      await backTo(page, file, top);
      expect(await shiftByTab(page)).toBeLessThan(LAPTOP.viewport.height);
    });

    it.each([
      "api/classes/goroutine-kit_raft_transport.TcpTransport.html#constructor",
      "raft/owner.ts.html#threads-Monitor",
      "guides/api.html#range",
    ])("after another page: %s", async (file) => {
      const { page, top } = await readOn(file);
      await page.goto(page.url().replace(file, "index.html"));
      await backTo(page, file, top);
      expect(await shiftByTab(page)).toBeLessThan(LAPTOP.viewport.height);
    });
  });

  it("stays at the place after Back, even if typedoc's script finishes after the browser has restored it", async () => {
    const { page } = await site.open("about:blank", { ...LAPTOP, reducedMotion: "reduce" });
    // The script waits for the data of its navigation, or else for this timer.
    await page.route("**/navigation.js", (route) => route.abort());
    await page.addInitScript("setTimeout = (callback) => { globalThis.finish = callback; }");
    await page.goto(`${site.address}api/classes/goroutine-kit_threading.Queue.html#get`);
    await page.evaluate("finish(), scrollTo(0, 500)");
    await page.goto(`${site.address}index.html`);
    await page.goBack();
    await expect.poll(() => page.evaluate("scrollY"), { timeout: 10_000 }).toBeCloseTo(500, -2);
    expect(await page.evaluate("document.body.style.display")).toBe("none");
    expect(await page.evaluate("finish(), scrollY")).toBeCloseTo(500, -2);
    await page.close();
  });

  it("returns the focus to the link that had it, after Escape and after Back", async () => {
    const { page } = await site.open("search.html?q=channel", LAPTOP);
    const link = page.locator("#found a").nth(20);
    const hasFocus = () => link.evaluate((a) => a === document.activeElement);
    await link.press("/");
    expect(await hasFocus()).toBe(false);
    await page.keyboard.press("Escape");
    expect(await hasFocus()).toBe(true);
    await page.keyboard.press("Enter");
    await page.waitForURL((url) => !url.pathname.endsWith("search.html"));
    await page.goBack();
    await expect.poll(hasFocus).toBe(true);
    await page.close();
  });

  it("lists a function's errors under one heading, each with its class", async () => {
    const { page } = await site.open("api/functions/goroutine-kit.close.html", LAPTOP);
    expect(await page.locator(".tsd-tag-throws").count()).toBe(1);
    const errors = await page.locator(".tsd-tag-throws li").allTextContents();
    expect(errors.map((text) => text.split(" ")[0])).toEqual([
      "CloseOfNilError",
      "CloseOfClosedError",
      "NotAChannelError",
    ]);
  });

  it("leads a beginner's question to the tutorial or the guide", async () => {
    const { page } = await site.open("search.html", LAPTOP);
    for (const [query, address] of [
      ["buffered channel", "guides/tutorial.html#4-add-a-buffer"],
      ["closing channels", "guides/tutorial.html#5-close-the-channel"],
      ["error handling", "guides/tutorial.html#12-collect-errors-with-an-errgroup"],
      ["start a cluster", "guides/raft.html"],
      ["which is faster", "guides/results.html"],
    ] as const)
      expect.soft((await search(page, query)).slice(0, 2), query).toContain(address);
    expect((await search(page, "go()"))[0]).toBe("guides/tutorial.html#1-start-a-goroutine");
    await page.close();
  });

  it("leads a question about the comparison to the results", async () => {
    const { page } = await site.open("search.html", LAPTOP);
    for (const query of [
      "benchmark",
      "benchmarks",
      "goroutines vs threads",
      "threads versus goroutines",
      "channels vs locks",
    ])
      expect.soft((await search(page, query)).slice(0, 2), query).toContain("guides/results.html");
    expect((await search(page, "benchmark")).slice(0, 2)).toContain("guides/benchmarks.html");
    await page.click("header.site nav >> text=Benchmarks");
    await page.waitForURL(`${site.address}guides/results.html`);
    await page.close();
  });

  it.each(["guides/raft.html", "api/index.html"])(
    "suggests results in the header of %s",
    async (file) => {
      const { page, faults } = await site.open(file, LAPTOP);
      await page.fill("header.site input", "select");
      await page.waitForSelector("#suggestions a");
      await page.keyboard.press("Escape");
      expect(await page.isVisible("#suggestions")).toBe(false);
      await page.fill("header.site input", "prime sie");
      await page.waitForSelector("#suggestions li:first-child a[href*=sieve]");
      await page.keyboard.press("ArrowDown");
      await page.keyboard.press("Enter");
      await page.waitForURL(`${site.address}examples/28-prime-sieve.html`);
      expect(faults).toEqual([]);
      await page.close();
    },
  );

  it("returns from a suggestion to the box when the reader types on", async () => {
    const { page } = await site.open("guides/raft.html", LAPTOP);
    await page.fill("header.site input", "prime");
    for (const [key, query] of [
      ["Space", "prime "],
      ["s", "prime s"],
      ["Backspace", "prime "],
    ] as const) {
      await page.waitForSelector("#suggestions a");
      await page.focus("#suggestions a");
      await page.keyboard.press(key);
      expect(await page.inputValue("header.site input")).toBe(query);
    }
    await page.close();
  });

  it.each(["/", "Control+k"])("focuses its own search on %s in the API reference", async (key) => {
    const { page } = await site.open("api/index.html", LAPTOP);
    await page.keyboard.press(key);
    await page.keyboard.type("a/b");
    await page.keyboard.press("Control+k");
    expect(await page.inputValue("header.site input")).toBe("a/b");
    expect(await page.locator("dialog[open]").count()).toBe(0);
    await page.close();
  });

  it("says that the index did not load, and tries again", async () => {
    const { page } = await site.open("index.html", LAPTOP);
    await page.route("**/search-index.js", (route) => route.abort());
    await page.fill("header.site input", "channel");
    await page.waitForSelector('#suggestions :text("The search index did not load")');
    await page.unrouteAll();
    await page.fill("header.site input", "select");
    await page.waitForSelector("#suggestions a");
    expect(await page.textContent("#suggestions p")).toMatch(/^The first 5/);
    await page.close();
  });

  it.each([
    ["search.html?q=channel", "#found a"],
    ["api/modules/goroutine-kit.html", ".tsd-member-summary-name a:not(.tsd-anchor-icon)"],
  ])("returns to the same place in %s", async (file, links) => {
    const { page } = await site.open(file, LAPTOP);
    const link = page.locator(links).nth(30);
    await link.scrollIntoViewIfNeeded();
    const place = await page.evaluate("scrollY");
    expect(place).toBeGreaterThan(500);
    await link.click();
    await page.waitForURL((url) => !url.href.endsWith(file));
    await page.goBack();
    await expect.poll(() => page.evaluate("scrollY"), { timeout: 10_000 }).toBe(place);
    await page.close();
  });

  it("limits the results to one area, and keeps that and the query in the address", async () => {
    const { page } = await site.open("search.html", LAPTOP);
    await page.getByText("Examples", { exact: true }).last().click();
    await search(page, "select");
    await page.reload();
    await page.locator("#found a").first().waitFor();
    const areas = await page.locator("#found small").allTextContents();
    expect(new Set(areas.map((text) => text.split(" · ")[0]))).toEqual(new Set(["Examples"]));
  });

  it.each(PLACES)("can be searched on a phone, %s", async (where) => {
    const root = await site.rootAt(where);
    for (const from of ["guides/tutorial.html", "api/index.html"]) {
      const { page } = await site.open(root + from, PHONE);
      await page.fill("header.site input", "TcpTransport");
      await page.press("header.site input", "Enter");
      await page.locator("#found a[href^='api/']").first().click();
      expect(page.url().startsWith(`${root}api/`), page.url()).toBe(true);
      expect(await page.textContent("h1")).toMatch(/TcpTransport/);
      expect(await page.textContent("footer.site")).toContain(manifest.version);
      await page.close();
    }
  });

  it("leads through all guides in the order of the sidebar, and back", async () => {
    const { page } = await site.open("guides/tutorial.html", LAPTOP);
    const listed = await page.$$eval("nav.guides a", (all) =>
      all.map((a) => a.getAttribute("href")),
    );
    const guides = site.pages.filter((file) => /^guides\/(?!index)/.test(file));
    expect(listed.map((href) => `guides/${href}`)).toEqual(guides);
    for (const [i, href] of listed.entries()) {
      await page.goto(`${site.address}guides/${href}`);
      const links = await page.$$eval(".pager a", (all) => all.map((a) => a.getAttribute("href")));
      expect(links).toEqual([listed[i - 1], listed[i + 1]].filter(Boolean));
      expect(await page.getAttribute("nav.guides [aria-current]", "href")).toBe(href);
    }
    const current = await page.locator("nav.guides [aria-current]").boundingBox();
    expect(current?.y).toBeLessThan(LAPTOP.viewport.height);
  });

  it.each([LAPTOP, PHONE])("aligns the numbers of the results in %j", async (screen) => {
    const { page } = await site.open("about:blank", screen);
    const tables = [];
    for (const file of site.pages.filter((each) => each.startsWith("guides/results"))) {
      await page.goto(site.address + file);
      const own = await page.$$eval("table:has(.number)", (all) =>
        all.map((table) => {
          const rights = [...table.querySelectorAll("td:nth-child(2)")].map((cell) => {
            const range = document.createRange();
            range.selectNodeContents(cell);
            return Math.round(range.getBoundingClientRect().right);
          });
          return { edges: new Set(rights).size, excess: table.scrollWidth - table.clientWidth };
        }),
      );
      tables.push(...own);
    }
    expect(tables.length).toBeGreaterThan(15);
    expect(tables).toEqual(tables.map(() => ({ edges: 1, excess: 0 })));
  });
});
