// Chart labels stay inside their drawing and never overlap, in the page's own font and in a wide one.

import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasBrowser, openSite, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: the chart labels, since there is no Chromium");

const FONTS = ["Source Sans 3", "DejaVu Sans, Verdana"];

/** Allows for rounding. */
const TOLERANCE_PX = 1;

/** The labels that leave their chart or overlap. */
async function faultsOf(page: Page, font: string): Promise<string[]> {
  return page.evaluate(
    ([family, tolerance]) => {
      for (const details of document.querySelectorAll("details")) details.open = true;
      const faults: string[] = [];
      for (const chart of document.querySelectorAll<SVGSVGElement>("svg.chart")) {
        chart.style.fontFamily = family;
        const name = chart.getAttribute("aria-label")?.slice(0, 40);
        const frame = chart.getBoundingClientRect();
        const texts = [...chart.querySelectorAll("text")]
          .map((text) => ({ text: text.textContent ?? "", box: text.getBoundingClientRect() }))
          .filter(({ box }) => box.width > 0);
        for (const [i, { text, box }] of texts.entries()) {
          if (box.left < frame.left - tolerance || box.right > frame.right + tolerance)
            faults.push(`${name}: "${text}" leaves the chart`);
          for (const other of texts.slice(i + 1)) {
            const overlapX =
              Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
            // Lines of text may overlap slightly: a fifth of a line's box is empty.
            const overlapY =
              Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top);
            if (overlapX > tolerance && overlapY > box.height * 0.2 + tolerance)
              faults.push(`${name}: "${text}" overlaps "${other.text}"`);
          }
        }
      }
      return faults;
    },
    [font, TOLERANCE_PX] as const,
  );
}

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
