// The live clusters in a real browser.

import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasBrowser, openSite, type Site } from "../open-site.ts";

if (!hasBrowser) console.log("not run: the clusters page, since there is no Chromium");

/** The accessible names of the nodes on one side. */
async function nodesOf(page: Page, side: "go" | "threads"): Promise<string[]> {
  return page.$$eval(`#${side}-ring .target`, (nodes) =>
    nodes.map((node) => node.getAttribute("aria-label") ?? ""),
  );
}

/** Waits until both sides have the same leader, other than `previous`, and returns its number. */
async function leader(page: Page, previous = ""): Promise<string> {
  const handle = await page.waitForFunction((other) => {
    const leads = (side: string) =>
      [...document.querySelectorAll(`#${side}-ring .leader`)].map(
        (node) => node.querySelector(".number")?.textContent ?? "",
      );
    const [left, right] = [leads("go"), leads("threads")];
    const [one] = left;
    return one !== undefined && one !== other && left.join() === right.join() ? one : false;
  }, previous);
  return String(await handle.jsonValue());
}

/** Opens a paused scene, and waits until both sides show it. */
async function openPaused(site: Site, hash: string): Promise<Page> {
  const { page } = await site.open(`clusters.html${hash}`);
  for (const side of ["go", "threads"])
    await page.waitForSelector(`#${side}-panel .count:text-matches("^[1-9]")`);
  return page;
}

/** Presses Step, and returns what the page shows once that has changed. A step that changes nothing times out. */
function step(page: Page): Promise<{ ms: number; story: string; panels: string }> {
  return page.evaluate(async () => {
    const textOf = (selector: string) =>
      [...document.querySelectorAll(selector)].map((each) => each.textContent).join("\n");
    const shown = () => textOf("#clock, #story, .panel h2, .count");
    const before = shown();
    document.getElementById("step")?.click();
    while (shown() === before) await new Promise(requestAnimationFrame);
    const ms = Number(textOf("#clock").replace(/\D/g, ""));
    return { ms, story: textOf("#story"), panels: textOf(".panel h2, .count") };
  });
}

describe.runIf(hasBrowser)("the clusters page", () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site.close());

  it("says that a node needs power before it is added, and why its client gives up", async () => {
    const { page } = await site.open("clusters.html#7/1000k2/1500x2/2000m2/@2001");
    await page.waitForSelector('#story:has-text("Power that node on first")');
    await page.goto(`${site.address}clusters.html#7/1000k2/1500x2/2000m2/@5600`);
    await page.waitForSelector('#story:has-text("node 2 has no power")');
    await page.press(".skip", "Enter");
    expect(page.url()).toContain("#7/1000k2");
    await page.close();
  });

  it("says that the last member cannot be removed, and leaves no doubt about it", async () => {
    const { page } = await site.open("clusters.html#7/700x1/900x2/1100x4/1300x5/1600x3/@1601");
    const refusal = page.getByText("the last member cannot be removed").first();
    await refusal.waitFor({ state: "attached" });
    expect(await refusal.textContent()).not.toContain("take effect");
    await page.close();
  });

  it("says that it is computing, and acts on no node until it knows the leader", async () => {
    const { page } = await site.open("about:blank");
    // The workers get their orders only while the test allows it.
    await page.addInitScript(`
      const post = Worker.prototype.postMessage;
      let held = [];
      Worker.prototype.postMessage = function (order) {
        if (held) held.push(() => post.call(this, order));
        else post.call(this, order);
      };
      globalThis.hold = () => void (held = []);
      globalThis.release = () => { held.forEach((send) => send()); held = null; };`);
    const expectToWait = async () => {
      const address = page.url();
      await expect
        .poll(() => page.textContent("#story"), { timeout: 20_000 })
        .toMatch(/^Computing/);
      for (const id of ["#power", "#net", "#member"]) {
        expect(await page.isDisabled(id)).toBe(true);
        await page.dispatchEvent(id, "click");
      }
      await page.keyboard.type("kcm");
      expect(page.url()).toBe(address);
      await page.evaluate("release()");
      await page.waitForSelector("#member[aria-disabled=false]");
      await page.evaluate("hold()");
    };
    await page.goto(`${site.address}clusters.html#7/700w/900x2/@1500`);
    await expectToWait();
    // Another scene, while the first is still shown.
    await page.evaluate("location.hash = '#7/700w/900x2/@1400'");
    await expectToWait();
    const first = await leader(page);
    await page.click("#member");
    expect(await page.evaluate("location.hash")).toBe(`#7/700w/900x2/1400x${first}`);
    // A later time, of which only the run without that action is known.
    await page.fill("#time", "2000");
    await expectToWait();
    await page.close();
  });

  it("has all its controls on a phone", async () => {
    const { page } = await site.open("clusters.html#7/@635", {
      viewport: { width: 390, height: 664 },
    });
    for (const control of await page.locator("#controls :is(button, select, input)").all()) {
      const { x = 0, width = 0 } = (await control.boundingBox()) ?? {};
      expect([width > 30, x + width <= 390], await control.innerText()).toEqual([true, true]);
    }
    await page.close();
  });

  it("shows the same failover on both sides, and restores it from the URL", async () => {
    // The page opens paused, so the actions have the same times on any machine.
    const { page, faults } = await site.open("clusters.html#11/@635");
    await page.selectOption("#pace", "1000");
    const first = await leader(page);
    await page.click("#write");
    await page.keyboard.press(first);
    await page.click("#power");
    await page.click("#play");
    const second = await leader(page, first);
    expect(second).not.toBe(first);
    await page.click("#play");
    await page.waitForSelector('#play[aria-label="Play"]');
    await page.click("#share");
    const nodes = await nodesOf(page, "go");
    expect(await nodesOf(page, "threads")).toEqual(nodes);
    expect(nodes[Number(first) - 1]).toContain("has no power");
    const story = await page.textContent("#story");

    const shared = await site.open(new URL(page.url()).href);
    await leader(shared.page, first);
    await shared.page.waitForFunction(
      (text) => document.querySelector("#story")?.textContent === text,
      story,
    );
    expect(await nodesOf(shared.page, "go")).toEqual(nodes);
    expect(await nodesOf(shared.page, "threads")).toEqual(nodes);
    expect(await shared.page.textContent("#clock")).toBe(await page.textContent("#clock"));
    expect([...faults, ...shared.faults]).toEqual([]);
    await Promise.all([page.close(), shared.page.close()]);
  });

  it.each([
    ["an election", "#7/@0", "", 480],
    ["a failover", "#41/@2000", "k", 2_700],
    ["a failover, at a node that is cut off", "#7/700c1/700k3/@900", "1", 1_400],
    ["two leaders", "#41/700w/1000c13/1000c14/1000c15/1000c23/1000c24/1000c25/@1250", "", 1_600],
  ])("steps forward through every stage of %s", async (_, hash, key, untilMs) => {
    const page = await openPaused(site, hash);
    if (key !== "") await page.keyboard.press(key);
    await page.evaluate(() => new Promise(requestAnimationFrame));
    const shown = [await step(page)];
    while ((shown.at(-1)?.ms ?? 0) < untilMs) shown.push(await step(page));
    const times = shown.map(({ ms }) => ms);
    expect(times).toEqual(times.toSorted((one, other) => one - other));
    expect(shown.map(({ story }) => story).join()).toMatch(
      /has not heard from a leader.*starts an election.*it leads term/,
    );
    await page.close();
  });

  it("shows a new step of the node at each press", async () => {
    const page = await openPaused(site, "#7/@800");
    const panels = [];
    for (let i = 0; i < 20; i++) panels.push((await step(page)).panels);
    expect(new Set(panels).size).toBe(20);
    await page.close();
  });

  it("keeps the order of a paused reader's actions, also in a link", async () => {
    const page = await openPaused(site, "#7/@800");
    // All in one task, so that no key waits for the clusters to be computed again.
    await page.evaluate(() => {
      for (const key of "www4mm2kk")
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    });
    const hash = "#7/800w/800w/800w/800x4/800m4/800k2/800s2";
    expect(await page.evaluate("location.hash")).toBe(hash);
    await page.fill("#time", "2500");
    for (const each of [page, await openPaused(site, `${hash}/@2500`)]) {
      for (const side of ["go", "threads"])
        for (const node of [2, 4])
          await expect
            .poll(() => each.locator(`#${side}-logs tr`).nth(node).textContent(), {
              timeout: 20_000,
            })
            .toMatch(/a t1b t1c t1(± t1){3}$/);
      await each.close();
    }
  });

  it("shows all actions of the instant that a link names", async () => {
    const page = await openPaused(site, "#7/800k1/800k2/800k4/@800");
    await expect.poll(() => page.textContent("#majority")).toContain("2 have power");
    await page.close();
  });

  it("does not undo the step that the reader has seen when they act", async () => {
    const page = await openPaused(site, "#7/@473");
    while (!(await step(page)).story.includes("node 3: it leads"));
    await page.click("#power");
    expect(await page.evaluate("location.hash")).toBe("#7/475k3");
    await page.close();
  });

  it("powers a node off at 0 ms", async () => {
    const page = await openPaused(site, "#7/@0");
    await page.keyboard.type("3k");
    await page.selectOption("#pace", "1000");
    await page.click("#play");
    expect(await leader(page)).not.toBe("3");
    for (const side of ["go", "threads"] as const)
      expect((await nodesOf(page, side))[2]).toContain("has no power");
    await page.close();
  });

  it("starts a story again, and takes keys while the speed menu has the focus", async () => {
    const { page } = await site.open("clusters.html#7", { reducedMotion: "reduce" });
    await page.fill("#time", "900");
    await page.waitForSelector('#clock:text-is("900 ms")');
    await page.click(".stories a[aria-current]");
    await page.waitForSelector('#clock:text-is("0 ms")');
    await page.press("#pace", "w");
    expect(await page.evaluate("location.hash")).toBe("#7/0w");
    await page.close();
  });

  it("says that a link cannot hold the run", async () => {
    const { page } = await site.open(`clusters.html#7${"/0j1".repeat(60)}/@0`);
    await page.click("#write");
    const label = await page.$eval("#share", (button: HTMLElement) => {
      button.click();
      return button.textContent;
    });
    expect(label).toBe("Not copied: a link holds only 60 actions");
    await page.close();
  });

  it("is paused at first if the reader prefers reduced motion, and steps with the keyboard", async () => {
    const { page, faults } = await site.open("clusters.html", { reducedMotion: "reduce" });
    const count = (pattern: string) =>
      page.waitForFunction(
        (source) => new RegExp(source).test(document.querySelector(".count")?.textContent ?? ""),
        pattern,
      );
    await count("^[1-9]");
    expect(await page.textContent("#clock")).toBe("0 ms");
    await page.keyboard.press("ArrowRight");
    await count("^\\d+ steps?\\. ");
    await page.focus("#go-ring .target");
    await page.keyboard.press("Enter");
    await page.waitForSelector("#go-ring .target[aria-pressed=true]");
    expect(faults).toEqual([]);
    await page.close();
  });

  it("says when no majority is left, until one is back", async () => {
    const { page } = await site.open("clusters.html");
    for (const [actions, notice] of [
      ["700k1/700k2/700k3", /^No majority is left: it takes 3 of 5, and 2 have power/],
      ["700k1/700k2/700k3/800s1", /^$/],
      ["700k1/700c2/700c3", /too many links are cut/],
      ["700k1/700k2/700c34", /^$/],
      ["700x2/1200k1/1200k4", /3 of 4, and 2 have power/],
    ] as const) {
      await page.goto(`${site.address}clusters.html#7/${actions}/@1300`);
      await expect.poll(() => page.textContent("#majority"), { timeout: 20_000 }).toMatch(notice);
    }
    await page.close();
  });

  it("shows conflicting entries in one column, each with its term", async () => {
    const split = "1000c13/1000c14/1000c15/1000c23/1000c24/1000c25";
    const { page } = await site.open(`clusters.html#41/700w/${split}/1080w1/@1950`);
    for (const side of ["go", "threads"]) {
      const third = page.locator(`#${side}-logs tr > :nth-child(4)`);
      await expect
        .poll(() => third.allTextContents(), { timeout: 20_000 })
        .toEqual(["3", "b t1", "b t1", "· t2", "· t2", "· t2"]);
      expect(await page.locator(`#${side}-logs .uncommitted`).allTextContents()).toEqual([
        "b t1",
        "b t1",
      ]);
    }
    await page.close();
  });

  it("has the power button on a phone's first screen, and offers to undo it", async () => {
    const { page } = await site.openWithFonts("clusters.html", {
      viewport: { width: 390, height: 664 },
    });
    const bottom = await page.$eval("#power", (button) => button.getBoundingClientRect().bottom);
    expect(bottom).toBeLessThanOrEqual(664);
    const first = await leader(page);
    await page.click("#power");
    await leader(page, first);
    expect(await page.textContent("#who")).toContain(first);
    expect(await page.textContent("#power")).toBe("Power on");
    expect(await page.textContent("#go-panel h2"), "the panels move on").not.toContain(first);
    expect(await page.textContent("#go-panel .rows")).toContain("recv(inbox)");
    await page.close();
  });

  it("shows one side at a time on a phone", async () => {
    const { page } = await site.open("clusters.html", { viewport: { width: 390, height: 844 } });
    expect(await page.isVisible("#threads-ring")).toBe(false);
    await page.click("#show-threads");
    expect(await page.isVisible("#threads-ring")).toBe(true);
    expect(await page.isVisible("#go-ring")).toBe(false);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    await page.close();
  });

  it("keeps the text of each button on one line on a tablet", async () => {
    const { page } = await site.open("clusters.html", { viewport: { width: 768, height: 1024 } });
    for (const width of [768, 880, 900]) {
      await page.setViewportSize({ width, height: 1024 });
      const heights = await page.$$eval("#controls .acts button", (buttons) =>
        buttons.map((button) => button.getBoundingClientRect().height),
      );
      expect(Math.max(...heights), `${width} pixels`).toBeLessThan(40);
    }
    await page.close();
  });

  it("keeps playing when Tab crosses the slider, and pauses when a key moves it", async () => {
    const { page } = await site.open("clusters.html");
    await page.waitForSelector('#play[aria-label="Pause"]');
    await page.press("#time", "Tab");
    await page.evaluate(() => new Promise(requestAnimationFrame));
    expect(await page.getAttribute("#play", "aria-label")).toBe("Pause");
    await page.press("#time", "ArrowLeft");
    await page.waitForSelector('#play[aria-label="Play"]');
    await page.close();
  });

  it("counts a single entry in the singular", async () => {
    const { page } = await site.open("clusters.html#11/@635");
    await leader(page);
    expect((await nodesOf(page, "go")).join()).toContain(" 1 entry,");
    await page.close();
  });

  it("draws a cut link dashed", async () => {
    const { page } = await site.open("clusters.html#7/700c13/@800");
    await page.waitForSelector("#go-ring .cut", { state: "attached" });
    const dashed = await page.$$eval("#go-ring .link", (links) =>
      links
        .filter((link) => getComputedStyle(link).strokeDasharray !== "none")
        .map((link) => link.checkVisibility({ opacityProperty: true })),
    );
    expect(dashed).toEqual([true]);
    await page.close();
  });

  it("keeps the stories and the timeline clear of their neighbours, also in a wide font", async () => {
    const { page } = await site.open("paper.html", { viewport: { width: 1280, height: 800 } });
    await page.addStyleTag({ content: ":root { --sans: 'DejaVu Sans', Verdana }" });
    const rights = await page.$$eval(".stories a", (all) =>
      all.map((link) => link.getBoundingClientRect().right),
    );
    expect((await page.locator("#seed").boundingBox())?.x).toBeGreaterThan(Math.max(...rights));
    const labelLeft = await page.$eval(
      "#marks",
      (marks) =>
        marks.getBoundingClientRect().left -
        Number.parseFloat(getComputedStyle(marks, "::before").width),
    );
    const stepRight = await page.$eval("#step", (step) => step.getBoundingClientRect().right);
    expect(labelLeft).toBeGreaterThan(stepRight);
    await page.close();
  });

  it("hides its controls without JavaScript", async () => {
    const { page } = await site.open("clusters.html", { javaScriptEnabled: false });
    expect(await page.isVisible("#clusters .notice")).toBe(true);
    expect(await page.isVisible("#controls")).toBe(false);
    await page.close();
  });

  it("works when opened from the file system", async () => {
    const { page, faults } = await site.open(`file://${site.folder}/clusters.html`);
    // Chromium complains about preloading fonts from files.
    const isOfFonts = (fault: string) => /preload|woff2|ERR_FAILED/.test(fault);
    await page.selectOption("#pace", "1000");
    expect(await leader(page)).toMatch(/^[1-5]$/);
    expect(faults.filter((fault) => !isOfFonts(fault))).toEqual([]);
    await page.close();
  });
});
