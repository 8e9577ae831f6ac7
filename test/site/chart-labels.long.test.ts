// Chart labels stay inside their drawing and never overlap, in the page's own font and in a wide one.

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { faultsOf } from "./label-faults.ts";
import { hasBrowser, openSite, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: the chart labels, since there is no Chromium");

const FONTS = ["Source Sans 3", "DejaVu Sans, Verdana"];

describe.runIf(hasBrowser)("the charts of the paper and the home page", () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site.close());

  it.each([390, 1280])("have no overlapping labels at a width of %i pixels", async (width) => {
    const { page } = await site.open("paper.html", { viewport: { width, height: 900 } });
    expect(await page.locator("svg.chart").count()).toBeGreaterThan(1);
    for (const font of FONTS) expect(await faultsOf(page, font), font).toEqual([]);
    await page.goto(`${site.address}index.html`);
    expect(await page.locator("svg.chart").count()).toBe(1);
    for (const font of FONTS) expect(await faultsOf(page, font), font).toEqual([]);
    await page.close();
  });

  it("are visible without JavaScript", async () => {
    const { page } = await site.open("paper.html", { javaScriptEnabled: false });
    expect(await page.locator("main svg.chart").count()).toBeGreaterThan(3);
    await page.close();
  });
});
