// The name of a user's file stays text in every output, as the parsers of each format see it.

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseHTML } from "linkedom";
import { marked } from "marked";
import { describe, expect, it } from "vitest";
import { writeRunPage } from "../../bench/report/run-page.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import { latexText } from "../../src/tools/benchmark/report/latex-text.ts";
import { cellsOf } from "../../src/tools/cells.ts";
import { csvField, markdownLine } from "../../src/tools/escape.ts";
import { runSync } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";
import { costing, ownFiles, syntheticRun } from "./synthetic-run.ts";

/** Each name, and how it is shown if that differs. */
const NAMES: readonly (readonly [name: string, shown?: string])[] = [
  ["=a&b <i>x</i> &amp;.ts"],
  ["+\"a\", 'b'; 5%#_|.ts"],
  ["-`a``b` ~c~ *d* $&$.ts"],
  ["@[a](b) \\{}^x^.ts"],
  ["a@b.ts www.c.ts"],
  ['x fill="var(--y)".ts'],
  ["\ta\r\n\n# b\u001b\u202e.ts", " a  # b\ufffd\ufffd.ts"],
  ["u\u0308 αΩ ąż рафт.ts"],
  ["漢字 👩‍💻 q\u0323\u0307.ts"],
];

const names = NAMES.map(([name]) => name);
const shown = NAMES.map(([name, text = name]) => text);

async function run(files: readonly string[] = names, options: Record<string, string> = {}) {
  return syntheticRun(
    await ownFiles(files, { only: "throughput", ...options }),
    costing({ yours: [2] }),
  );
}

const lacks = (program: string): boolean => spawnSync(program, ["--version"]).status !== 0;

/** Returns the value of a Python expression over `text`. */
function python(expression: string, text: string): unknown {
  const program = `import csv, io, json, sys, xml.etree.ElementTree as xml
text = sys.stdin.buffer.read().decode()
print(json.dumps(${expression}))`;
  const { stdout, stderr } = runSync("python3", ["-c", program], {
    input: text,
  });
  expect(stderr).toBe("");
  return JSON.parse(stdout);
}

function textsOf(html: string, selector: string): readonly string[] {
  const { document } = parseHTML(html);
  return [...document.querySelectorAll(selector)].map(({ textContent }) => textContent ?? "");
}

it("the terminal shows no control character, and aligns wide characters", async () => {
  expect((await run()).screen).not.toMatch(/[^\P{Control}\n]/u);
  const { screen } = await run([
    "漢字漢字漢字.ts",
    "u\u0308u\u0308u\u0308u\u0308u\u0308u\u0308.ts",
  ]);
  const [head = "", line = ""] = screen.split("\n\n")[1]?.split("\n") ?? [];
  expect(cellsOf(head.replace(/verdict$/, ""))).toBe(cellsOf(line.replace(/slower$/, "")));
});

describe("CSV", () => {
  it.skipIf(lacks("python3"))(
    "keeps each name, after an apostrophe if it is like a formula",
    async () => {
      const records = python(
        "list(csv.DictReader(io.StringIO(text, newline=''), strict=True))",
        toCsv([(await run()).findings]),
      ) as Record<string, string>[];
      expect(new Set(records.map(({ program }) => program))).toEqual(
        new Set(names.map((name, i) => ([0, 1, 2, 3, 6].includes(i) ? `'${name}` : name))),
      );
      expect(records.flatMap(Object.values).filter((field) => /^\s*[=+@-]/.test(field))).toEqual(
        [],
      );
    },
  );

  it("leaves a negative number a number", () => {
    expect([csvField(-1.5), csvField("-1.5"), csvField(" =1")]).toEqual(["-1.5", "'-1.5", "' =1"]);
  });
});

describe("Markdown", () => {
  it("has each name in one cell, and no markup but its tables and the command", async () => {
    const html = await marked.parse(toMarkdown([(await run()).findings]));
    expect(textsOf(html, "th")[2]).toBe(shown[0]);
    expect(textsOf(html, "td:nth-child(2)").slice(0, names.length - 1)).toEqual(
      shown.slice(1).map((name) => `against ${name}`),
    );
    expect(textsOf(html, "code")).toEqual([`npm run bench -- ${shown.join(" ")}`]);
    expect(new Set(html.match(/(?<=<)\w+/g))).toEqual(
      new Set(["table", "thead", "tbody", "tr", "th", "td", "p", "code"]),
    );
  });

  it.each(["# a", "- a", "+ a", "1. a", "2) a", "===", "> a", "```"])(
    "does not start a block with %j",
    async (line) => {
      const html = await marked.parse(`Before\n${markdownLine(line)}`);
      expect(textsOf(html, "p")).toEqual([`Before\n${line}`]);
    },
  );
});

it.skipIf(lacks("python3")).each([{}, { nodes: "3,5" }])(
  "the page of a run with %j has each name as text, and its SVG files are well-formed",
  async (options) => {
    const { findings } = await run(names, options);
    const file = await writeRunPage([findings], join(folderWith({}), "run.json"));
    const html = readFileSync(file, "utf8");
    expect(new Set(textsOf(html, 'td[data-label="program"]'))).toEqual(
      new Set(shown.slice(1).map((name) => `against ${name}`)),
    );
    expect(textsOf(html, "th")).toContain(shown[0]);
    expect(textsOf(html, "main nav a")).toEqual(textsOf(html, "main h2"));
    const markup = textsOf(html, "main :is(a:not(nav > a), i, em, del, code)");
    expect(new Set(markup)).toEqual(new Set(["SVG file"]));

    const charts = readdirSync(dirname(file))
      .filter((name) => name.endsWith(".svg"))
      .map((name) => readFileSync(join(dirname(file), name), "utf8"));
    const descriptions = python(
      "[xml.fromstring(svg).get('aria-label') for svg in json.loads(text)]",
      JSON.stringify(charts),
    ) as string[];
    expect(descriptions.length).toBeGreaterThan(2);
    for (const description of descriptions)
      for (const name of shown) expect(description).toContain(name);
  },
);

describe("LaTeX", () => {
  it.each([
    ["u\u0308ü", '\\"{u}\\"{u}'],
    ["íçł", "\\'{\\i}\\c{c}\\l{}"],
    ["αΩΑ", "$\\alpha$$\\Omega$A"],
    ["ж", "\\unicodechar{0436}{ж}"],
    ['a--b"a', 'a-{}-b"{}a'],
    ["[1]\n\n", "{[}1]  "],
  ])("writes %j as %s", (text, latex) => {
    expect(latexText(text)).toBe(latex);
  });

  it.skipIf(lacks("pdflatex"))("compiles, fits the page and loses no character", async () => {
    const tables = toLatex([(await run()).findings, (await run(names.slice(-2))).findings]);
    const characters = Array.from(
      { length: 0x530 },
      (_, i) => `${latexText(String.fromCodePoint(i))}\\par`,
    );
    const cwd = folderWith({
      "paper.tex": `\\documentclass{article}\\tracinglostchars=2\\begin{document}\n${tables}\n${characters.join("\n")}\\end{document}`,
    });
    const { status, stdout } = runSync("pdflatex", ["-interaction=nonstopmode", "paper.tex"], {
      cwd,
    });
    expect([status, stdout.match(/^(Overfull|Missing character|!).*/gm)]).toEqual([0, null]);
  });
});
