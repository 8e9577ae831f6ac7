/** Checks the labels of the charts on a page. */

import type { Page } from "playwright-core";

/** Allows for rounding. */
const TOLERANCE_PX = 1;

/** The labels that leave their chart or overlap. */
export async function faultsOf(page: Page, font: string): Promise<string[]> {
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
