// `npm run comparison`: tests the command behind `npm start` and the pages it writes. Runs a quick comparison of all
// programs into a temporary folder and opens the paper in headless Chromium, 390 and 1400 pixels wide, in light and
// dark mode. The page must not be wider than the screen, log anything or use the network. Without Chromium,
// the pages are reported as not run.

import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { findBrowser } from "./browser.ts";
import { runCommand } from "./command.ts";

const WIDTHS = [390, 1400];
const SCHEMES = ["light", "dark"] as const;

/** The smallest legible font size. */
const SMALLEST_PX = 9;

/** The contrast that WCAG requires for text. */
const MIN_CONTRAST = 4.5;

if (process.argv.includes("--help")) {
  console.log("usage: npm run comparison");
  process.exit(0);
}

const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-comparison-"));
let failed = 0;

try {
  await tryComparison();
} finally {
  await rm(folder, { recursive: true, maxRetries: 5, retryDelay: 200 });
}
process.exitCode = failed === 0 ? 0 : 1;

function report(name: string, faults: readonly string[]): void {
  console.log(`${faults.length === 0 ? "ok     " : "FAILED "} ${name}`);
  for (const fault of faults) console.log(`    ${fault}`);
  if (faults.length > 0) failed++;
}

async function tryComparison(): Promise<void> {
  const begun = performance.now();
  const ending = await runCommand(["npm", "start", "--", "--quick", "--all", "--out", folder]);
  const seconds = ((performance.now() - begun) / 1000).toFixed(0);
  report(`a quick comparison, in ${seconds} s`, ending.passed ? [] : [ending.output]);
  if (!ending.passed) return;
  report("every file with its figures is marked as a quick run", await unmarked());
  await tryPages();
}

/** Returns the files that are not marked as results of a quick run. */
async function unmarked(): Promise<string[]> {
  const charts = (await readdir(join(folder, "charts"))).map((name) => join("charts", name));
  const faults = charts.length > 0 ? [] : ["there are no charts"];
  // The other charts show the published run, the sources or a simulation.
  const own = charts.filter((path) => !/^charts.(published|complexity|timeline)-/.test(path));
  for (const name of ["paper.html", "paper.md", ...own]) {
    const text = await readFile(join(folder, name), "utf8");
    if (!/a quick run/i.test(text)) faults.push(`${name} is not marked`);
  }
  const results = await readFile(join(folder, "results.json"), "utf8");
  if ((JSON.parse(results) as { effort: string }).effort !== "quick")
    faults.push("results.json is not marked");
  return faults;
}

async function tryPages(): Promise<void> {
  const found = await findBrowser();
  if (found === undefined) {
    console.log("not run: the paper in a browser: no Chromium on PATH, and CHROME_PATH is not set");
    return;
  }
  const browser = await chromium.launch({
    executablePath: found.program,
    args: ["--no-sandbox", "--disable-gpu"],
  });
  try {
    for (const width of WIDTHS) {
      for (const colorScheme of SCHEMES) await tryPage(browser, width, colorScheme);
    }
  } finally {
    await browser.close();
  }
}

async function tryPage(
  browser: Browser,
  width: number,
  colorScheme: (typeof SCHEMES)[number],
): Promise<void> {
  const page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
  const faults: string[] = [];
  page.on("console", (message) => faults.push(`logged: ${message.text()}`));
  page.on("pageerror", (error) => faults.push(`error: ${error.message}`));
  page.on("request", (request) => {
    if (!/^(file|data|blob):/.test(request.url())) faults.push(`requested ${request.url()}`);
  });
  const file = join(folder, "paper.html");
  await page.goto(pathToFileURL(file).href);
  const whole = await page.evaluate(() => document.documentElement.scrollWidth);
  if (whole > width) faults.push(`the page is ${whole} pixels wide`);
  faults.push(...(await legibilityFaults(page)));
  await page.close();
  report(`the paper at ${width} pixels, ${colorScheme}, ${(await stat(file)).size} bytes`, faults);
}

/** Reports text in charts that is too small, and colours with too little contrast. */
async function legibilityFaults(page: Page): Promise<string[]> {
  const paper = await page.evaluate(
    () => getComputedStyle(document.documentElement).backgroundColor,
  );
  // Found and read in one step, since the live clusters keep replacing elements. Of a chart's two widths, one is hidden.
  const drawn = await page.evaluate(() =>
    [...document.querySelectorAll("svg.chart text")].flatMap((text) => {
      const svg = text.closest("svg");
      if (svg === null || !svg.checkVisibility()) return [];
      const scale = svg.getBoundingClientRect().width / svg.viewBox.baseVal.width;
      const { fontSize, fill } = getComputedStyle(text);
      return { pixels: Number.parseFloat(fontSize) * scale, colour: fill };
    }),
  );
  const written = await page.evaluate(() =>
    [...document.querySelectorAll("p, li, td, th, code span, figcaption")].map(
      (element) => getComputedStyle(element).color,
    ),
  );
  const smallest = Math.min(...drawn.map(({ pixels }) => pixels));
  const colours = new Set([...drawn.map(({ colour }) => colour), ...written]);
  return [
    ...(drawn.length === 0 ? ["no chart is visible"] : []),
    ...(smallest < SMALLEST_PX ? [`chart text of only ${smallest.toFixed(1)} pixels`] : []),
    ...[...colours]
      .filter((colour) => contrast(colour, paper) < MIN_CONTRAST)
      .map((colour) => `${colour} on ${paper}: too little contrast`),
  ];
}

/** Returns WCAG's contrast ratio of two colours in the browser's format, `rgb(1, 2, 3)`. */
function contrast(one: string, other: string): number {
  const [dark = 0, light = 0] = [luminance(one), luminance(other)].sort((a, b) => a - b);
  return (light + 0.05) / (dark + 0.05);
}

function luminance(colour: string): number {
  const parts = (colour.match(/[\d.]+/g) ?? []).slice(0, 3).map((part) => {
    const share = Number(part) / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  const [red = 0, green = 0, blue = 0] = parts;
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
