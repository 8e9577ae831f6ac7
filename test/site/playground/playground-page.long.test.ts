// The playground in a real browser.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { pathToFileURL } from "node:url";
import type { Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { toHash } from "../../../site/playground/share.ts";
import { hasBrowser, openSite, type Site } from "../open-site.ts";
import { BANK_RACE } from "./bank-race.ts";

if (!hasBrowser) console.log("not run: the playground, since there is no Chromium");

/** Waits until the heading matches `sum`, and returns the outcomes. */
async function outcomes(page: Page, sum: RegExp): Promise<string[]> {
  await page.waitForFunction(
    (pattern) => new RegExp(pattern).test(document.querySelector("#sum")?.textContent ?? ""),
    sum.source,
  );
  return page.$$eval("#outcomes code", (codes) => codes.map((code) => code.textContent ?? ""));
}

/** A program whose `main` has this body, from line 3 on. */
function program(body: string): string {
  return `import { main } from "goroutine-kit";\nmain(async () => {\n${body}\n});`;
}

/** Opens the playground, and runs a program with the names that it needs. */
async function runIn(site: Site, body: string): Promise<Page> {
  const code = `import { chan, go, main, sleep, WaitGroup } from "goroutine-kit";
import { currentThread, RLock, Thread } from "goroutine-kit/threading";\n${body}`;
  const { page } = await site.open(
    `playground.html${await toHash({ example: "", code, seed: 0 })}`,
  );
  onTestFinished(() => page.close());
  await page.waitForSelector("#shared");
  await page.click("#start");
  return page;
}

async function type(page: Page, text: string): Promise<void> {
  await page.press("#code", "ControlOrMeta+a");
  await page.keyboard.insertText(text);
}

describe.runIf(hasBrowser)("the playground", () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site.close());

  it("shows the outcomes of a program, and the timeline of the selected one", async () => {
    const { page, faults } = await site.open("playground.html");
    const all = await outcomes(page, /^\d+ seeds, 3 outcomes$/);
    expect([...all].sort()).toEqual(["balance 20", "balance 50", "balance 70"]);
    for (const outcome of all) {
      await page.click(`#outcomes button:has-text("${outcome}")`);
      await page.waitForSelector(`#output:has-text("${outcome}")`);
    }
    expect(await page.getAttribute("#timeline svg", "aria-label")).toMatch(
      /^4 goroutines in \d+ steps: main, ann, ben, writer$/,
    );
    expect(faults).toEqual([]);
  });

  it("says that it is running until the first answer arrives", async () => {
    const { page } = await site.open("about:blank");
    const sign = () => page.$eval("#output", (pre) => getComputedStyle(pre, "::before").content);
    // The script is held back, so there can be no answer yet.
    // oxlint-disable-next-line typescript/no-floating-promises -- a failure must fail the run.
    const script = new Promise<Route>((resolve) => void page.route("**/playground.js", resolve));
    await page.goto(`${site.address}playground.html`, { waitUntil: "commit" });
    await expect.poll(sign, { timeout: 30_000 }).toBe('"Running…"');
    await (await script).continue();
    await outcomes(page, /outcomes$/);
    expect(await sign()).toBe("none");
    await page.close();
  });

  it("shows a short output whole on a phone, also beside a long remark", async () => {
    const { page } = await site.open("playground.html", { viewport: { width: 320, height: 664 } });
    await outcomes(page, /3 outcomes$/);
    await page.waitForSelector('#outcomes small:has-text("what Node prints")');
    const hidden = await page.$$eval("#outcomes code", (codes) =>
      codes.map((code) => code.scrollWidth - code.clientWidth),
    );
    expect(hidden).toEqual([0, 0, 0]);
    await page.close();
  });

  it("shows the whole first line of a deadlock on a phone", async () => {
    const { page } = await site.open("playground.html#example=25-dining-philosophers-deadlock", {
      viewport: { width: 390, height: 664 },
    });
    await outcomes(page, /one outcome$/);
    const hidden = await page.$eval("#outcomes code", (code) => [
      code.scrollWidth - code.clientWidth,
      code.scrollHeight - code.clientHeight,
    ]);
    expect(hidden).toEqual([0, 0]);
    await page.close();
  });

  it("scrolls to the results when Run is pressed on a phone", async () => {
    const { page } = await site.open("playground.html", { viewport: { width: 390, height: 664 } });
    await outcomes(page, /outcomes$/);
    const top = () => page.$eval("#results", (results) => results.getBoundingClientRect().top);
    expect(await top()).toBeGreaterThan(664);
    await page.click("#start");
    await expect.poll(top, { timeout: 30_000 }).toBeLessThan(332);
    await page.close();
  });

  it("runs edited code, and restores it from the URL", async () => {
    const { page } = await site.open("playground.html#example=philosophers&seed=1");
    await page.waitForSelector('#output:has-text("all goroutines are asleep - deadlock!")');
    await type(page, `import { main } from "goroutine-kit";\nmain(() => console.log("✓ mine"));`);
    expect(await outcomes(page, /one outcome$/)).toEqual(["✓ mine"]);
    const address = page.url();
    expect(address).toContain("#code=");
    const other = await site.open(address);
    await other.page.waitForSelector("#shared");
    await other.page.click("#start");
    expect(await outcomes(other.page, /one outcome$/)).toEqual(["✓ mine"]);
    expect(await other.page.textContent("#code")).toContain("✓ mine");
  });

  it("runs a program of the tutorial with one click", async () => {
    const { page, faults } = await site.open("guides/tutorial.html");
    await page.getByText("Open in the playground").first().click();
    await page.waitForSelector('#output:has-text("tea is ready")');
    expect(await outcomes(page, /one outcome$/)).toEqual([
      "ordered ⏎ coffee is ready ⏎ tea is ready",
    ]);
    expect(await page.isVisible("#outcomes"), "a single outcome needs no list").toBe(false);
    expect(faults).toEqual([]);
  });

  it("runs the README's program from the home page, and prints what that page says", async () => {
    const { page } = await site.open("index.html");
    const [code, output] = await page.locator(".hero > div:has(.caption) code").allTextContents();
    expect(await readFile("README.md", "utf8")).toContain(`${code}\n`);
    await page.click(".hero .caption a");
    expect(await outcomes(page, /one outcome$/)).toEqual([output]);
    await page.close();
  });

  it("names and underlines the lines at which a deadlocked program waits", async () => {
    const { page } = await site.open("playground.html#example=tutorial-3");
    await outcomes(page, /one outcome$/);
    expect(await page.textContent("#output")).toMatch(
      /main\n +at line 15\n.*barista\n +at line 8$/s,
    );
    const marked = page.locator(".cm-line:has(.cm-lintRange-error)");
    expect((await marked.allTextContents()).map((line) => line.split("// ")[1])).toEqual([
      "line 8",
      "line 15",
    ]);
    await page.close();
  });

  it("numbers the channels of a deadlock as its lesson does, step by step and on the real scheduler", async () => {
    const linesByChannel = (report: string) =>
      [...report.matchAll(/on (chan \d).*\n.*(?:line |mts:)(\d+)/g)].map(
        ([, on, line]) => `${on} at ${line}`,
      );
    const inNode = linesByChannel(await readFile("docs/tutorial.md", "utf8"));
    expect(inNode).toHaveLength(2);
    const { page } = await site.open("playground.html#example=tutorial-3");
    for (const seed of [0, 1, 2, 3, 2e10, 2e10 + 1]) {
      await page.goto(`${site.address}playground.html#example=tutorial-3&seed=${seed}`);
      await page.waitForSelector(`#results:has(#run:text-is("Seed ${seed}")) #output .failed`);
      expect.soft(linesByChannel(await page.innerText("#output")), `seed ${seed}`).toEqual(inNode);
    }
    await page.close();
  });

  it("keeps the text of a step through an edit and a reload, and leads to the next", async () => {
    const { page } = await site.open("playground.html#example=tutorial-8");
    await page.click("#lesson a[rel=next]");
    await page.waitForSelector('#code:has-text("new Mutex")');
    await type(page, program(""));
    await page.waitForURL(/#code=/);
    await page.reload();
    await outcomes(page, /one outcome$/);
    expect(await page.innerText("#lesson")).toContain("Try it: remove the using line");
    // This step needs worker threads.
    await page.click("#lesson a[rel=next]");
    await page.waitForURL(/tutorial\.html#10-use-another-core$/);
    await page.close();
  });

  it("finds a race across a plain await, and replays it from a link", async () => {
    const hash = await toHash({ example: "", code: BANK_RACE, seed: 0 });
    const { page } = await site.open(`playground.html${hash}`);
    await page.waitForSelector("#shared");
    await page.click("#start");
    expect(await outcomes(page, /2 outcomes$/)).toEqual(["20", "-60"]);
    await page.click('#outcomes button:has-text("-60")');
    await page.waitForURL(/seed=\d{11}$/);
    const other = await site.open(page.url());
    await other.page.waitForSelector("#shared");
    await other.page.click("#start");
    await other.page.waitForSelector('#output:has-text("-60")');
    expect(other.faults).toEqual([]);
  });

  it.for(["new RLock()", "currentThread()"])("finds a lost update after %s", async (call) => {
    const page = await runIn(
      site,
      `main(async () => { ${call}; let n = 0; const group = new WaitGroup();
        for (const _ of [1, 2]) group.go(async () => { const seen = n; await null; n = seen + 1; });
        await group.wait(); console.log(n); });`,
    );
    expect(await outcomes(page, /outcomes?$/)).toEqual(["2", "1"]);
  });

  it("says which seeds a browser cannot run, even if the program catches the error", async () => {
    const page = await runIn(
      site,
      `const lock = new RLock();
      go(async () => {
        await sleep(1);
        await null;
        try { await lock.acquire(); console.log("locked"); } catch { console.log("caught"); }
      });`,
    );
    expect(await outcomes(page, /outcomes?$/)).toEqual(["locked"]);
    expect(await page.innerText("#left-out")).toMatch(/^\d+ seeds could not run here/);
    expect(await page.innerText("#outcomes")).not.toContain("what Node prints");
  });

  it("withholds its label from a program that uses what it cannot simulate, and says why", async () => {
    const page = await runIn(site, "console.log(typeof Buffer);");
    expect(await outcomes(page, /one outcome$/)).toEqual(["undefined"]);
    expect(await page.innerText("#outcomes")).not.toContain("Node");
    expect(await page.innerText("#left-out")).toMatch(
      /Node may print something else.* uses Buffer/,
    );
  });

  it.for(["one(); await chan().send(1);", "await Promise.all([one(), chan().send(1)]);"])(
    "names both waits of one goroutine, also after a top-level await: %s",
    async (body) => {
      const page = await runIn(
        site,
        `async function one() { await chan().recv(); } await sleep(1);\nmain(async () => { ${body} });`,
      );
      await outcomes(page, /one outcome$/);
      expect(await page.innerText("#output")).toMatch(
        /deadlock!\n\ngoroutine 1 \[chan receive .*; chan send .*\]: main\n +at line 3\n +at line 4$/,
      );
    },
  );

  it("asks before it runs a link that is opened after the reader's own program", async () => {
    const page = await runIn(site, "console.log(1);");
    await outcomes(page, /one outcome$/);
    await page.goto(
      new URL(await toHash({ example: "", code: "// other", seed: 0 }), page.url()).href,
    );
    await page.waitForSelector("#shared");
    await page.goBack();
    expect(await outcomes(page, /one outcome$/)).toEqual(["1"]);
  });

  it("lists every outcome that it has found", async () => {
    const page = await runIn(site, "console.log(Math.random());");
    const listed = await outcomes(page, /outcomes$/);
    expect(listed.length).toBeGreaterThan(12);
    expect(await page.innerText("#sum")).toContain(` ${listed.length} outcomes`);
  });

  it.for([
    ["save(); await sleep(10); console.log('done');", /^Error: disk full$/],
    ["const saved = save(); await sleep(10); await saved.catch(() => {});", /^Error: disk full$/],
    ["go(async () => {}); save();", /^Error: disk full$/],
    ["Promise.reject(7); await sleep(1);", /^UnhandledPromiseRejection: .* reason "7"\.$/],
    [
      "const [saved, c] = [save(), chan()]; go(() => c.send(1)); await c.recv(); await saved.catch(() => console.log('handled'));",
      /^handled$/,
    ],
  ] as const)("treats a rejection as Node does: %s", async ([body, text]) => {
    const page = await runIn(
      site,
      `async function save() { throw new Error("disk full"); }\nmain(async () => { ${body} });`,
    );
    expect(await outcomes(page, /outcomes?$/)).toEqual([expect.stringMatching(text)]);
    expect((await page.innerText("#output")).trim()).toMatch(text);
  });

  it("does not count a run that it has stopped as an outcome", async () => {
    const page = await runIn(
      site,
      `main(async () => { for (let i = 0; i < 10000; i++) await sleep(1); console.log("done"); });`,
    );
    const listed = await outcomes(page, /seed/);
    expect(listed.filter((text) => text !== "done")).toEqual([]);
    expect(await page.innerText("#left-out")).toContain("limit on steps");
    expect(await page.innerText("#output")).toContain("too long for the playground");
  });

  it.for([
    "throw new Error('boom');",
    "new Thread({ target() { throw new Error('boom'); } }).start(); await sleep(1); print();",
  ])("shows the error in a long output: %s", async (end) => {
    const page = await runIn(
      site,
      `const print = () => { for (let i = 0; i < 100; i++) console.log("line", i); }; print(); ${end}`,
    );
    expect(await outcomes(page, /outcomes?$/)).toEqual([expect.stringMatching(/^Error: boom/)]);
    const isInView = await page.$eval("#output .failed", (error) => {
      const [inner, outer] = [error, error.parentElement].map((e) => e?.getBoundingClientRect());
      return inner && outer && inner.top >= outer.top && inner.bottom <= outer.bottom;
    });
    expect(isInView).toBe(true);
  });

  it("keeps the last key through a reload, and the program through the skip link", async () => {
    const { page } = await site.open("playground.html#example=philosophers&seed=1");
    await outcomes(page, /outcomes$/);
    // The pause in the typing never comes.
    await page.evaluate("void (setTimeout = () => 0)");
    await type(page, "// mine");
    await page.reload();
    await page.waitForURL(/#code=.*&seed=1$/);
    await page.press(".skip", "Enter");
    expect(await page.evaluate("document.activeElement.id")).toBe("main-content");
    await page.reload();
    await outcomes(page, /one outcome$/);
    expect(await page.isVisible("#shared"), "the reader's own edit").toBe(false);
    expect(await page.textContent("#code")).toBe("// mine");
    await page.click('.programs a:has-text("Philosophers")');
    await page.waitForSelector('#code:has-text("goroutine-kit")');
    await page.close();
  });

  it("opens a chosen program afresh, although it was left before an edit was saved", async () => {
    const { page } = await site.open("playground.html#example=worker-pool");
    await outcomes(page, /outcomes?$/);
    await page.evaluate("void (setTimeout = () => 0)");
    const choose = async (title: string) => {
      await page.click(`.programs a:has-text("${title}")`);
      await page.waitForSelector(`.programs a[aria-current]:has-text("${title}")`);
    };
    await type(page, "// mine");
    await choose("Philosophers");
    await choose("Worker pool");
    expect(await page.textContent("#code")).toContain("goroutine-kit");
    expect(await page.isVisible("#shared")).toBe(false);
    await page.close();
  });

  it.for([390, 1280])("shows a whole report after a long output, at %d px", async (width) => {
    const page = await runIn(
      site,
      `import { Mutex } from "goroutine-kit";
      main(async () => {
        for (let n = 0; n < 100; n++) console.log(n);
        const [a, b, both] = [new Mutex(), new Mutex(), new WaitGroup()];
        for (const [x, y] of [[a, b], [b, a]]) both.go(async () => { await x.lock(); await sleep(1); await y.lock(); });
        await both.wait();
      });`,
    );
    await page.setViewportSize({ width, height: 800 });
    await outcomes(page, /outcomes?$/);
    expect(await page.textContent("#output .failed")).toMatch(/took it at.*took it at/s);
    const hidden = await page.$eval("#output", (box) => [
      box.scrollHeight - box.clientHeight,
      box.scrollWidth - box.clientWidth,
    ]);
    expect(hidden).toEqual([0, 0]);
    expect((await page.locator("#output .printed").boundingBox())?.height).toBeLessThan(260);
  });

  it.for([
    [
      "new Mutex()",
      /^The program has not imported Mutex\. Write import { Mutex } from "goroutine-kit"\.$/,
    ],
    ["batch([], 2)", /^The program has not imported batch\. .* "goroutine-kit\/pipeline"\.$/],
    ["new Event().wait()", /For the package's Event, write .* "goroutine-kit\/threading"\.$/],
  ] as const)("names the import that %s lacks", async ([code, advice]) => {
    const page = await runIn(site, code);
    await outcomes(page, /one outcome$/);
    expect(await page.textContent("#left-out")).toMatch(advice);
  });

  it("runs shared code only after Run, even if it is edited", async () => {
    const hash = await toHash({ example: "", code: program("console.log(6 * 7);"), seed: 5 });
    const { page } = await site.open(`playground.html${hash}`);
    await page.waitForSelector("#shared");
    await page.clock.install();
    await page.press("#code", "Enter");
    await page.clock.runFor(2000);
    expect([page.frames().length, await page.textContent("#output")]).toEqual([1, ""]);
    await page.press("#code", "ControlOrMeta+Enter");
    expect(await outcomes(page, /one outcome$/)).toEqual(["42"]);
    expect(await page.textContent("#run")).toBe("Seed 5");
    await page.close();
  });

  it("gives a program neither the network nor the site's storage", async () => {
    const requests: unknown[] = [];
    const server = createServer(({ url }, response) => {
      requests.push(url);
      response
        .writeHead(200, { "access-control-allow-origin": "*", "content-type": "text/javascript" })
        .end();
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { page } = await site.open("playground.html");
    await type(
      page,
      program(`
      self.fetch("${url}/fetch").catch(() => {});
      import("${url}/import").catch(() => {});
      try { new WebSocket("${url}/socket"); } catch {}
      for (const attempt of [
        () => { const request = new XMLHttpRequest(); request.open("GET", "${url}/xhr", false); request.send(); },
        () => importScripts("${url}/script"),
        () => indexedDB.open("site"),
        () => caches.keys(),
      ]) try { attempt(); console.log("allowed"); } catch { console.log("refused"); }
      console.log(origin);`),
    );
    expect(await outcomes(page, /one outcome$/)).toEqual([`${"refused ⏎ ".repeat(4)}null`]);
    await page.evaluate((address) => fetch(address).then(() => {}), `${url}/page`);
    expect(requests).toEqual(["/page"]);
    await page.close();
  });

  it("marks the line of an error until it is corrected", async () => {
    const { page } = await site.open("playground.html");
    for (const wrong of ["const = 1;", "let a = 2;", "a.b.c();"]) {
      await type(page, program(`let a = 1; // using a channel\n${wrong}`));
      const marked = async () =>
        (await page.locator(".cm-lintRange-error").allTextContents()).join("");
      await expect.poll(marked, { timeout: 20_000 }).toBe(wrong);
      expect(await page.textContent("#refused")).not.toContain("browser");
    }
    await page.keyboard.press("ArrowUp");
    await page.keyboard.press("Home");
    await page.keyboard.insertText("console.log(new Set([a])); // ");
    await page.waitForSelector('#output:has-text("Set(1) { 1 }")');
    expect(await page.locator(".cm-lintRange-error").count()).toBe(0);
    await page.close();
  });

  it.for([
    ["main(() => {\n  go(() => {});\n\n", "main(() => {"],
    ["function f() {\n  if (f) {\n    f();\n}\nf(); // last\n", "f(); // last"],
    ["async function f() {\n  await sleep(1);\n\n\n", "await sleep(1);"],
  ] as const)("marks a line if a closing brace is missing: %j", async ([body, line]) => {
    const page = await runIn(site, body);
    await page.waitForSelector('#refused:has-text("SyntaxError")');
    expect((await page.locator(".cm-lintRange-error").allTextContents()).join("")).toBe(line);
  });

  it("ends the main thread's row of a deadlock in its wait for a join", async () => {
    const { page } = await site.open(
      "playground.html#example=25-dining-philosophers-deadlock.threads&seed=6",
    );
    await outcomes(page, /one outcome$/);
    const waits = await page.locator("#timeline .stretch").allTextContents();
    expect(waits.findLast((text) => text.startsWith("main "))).toContain("Thread.join");
    expect(await page.locator("#timeline .end").count()).toBe(0);
    await page.close();
  });

  it("knows that the top level is the main thread, also beside other threads", async () => {
    const page = await runIn(
      site,
      `await null; new Thread({ target: () => sleep(5) }).start();
      await null; console.log(currentThread().name);
      await sleep(1); console.log(currentThread().name);`,
    );
    await outcomes(page, /outcomes?$/);
    expect(await page.textContent("#output")).toBe("MainThread\nMainThread\n");
  });

  it("names a deadlock that Node would not report, and shows its waits", async () => {
    const page = await runIn(
      site,
      `import { Mutex } from "goroutine-kit"; const [a, b] = [new Mutex(), new Mutex()];
      for (const [x, y] of [[a, b], [b, a]]) go(async () => { await x.lock(); await sleep(1); await y.lock(); });
      main(() => sleep(100));`,
    );
    expect(await outcomes(page, /one outcome$/)).toEqual(["prints nothing"]);
    expect(await page.innerText("#notes")).toContain("has ended, and left a cycle of locks");
    await page.click("#notes button");
    await page.waitForSelector('#output .failed:has-text("these waits form a cycle")');
  });

  it("marks a misspelt import", async () => {
    const page = await runIn(site, 'import { slep } from "goroutine-kit";');
    await page.waitForSelector(`#refused:has-text("export named 'slep'")`);
    expect(await page.textContent(".cm-line:has(.cm-lintRange-error)")).toContain("slep");
  });

  it("keeps the edits to a linked program that has not been run", async () => {
    const hash = await toHash({ example: "", code: program("// first"), seed: 3 });
    const { page } = await site.open(`playground.html${hash}`);
    await page.waitForSelector("#shared");
    await type(page, program("// second"));
    await page.waitForURL((url) => url.hash !== hash);
    await page.reload();
    await page.waitForSelector("#shared");
    expect(await page.textContent("#code")).toContain("// second");
    await page.close();
  });

  it("keeps the seed through an edit", async () => {
    const { page } = await site.open("playground.html#example=philosophers&seed=1");
    await outcomes(page, /outcomes$/);
    await page.press("#code", "ControlOrMeta+End");
    await page.keyboard.insertText("// a comment");
    await page.waitForURL(/#code=.*&seed=1$/);
    await outcomes(page, /outcomes$/);
    expect(await page.textContent("#output")).toContain("deadlock!");
    await page.close();
  });

  it("marks the results of the previous program as outdated while another runs", async () => {
    const { page } = await site.open("playground.html");
    await outcomes(page, /outcomes$/);
    await type(page, program("for (;;);"));
    await page.waitForSelector('#sum:has-text("Running")');
    expect(await page.locator("#results [aria-busy=true]").count()).toBe(3);
    await type(page, program(""));
    await outcomes(page, /one outcome$/);
    expect(await page.locator("#results [aria-busy=true]").count()).toBe(0);
    await page.close();
  });

  it.for(["for (;;);", ")"])("does not pass off an old report as that of %s", async (body) => {
    const { page } = await site.open("playground.html#example=tutorial-3");
    await outcomes(page, /one outcome$/);
    const seen = await page.evaluateHandle(() => {
      const [heading, texts] = [document.getElementById("run") as Node, [] as unknown[]];
      new MutationObserver(() => texts.push(heading.textContent)).observe(heading, {
        childList: true,
      });
      return texts;
    });
    await type(page, program(body));
    await page.waitForSelector("#refused");
    expect.soft(await seen.jsonValue()).toContain("Previous run");
    await page.setViewportSize({ width: 1000, height: 700 });
    await page.evaluate(
      () => new Promise((end) => requestAnimationFrame(() => requestAnimationFrame(end))),
    );
    expect(await page.locator("#output, #outcomes, #timeline").allTextContents()).toEqual([
      "",
      "",
      "",
    ]);
    expect(await page.textContent("#run")).toBe("Seed 0");
    await page.close();
  });

  it("scrolls to a syntax error when Run is pressed on a phone", async () => {
    const { page } = await site.open("playground.html", {
      viewport: { width: 390, height: 664 },
      reducedMotion: "reduce",
    });
    await outcomes(page, /outcomes$/);
    await type(page, program(")"));
    await page.click("#start");
    await page.waitForSelector("#refused");
    const { top, bottom } = await page.$eval("#refused", (line) =>
      line.getBoundingClientRect().toJSON(),
    );
    expect([top > -1, bottom <= 664]).toEqual([true, true]);
    await page.close();
  });

  it("replays a program with a Condition under a seed that a browser can follow", async () => {
    const { page } = await site.open(
      "playground.html#example=24-readers-and-writers.threads&seed=20000000002",
    );
    await outcomes(page, /one outcome$/);
    expect(await page.textContent("#output")).not.toMatch(/deadlock|Exception/);
    await page.waitForURL(/&seed=2$/);
    await page.close();
  });

  it("names the line of every wait in a deadlock of the real scheduler", async () => {
    const { page } = await site.open("playground.html#example=tutorial-3&seed=20000000000");
    await outcomes(page, /one outcome$/);
    const lines = (await page.textContent("#output"))?.match(/chan receive.*\n\s+at line \d+/g);
    expect(lines?.map((text) => Number(/\d+$/.exec(text)?.[0])).sort((a, b) => a - b)).toEqual([
      8, 15,
    ]);
    await page.close();
  });

  it("shows virtual time on the clocks of the platform", async () => {
    const { page } = await site.open("playground.html");
    await type(
      page,
      `import { sleep } from "goroutine-kit";
      const read = () => [performance.now(), Date.now(), +new Date()];
      const before = read();
      await sleep(5000);
      console.log(read().map((ms, i) => ms - before[i]).join());`,
    );
    expect(await outcomes(page, /one outcome$/)).toEqual(["5000,5000,5000"]);
    await page.close();
  });

  it("runs Temporal in virtual time, and raises no doubt about it", async () => {
    const page = await runIn(
      site,
      `import { background, withDeadline } from "goroutine-kit";
      const { Now, Duration } = Temporal;
      const clocks = ["instant", "zonedDateTimeISO", "plainDateTimeISO", "plainTimeISO"];
      const [before, today] = [clocks.map((name) => Now[name]()), Now.plainDateISO("UTC")];
      await sleep(Duration.from({ seconds: 1 }));
      console.log(clocks.map((name, i) => Math.round(Now[name]().since(before[i]).total("seconds"))).join());
      const [ctx] = withDeadline(background(), Now.instant().add({ hours: 48 }));
      await sleep(Duration.from({ hours: 49 }), ctx).catch((error) => console.log(error.message));
      console.log(Now.plainDateISO("UTC").since(today).days);`,
    );
    expect(await outcomes(page, /one outcome$/)).toEqual([
      "1,1,1,1 ⏎ context deadline exceeded ⏎ 2",
    ]);
    expect(await page.textContent("#left-out")).not.toContain("Temporal");
  });

  it("numbers and indents lines", async () => {
    const { page } = await site.open("playground.html");
    await type(page, "if (true) {");
    await page.keyboard.type("\nx;\n}");
    expect(await page.locator(".cm-line").allTextContents()).toEqual(["if (true) {", "  x;", "}"]);
    expect(await page.textContent(".cm-lineNumbers")).toMatch(/123$/);
    await page.close();
  });

  it("says what is wrong with a link, and keeps it in the address bar", async () => {
    const whole = await toHash({ example: "", code: program(""), seed: 0 });
    const { page } = await site.open("playground.html");
    for (const [hash, reason] of [
      [whole.slice(0, -8), "truncated or damaged"],
      ["#example=philo", "no example"],
      ["#example=27-raft", "Choose a program above"],
      ["#code=", "truncated or damaged"],
      [`${whole}&seed=-1`, "not a whole number"],
    ]) {
      await page.goto(`${site.address}playground.html${hash}`);
      await page.waitForSelector(`#refused:has-text("${reason}")`);
      if (hash?.includes("example"))
        expect(await page.textContent("#refused")).not.toContain("truncated");
      expect([new URL(page.url()).hash, await page.textContent("#code")]).toEqual([hash, ""]);
    }
    await page.close();
  });

  it("runs a corrected program while the endless loop before it still spins", async () => {
    const { page } = await site.open("playground.html");
    const spinning = page.waitForEvent("console", (message) => message.text() === "spinning");
    await type(page, program(`self.console.log("spinning"); for (;;);`));
    await spinning;
    await type(page, program(`console.log("corrected");`));
    expect(await outcomes(page, /one outcome$/)).toEqual(["corrected"]);
    expect(await page.isVisible("#refused")).toBe(false);
    await page.close();
  });

  it.for(["ts", "threads"])(
    "opens the small Raft (%s) from its page, also as a file",
    async (name) => {
      const { page } = await site.open(pathToFileURL(`${site.folder}/examples/10-raft.html`).href);
      await page.click("[for=view-typescript]");
      await page.click(`.intros .${name} a`);
      const labels = await outcomes(page, /^\d+ seeds/);
      expect(new Set(labels).size).toBe(labels.length);
      const all = await page.$$eval("#outcomes code", (codes: HTMLElement[]) =>
        codes.map(({ title }) => title),
      );
      expect([...new Set(all.map((text) => text.replace(/\d+/g, "N")))]).toEqual([
        expect.stringMatching(/all nodes have stopped$/),
      ]);
      await page.close();
    },
  );

  it("says where the link is if it may not use the clipboard", async () => {
    const { page, faults } = await site.open("playground.html");
    await page.evaluate(() => Reflect.deleteProperty(Navigator.prototype, "clipboard"));
    await page.click("#share");
    await page.waitForSelector('#share:has-text("Copy it from the address bar")');
    expect(faults).toEqual([]);
    await page.close();
  });

  it("shows its first program without JavaScript", async () => {
    const { page } = await site.open("playground.html", { javaScriptEnabled: false });
    expect(await page.textContent("#paint")).toContain("Two tellers share one account.");
    expect(await page.isVisible("#next")).toBe(false);
    await page.close();
  });

  it("stops a program that blocks the event loop, and then runs another", async () => {
    const { page } = await site.open("playground.html");
    await type(
      page,
      `import { main } from "goroutine-kit";\nmain(async () => { for (;;) await null; });`,
    );
    await page.waitForSelector('#refused:has-text("loop that never waits")');
    await page.click("#start");
    expect([await page.textContent("#sum"), await page.isVisible("#refused")]).toEqual([
      "Running…",
      false,
    ]);
    await page.click('.programs a:has-text("Philosophers")');
    await page.waitForSelector("#refused", { state: "hidden" });
    expect(await outcomes(page, / 2 outcomes$/)).toContain("all have eaten");
  });
});
