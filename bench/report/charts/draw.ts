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
  readonly caption?: Caption;
}

/** The text that a chart's file needs, since it is viewed without the page. Empty texts are left out. */
export interface Caption {
  /** Above the drawing: the metric, and then what was measured in which setting. */
  readonly title: string;
  readonly setting: readonly string[];
  /** Below the drawing. */
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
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
  const extended = (svg: string): string => withTexts(svg, [], [[sentences, "sentence"]]);
  const { svg, narrowSvg = svg } = chart;
  const description = [chart.description, ...sentences].join(" ");
  return { ...chart, description, svg: extended(svg), narrowSvg: extended(narrowSvg) };
}

function withCaption(svg: string, { title, setting, warnings, notes }: Caption): string {
  return withTexts(
    svg,
    [
      [[title], "title"],
      [setting, "setting"],
    ],
    [
      [warnings.map((text) => text.replace(/^(Warning: )?/, "Warning: ")), "warning"],
      [notes, "note"],
    ],
  );
}

interface TextStyle {
  readonly size: number;
  readonly fill: ColourName;
  readonly isBold?: true;
  readonly isCentred?: true;
}

const TEXT_STYLES = {
  title: { size: 14, fill: "ink", isBold: true },
  setting: { size: 11, fill: "ink" },
  sentence: { size: FONT_SIZE, fill: "ink", isCentred: true },
  warning: { size: 11, fill: "candidate" },
  note: { size: 10, fill: "faint" },
} as const satisfies Record<string, TextStyle>;

/** Texts of one style, each of which starts a line. */
type Texts = readonly [texts: readonly string[], style: keyof typeof TEXT_STYLES];

/** The space around a group of texts. */
const PADDING = 6;
/** The factor by which bold text is wider. */
const BOLD = 1.12;

/** Extends a drawing and its description by texts above and below it. */
function withTexts(svg: string, above: readonly Texts[], below: readonly Texts[]): string {
  const [width = 0, height = 0] = (/ viewBox="0 0 (.*?)"/.exec(svg)?.[1] ?? "")
    .split(" ")
    .map(Number);
  const head = laidOut(above, width, 0);
  const foot = laidOut(below, width, head.end + height);
  const tag = rootTagOf(svg);
  const drawing = svg.slice(tag.length, -"</svg>".length);
  const root = tag
    .replace(/ height="[^"]*"/, ` height="${foot.end}"`)
    .replace(/ viewBox="[^"]*"/, ` viewBox="0 0 ${width} ${foot.end}"`)
    .replace(/(?<= aria-label=")[^"]*/, (own) =>
      [head.words, own, foot.words].filter(Boolean).join(" "),
    );
  const moved = head.end > 0 ? `<g transform="translate(0,${head.end})">${drawing}</g>` : drawing;
  return `${root}${head.elements}${moved}${foot.elements}</svg>`;
}

/** Wraps texts into lines from `top` down to `end`. `words` is all of them, escaped. */
function laidOut(groups: readonly Texts[], width: number, top: number) {
  let [elements, end] = ["", top];
  const words: string[] = [];
  for (const [all, name] of groups) {
    const { size, fill, isBold, isCentred }: TextStyle = TEXT_STYLES[name];
    const texts = all.filter(Boolean).map(printable);
    const characterPx = CHARACTER_PX * (size / FONT_SIZE) * (isBold ? BOLD : 1);
    const cells = Math.floor((width - (isCentred ? 0 : 2 * PADDING)) / characterPx);
    const style = isCentred ? "" : ` text-anchor="start" font-size="${size}"`;
    const weight = isBold ? ' font-weight="600"' : "";
    for (const line of texts.flatMap((text) => wrapLine(text, cells, ""))) {
      end += 1.25 * size;
      const place = `x="${isCentred ? width / 2 : PADDING}" y="${end}"`;
      elements += `<text ${place} fill="${colour(fill)}"${style}${weight}>${escapeHtml(line)}</text>`;
    }
    if (texts.length > 0) end += isCentred ? 0.625 * size : PADDING;
    words.push(...texts);
  }
  return { elements, end, words: escapeHtml(words.join(" ")) };
}

function rootTagOf(svg: string): string {
  return /^<svg(?:"[^"]*"|[^">])*>/.exec(svg)?.[0] ?? "";
}

/** A file is this much larger than its drawing, where the screen has room. */
const ENLARGEMENT = 1.25;

/**
 * The drawing as a separate file. Markdown can show only one picture on all screens, so it gets the narrow one.
 *
 * Inkscape and librsvg do not resolve CSS variables, so the light colours are plain attributes. Browsers override
 * them in dark mode.
 */
export function standalone({
  svg,
  narrowSvg = svg,
  caption,
}: Pick<Chart, "svg" | "narrowSvg" | "caption">): string {
  const drawing = caption ? withCaption(narrowSvg, caption) : narrowSvg;
  const tag = rootTagOf(drawing);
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
