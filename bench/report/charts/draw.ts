/**
 * Draws charts as SVG text with Observable Plot, on a linkedom document instead of a browser.
 *
 * Invariants:
 * - Colours are names of the palette, defined by CSS, so that one drawing works in light and dark mode.
 * - Every chart has a drawing whose text is readable on a phone.
 * - Every drawing is well-formed XML, whatever its labels are.
 * - Every drawing has a description for screen readers.
 */

import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import { escapeHtml, printable } from "../../../src/tools/escape.ts";
import { wrapLine } from "../../../src/tools/wrap.ts";
import { type ColourName, colour, PALETTE } from "./palette.ts";

/** The widths of a chart that is drawn twice: for a column of text, and for a phone. */
const WIDE = 680;
const NARROW = 340;

/** In pixels, before scaling. */
export const FONT_SIZE = 12;
/** The average width of a character in a wide font. */
export const CHARACTER_PX = FONT_SIZE * 0.64;

export interface Chart {
  /** The file name, without its extension. */
  readonly name: string;
  readonly title: string;
  /** One or two sentences for screen readers. */
  readonly description: string;
  /** SVG text for a page that defines the palette. */
  readonly svg: string;
  /** The same for a phone, if `svg` would be too small there. */
  readonly narrowSvg?: string;
  /** A condition of the measurement. It is drawn into the chart's SVG file, which is viewed without the page. */
  readonly footnote?: string;
}

/** Draws a plot with the settings that all charts share. */
function draw(description: string, options: Plot.PlotOptions): string {
  const { document } = parseHTML("<html><body></body></html>");
  const svg = Plot.plot({
    document,
    style: { fontSize: `${FONT_SIZE}px` },
    ...options,
  });
  svg.setAttribute("xmlns", "http://www.w3.org/2000/svg");
  svg.setAttribute("role", "img");
  svg.setAttribute("aria-label", description);
  // Plot's own style would rename each drawing; the page has one for all.
  svg.querySelector("style")?.remove();
  // Screen readers read the description instead of the parts.
  for (const part of svg.querySelectorAll("[aria-label]")) part.removeAttribute("aria-label");
  svg.setAttribute("class", "chart");
  return xmlOf(svg);
}

/** linkedom writes HTML, which may have `<` and a bare `&` in an attribute. An SVG file may not. */
function xmlOf(node: Node): string {
  const escaped = (text: string | null): string => escapeHtml(printable(text ?? ""));
  if (node.nodeType !== node.ELEMENT_NODE) return escaped(node.textContent);
  const { localName, attributes, childNodes } = node as Element;
  const pairs = Array.from(attributes, ({ name, value }) => ` ${name}="${escaped(value)}"`);
  const start = `<${localName}${pairs.join("")}`;
  const content = Array.from(childNodes, xmlOf).join("");
  return childNodes.length === 0 ? `${start} />` : `${start}>${content}</${localName}>`;
}

/** Draws a plot twice, since scaling one drawing would scale its text too. */
export function drawTwice(
  description: string,
  optionsFor: (width: number, isNarrow: boolean) => Plot.PlotOptions,
): Required<Pick<Chart, "svg" | "narrowSvg">> {
  const drawAt = (width: number): string =>
    draw(description, { width, ...optionsFor(width, width === NARROW) });
  return { svg: drawAt(WIDE), narrowSvg: drawAt(NARROW) };
}

/** Writes sentences below both drawings of a chart, and adds them to its description. */
export function withSentences(chart: Chart, sentences: readonly string[] = []): Chart {
  if (sentences.length === 0) return chart;
  const description = [chart.description, ...sentences].join(" ");
  const extended = (svg: string): string =>
    withLines(svg, sentences, "ink").replace(
      / aria-label="[^"]*"/,
      () => ` aria-label="${escapeHtml(printable(description))}"`,
    );
  const { svg, narrowSvg = svg } = chart;
  return { ...chart, description, svg: extended(svg), narrowSvg: extended(narrowSvg) };
}

/** Extends a drawing by some texts, each of which starts a line. */
function withLines(svg: string, sentences: readonly string[], fill: ColourName): string {
  const [, width, height] = / viewBox="0 0 ([\d.]+) ([\d.]+)"/.exec(svg) ?? [];
  const lines = sentences.flatMap((text) =>
    wrapLine(printable(text), Math.floor(Number(width) / CHARACTER_PX), ""),
  );
  const yOf = (line: number): number => Number(height) + 1.25 * FONT_SIZE * (line + 1);
  const texts = lines.map(
    (line, i) =>
      `<text x="${Number(width) / 2}" y="${yOf(i)}" fill="${colour(fill)}">${escapeHtml(line)}</text>`,
  );
  const taller = yOf(lines.length - 0.5);
  return svg
    .replace(/ height="[^"]*"/, ` height="${taller}"`)
    .replace(/ viewBox="[^"]*"/, ` viewBox="0 0 ${width} ${taller}"`)
    .replace(/<\/svg>$/, () => `${texts.join("")}</svg>`);
}

/** A file is this much larger than its drawing, where the screen has room. */
const ENLARGEMENT = 1.25;

/**
 * The drawing as a separate file. Markdown can show only one picture on all screens, so it gets the narrow one.
 *
 * Inkscape and librsvg do not resolve CSS variables, so the light colours are plain attributes. Browsers override
 * them in dark mode.
 */
export function standalone(
  { svg, narrowSvg = svg }: Pick<Chart, "svg" | "narrowSvg">,
  footnote = "",
): string {
  const drawing = footnote === "" ? narrowSvg : withLines(narrowSvg, [footnote], "faint");
  const [tag = ""] = /^<svg(?:"[^"]*"|[^">])*>/.exec(drawing) ?? [];
  const root = tag
    .replace(
      / (width|height)="([\d.]+)"/g,
      (_, name, px) => ` ${name}="${Math.round(px * ENLARGEMENT)}"`,
    )
    .replace(/>$/, ` color="${colour("ink")}">`);
  const background = `<rect width="100%" height="100%" fill="${colour("paper")}" />`;
  const darkRules = new Set<string>();
  const painted = (root + background + drawing.slice(tag.length)).replace(
    / (fill|stroke|color)="var\(--(\w+)\)"/g,
    (_, property: string, name: ColourName) => {
      const { light, dark } = PALETTE[name];
      darkRules.add(`[${property}="${light}"]{${property}:${dark}}`);
      return ` ${property}="${light}"`;
    },
  );
  const style = `<style>@media (prefers-color-scheme:dark){${[...darkRules].join("")}}</style>`;
  return `${painted.replace(/<\/svg>$/, `${style}</svg>`)}\n`;
}
