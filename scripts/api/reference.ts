// The reference pages of the manual, in Markdown. A page has the exports of its entry points in the order of topics.json.
// Options and errors need no topic: options stand with their function, and errors at the end.
// Corner cases that would crowd an editor's hover are in notes/, which has the closing chapters of a page under its name.

import { existsSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript-6";
import { type EntryPoint, REFERENCE_PAGES, type ReferencePage } from "../../site/api/pages.ts";
import { readText } from "../../src/tools/root.ts";
import { commentOf } from "./comments.ts";
import { declarationOf, Entries, headingOf, isDocumented, linkTo } from "./entries.ts";
import { type Export, isErrorClass, type Library, readLibrary } from "./exports.ts";
import { UNLISTED_TYPES } from "./pages.ts";
import topics from "./topics.json" with { type: "json" };

interface Chapter {
  readonly title: string;
  readonly entryPoint: EntryPoint;
  readonly exports: readonly Export[];
}

/**
 * Returns the text of each page by its path, for the checkout in `root`. Throws if an export has no topic, a topic names no
 * export, or a signature has a type that is explained nowhere.
 */
export function referencesOf(root: string): Map<string, string> {
  const library = readLibrary(root, Object.keys(topics));
  return new Map(
    REFERENCE_PAGES.map((page) => {
      const file = join(root, `scripts/api/notes/${page.name}.md`);
      const notes = existsSync(file) ? [readText(file).trim()] : [];
      const text = textOf(page, notes, library).replaceAll(`](${page.name}.md#`, "](#");
      return [`docs/${page.name}.md`, text];
    }),
  );
}

function textOf(page: ReferencePage, notes: readonly string[], library: Library): string {
  const { checker } = library;
  const own = library.exports.filter((each) =>
    page.entryPoints.some((name) => name === each.entryPoint),
  );
  const chapters = page.entryPoints.flatMap((entryPoint) => chaptersOf(entryPoint, own));
  const listed = chapters.flatMap(({ exports }) => exports);
  const entries = new Entries(checker, listed);
  const body = chapters.flatMap(({ title, entryPoint, exports }) => [
    `## ${title}`,
    ...importNote(entryPoint, page),
    ...exports.flatMap((each) => entries.of(each)),
  ]);
  const rest = own.filter(
    (each) => !listed.includes(each) && !entries.optionTypes.has(each.symbol),
  );
  const errors = rest.filter((each) => isErrorClass(each, checker));
  const unlisted = rest.filter((each) => !errors.includes(each));
  if (unlisted.length > 0)
    throw new Error(
      `add ${unlisted.map(({ name }) => name).join(", ")} to scripts/api/topics.json`,
    );
  const hasOutput = body.some((paragraph) => paragraph.includes("// =>"));
  return `${[
    `# ${page.title}`,
    page.opening + (hasOutput ? "\nIn the examples, `// =>` gives the output." : ""),
    `<!-- npm run generate writes this page from the comments in the source${notes.length === 0 ? "" : " and scripts/api/notes"}. -->`,
    contentsOf(chapters),
    ...notes.map(contentsOfNotes),
    ...body,
    ...errorChapter(errors, page, library),
    ...notes,
    "## Types in the signatures",
    table(["Name", "Meaning"], typeRows(entries.signatures, own, library)),
  ].join("\n\n")}\n`;
}

function chaptersOf(entryPoint: EntryPoint, all: readonly Export[]): Chapter[] {
  return Object.entries<string[]>(topics[entryPoint]).map(([title, names]) => {
    const exports = names.flatMap((name) => {
      const found = all.filter(
        (each) => each.entryPoint === entryPoint && each.name.replace(/\..*/, "") === name,
      );
      if (found.length === 0) throw new Error(`remove ${name} from scripts/api/topics.json`);
      return found;
    });
    return { title, entryPoint, exports };
  });
}

function contentsOf(chapters: readonly Chapter[]): string {
  const rows = chapters.map(({ title, exports }) => [
    linkTo(title),
    exports.map((each) => linkTo(headingOf(each))).join(", "),
  ]);
  return table(
    ["Topic", "Exports"],
    [...rows, [linkTo("Errors"), "one class for each kind of failure"]],
  );
}

function contentsOfNotes(notes: string): string {
  const links = (notes.match(/(?<=^## ).*/gm) ?? []).map((title) => linkTo(title));
  return `Limits and corner cases are at the end of the page: ${links.join(", ")}.`;
}

/** A table of errors for each entry point, and one of their properties. A comment of several paragraphs continues below. */
function errorChapter(
  errors: readonly Export[],
  page: ReferencePage,
  { checker }: Library,
): string[] {
  const sorted = errors.toSorted((a, b) => a.name.localeCompare(b.name, "en"));
  const rowOf = ({ name, symbol }: Export): string[] => {
    const base = checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes()?.[0]?.symbol;
    const heritage = errors.some((each) => each.symbol === base)
      ? `Extends \`${base?.name}\`.`
      : "";
    return [`\`${name}\``, `${summaryOf(symbol)} ${heritage}`];
  };
  const classes = page.entryPoints.flatMap((entryPoint) => {
    const rows = sorted.filter((each) => each.entryPoint === entryPoint).map(rowOf);
    if (rows.length === 0) return [];
    return [...importNote(entryPoint, page), table(["Class", "Meaning"], rows)];
  });
  const properties = sorted.flatMap(({ name, symbol }) =>
    [...(symbol.members?.values() ?? [])]
      .filter((member) => member.flags & ts.SymbolFlags.Property && isDocumented(member))
      .map((member) => [`\`${name}.${member.name}\``, summaryOf(member)]),
  );
  const details = errors.flatMap(({ name, symbol }) => {
    const { text } = commentOf(declarationOf(symbol));
    return text.length > 1 ? [`### \`${name}\``, ...text] : [];
  });
  return [
    "## Errors",
    ...classes,
    ...(properties.length === 0
      ? []
      : ["### Properties of errors", table(["Property", "Meaning"], properties)]),
    ...details,
  ];
}

function importNote(entryPoint: EntryPoint, page: ReferencePage): string[] {
  return entryPoint === page.entryPoints[0] ? [] : [`Import these from \`${entryPoint}\`.`];
}

function summaryOf(symbol: ts.Symbol): string {
  return commentOf(declarationOf(symbol)).text[0] ?? "";
}

/** Explains the types that the signatures use, and that neither the page nor the language defines. */
function typeRows(
  signatures: readonly string[],
  own: readonly Export[],
  library: Library,
): string[][] {
  const code = signatures.join("\n").replace(/".*?"/g, "");
  const isKnown = (name: string): boolean =>
    own.some((each) => each.name.replace(/.*\./, "") === name) ||
    name === "AbortSignal" ||
    library.checker.resolveName(name, undefined, ts.SymbolFlags.All, false) !== undefined;
  // This skips type parameters, which are single letters, and the names of properties and methods.
  const names = [...new Set(code.match(/(?<![.\w])[A-Z][a-z]\w*\b(?!\??: |\()/g))].sort();
  return names
    .filter((name) => !isKnown(name))
    .map((name) => {
      const meaning = UNLISTED_TYPES[name];
      if (meaning !== undefined) return [`\`${name}\``, meaning];
      const core = library.exports.find(
        (each) => each.entryPoint === "goroutine-kit" && each.name === name,
      );
      if (core === undefined) throw new Error(`explain the type ${name} in scripts/api/pages.ts`);
      return [
        linkTo(headingOf(core), "api.md"),
        summaryOf(core.symbol).replace(/(?<=\.)\s.*/s, ""),
      ];
    });
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const lineOf = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replace(/\s+/g, " ").trim().replaceAll("|", "\\|")).join(" | ")} |`;
  return [lineOf(header), `|${"---|".repeat(header.length)}`, ...rows.map(lineOf)].join("\n");
}
