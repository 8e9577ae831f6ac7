// The steps of every example contain its whole programs, and the READMEs are up to date.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseHTML } from "linkedom";
import { describe, expect, it } from "vitest";
import { citationsIn } from "../../site/examples/citations.ts";
import { contentsPage, contentsReadme } from "../../site/examples/contents.ts";
import { examplePage, introductionOf } from "../../site/examples/page.ts";
import { exampleReadme } from "../../site/examples/readme.ts";
import { variantPages } from "../../site/examples/variants.ts";
import { siteLinks } from "../../site/guides/links.ts";
import { PAPER_SOURCE } from "../../site/paper/paper.ts";
import { type Example, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { StepError, stepsOf } from "../../src/tools/cli/examples/steps.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";

const examples = readExamples();
const citations = citationsIn(readText(join(ROOT, PAPER_SOURCE)));

describe("the steps of an example", () => {
  it.each(examples.map((example) => [example.folder, example] as const))(
    "contain all of its programs: %s",
    (_folder, example) => {
      const steps = stepsOf(ROOT, example);
      expect(steps.length).toBeGreaterThan(2);
      for (const program of example.programs) {
        const code = steps.map((step) => step.code[program.language.name] ?? "").join("\n");
        const words = (text: string) => text.split(/\s+/).filter((word) => word !== "");
        const whole = words(program.source);
        expect(words(code)).toEqual(whole.slice(whole.length - words(code).length));
        expect(introductionOf(program)).not.toBe("");
      }
    },
  );

  it("throw an error if a program has no line at which a step begins", () => {
    const [first] = examples;
    const programs = first?.programs.map((program) => ({ ...program, source: "// One.\n" })) ?? [];
    expect(() => stepsOf(ROOT, { ...(first as Example), programs })).toThrow(StepError);
  });
});

it("reads the same example and steps from a CRLF checkout", () => {
  const example = examples.find(({ name }) => name === "raft") as Example;
  const folder = join("examples", example.folder);
  const files = readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(
      ({ name }) =>
        [join(folder, name), readText(join(ROOT, folder, name)).replaceAll("\n", "\r\n")] as const,
    );
  const root = folderWith(Object.fromEntries(files));
  expect(readExamples(root)).toEqual([{ ...example, chapter: "" }]);
  expect(stepsOf(root, example)).toEqual(stepsOf(ROOT, example));
});

describe("the README of an example", () => {
  function listingsIn(markdown: string): string[] {
    return [...markdown.matchAll(/^```(?:ts|go|python)\n(.*?)\n```$/gms)].map(
      ([, code = ""]) => code,
    );
  }

  const readmeOf = (folder: string): string =>
    readText(join(ROOT, "examples", folder, "README.md"));

  it.each([
    ["05-lock", "mutex.lock()", "lock.acquire()"],
    ["06-restartable-timer", "timer.reset(", "await silent.wait()"],
    ["07-replicated-status", "console.log(", "console.log("],
    ["08-request-votes", "waitForMajority", "waitForMajority"],
    ["30-lost-update", "addUnprotected", "addUnprotected"],
  ])("opens with both TypeScript programs of %s", (folder, goroutines, threads) => {
    const [first, second] = listingsIn(readmeOf(folder));
    expect(first).toContain(goroutines);
    expect(second).toContain(threads);
  });

  it.each([
    ["01-goroutine", "go func() {", "go(() => {"],
    ["02-operation-done", "<-operationDone", "operationDone.recv()"],
    ["03-server-thread", "class ServerThread(Thread)", "class ServerThread extends Thread"],
  ])("opens %s with the paper's listing, beside its port", (folder, listing, port) => {
    const [before = "", left = "", right = ""] = readmeOf(folder).split("<td");
    expect(listingsIn(before)).toEqual([]);
    expect(left).toContain("Kiederle's listing");
    expect(listingsIn(left)[0]).toContain(listing);
    expect(listingsIn(right)[0]).toContain(port);
  });

  it("abridges only a long output", () => {
    expect(readmeOf("03-server-thread")).toContain("1\nThread finished\n(and 30 more lines)\n");
    expect(readmeOf("25-dining-philosophers-deadlock")).not.toContain("more lines");
  });

  it("shows the same parts of the small Raft in every language", () => {
    for (const code of listingsIn(readText(join(ROOT, "examples/10-raft/README.md"))))
      expect(code).toMatch(/\b(run|receive)\(.*\bpropose\(/s);
  });

  it.each(examples)("shows its current code and output: $folder", (example) => {
    const file = join(ROOT, "examples", example.folder, "README.md");
    const steps = stepsOf(ROOT, example);
    const readme = exampleReadme(readText(file), example, steps, citations.get(example.folder));
    expect(readText(file), "run: npm run generate").toBe(readme);
    const excerpts = listingsIn(readme);
    expect(excerpts).toHaveLength(4);
    for (const { file, source } of example.programs) {
      const imports = source.match(/^(import|from \S+ import|\} from) .*/gm);
      const [excerpt] = listingsIn(readme.slice(readme.indexOf(`rom [${file}]`)));
      expect(excerpt?.split("\n")).toEqual(expect.arrayContaining(imports as string[]));
    }
    for (const code of excerpts) {
      expect(code).not.toBe("");
      expect(code.split("{").length, `balanced braces in\n${code}`).toBe(code.split("}").length);
    }
    expect(example.notes).not.toEqual([]);
    expect(example.notes.join()).not.toMatch(/```|<!--|## /);
  });

  it.each(["09-election", "10-raft"])("shows the select loop of %s once", (folder) => {
    const readme = readText(join(ROOT, "examples", folder, "README.md"));
    expect(readme.match(/message: recv\(this\.#inbox\)/g)).toHaveLength(1);
  });

  it.each(examples)("links its programs: $folder", ({ folder, programs }) => {
    const readme = readText(join(ROOT, "examples", folder, "README.md"));
    for (const { file } of programs) expect(readme).toContain(`[${file}](${file})`);
  });
});

describe("the page of an example", () => {
  function bodyOf(name: string): string {
    const example = examples.find((each) => each.name === name) as Example;
    const steps = stepsOf(ROOT, example);
    return examplePage({ example, steps }).body;
  }

  it.each([
    ["split-computation", "needs worker threads"],
    ["lost-update", "needs worker threads"],
    ["search-and-cancel", "needs worker threads"],
    ["heartbeat", "starts a simulation"],
    ["graceful-shutdown", "uses parts of Node"],
  ])("says that %s %s, and has no link to the playground", (name, reason) => {
    const body = bodyOf(name);
    expect(body).toContain(`does not open in the playground: it ${reason}`);
    expect(body).not.toContain("playground.html");
  });

  it.each(["lock", "operation-done"])("opens %s on goroutines beside threads", (name) => {
    expect(bodyOf(name)).toContain('id="view-typescript" checked');
  });

  it.each([
    ["goroutine", "goroutines", "go", "ts"],
    ["server-thread", "threads", "py", "threads"],
  ])("opens %s on the paper's listing, beside its port", (name, view, listing, port) => {
    const { document } = parseHTML(`<main>${bodyOf(name)}</main>`);
    const checked = [...document.querySelectorAll("[checked]")].map(({ id }) => id);
    expect(checked).toEqual([`view-${view}`, `single-${port}`]);
    const head = document.querySelector(`.heads > .${listing}`);
    expect(head?.textContent).toContain("Kiederle's listing");
    expect(head?.nextElementSibling?.className).toBe(port);
  });

  it("marks a caption that repeats its neighbour's, and has a heading for notes only if there are any", () => {
    expect(bodyOf("operation-done").match(/class="repeated"/g)).toHaveLength(2);
    expect(bodyOf("operation-done")).not.toContain('id="notes"');
    expect(bodyOf("goroutine")).not.toContain('class="repeated"');
    expect(bodyOf("goroutine")).toContain('id="notes"');
  });

  it("links to the playground if its programs run there", () => {
    const body = bodyOf("lock");
    expect(body.match(/Open in the playground/g)).toHaveLength(2);
    expect(body).not.toContain("does not open");
  });
});

it("the site has all six small Rafts in full, and the example links to them", () => {
  const example = examples.find(({ name }) => name === "raft") as Example;
  const options = { steps: [] };
  const { body } = examplePage({ ...options, example, links: siteLinks(ROOT) });
  const listings = variantPages(ROOT).flatMap((page) => {
    expect(body).toContain(`href="../${page.file}"`);
    const { document } = parseHTML(`<main>${page.body}</main>`);
    return [...document.querySelectorAll("pre")].map(({ textContent }) => `${textContent}\n`);
  });
  const files = ["raft.go", "variants/raft_mutex.go", "variants/raft_queue.py", "raft.py"];
  expect(listings).toEqual(files.map((file) => readText(join(ROOT, "examples/10-raft", file))));
});

it("a README follows the paper when a section gets a new title", () => {
  const example = examples[0] as Example;
  const link = `[it](../../examples/${example.folder})`;
  const renamed = citationsIn(
    `# Paper\n\n## Intro\n\n### A new title\n\n${link}\n\n## Later\n\n${link}`,
  );
  const old = "# One\n\nShows one.\n\nOur paper discusses this example in [Old](x).\n";
  const paperLines = (cited: typeof renamed) =>
    exampleReadme(old, example, stepsOf(ROOT, example), cited.get(example.folder)).match(
      /^Our paper .*/gm,
    );
  expect(paperLines(renamed)).toEqual([
    "Our paper discusses this example in [A new title](../../docs/paper.md#a-new-title).",
  ]);
  expect(paperLines(new Map())).toBeNull();
});

describe("examples/README.md", () => {
  it("lists each example once and in reading order, as the site's list does", () => {
    const folders = examples.map(({ folder }) => folder);
    expect(contentsReadme(examples).match(/(?<=\]\()\d\d-[\w-]+/g)).toEqual(folders);
    expect(contentsPage(examples).body.match(/(?<=href=")\d\d-[\w-]+/g)).toEqual(folders);
  });

  it("is up to date", () => {
    expect(readText(join(ROOT, "examples/README.md")), "run: npm run generate").toBe(
      contentsReadme(examples),
    );
  });
});
