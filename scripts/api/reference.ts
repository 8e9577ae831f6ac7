// The reference of the main entry point as one Markdown page: its declarations and doc comments, in the order of
// topics.json. Errors need no topic; they share a table at the end.

import { join } from "node:path";
import ts from "typescript-6";
import { anchorOf } from "../../bench/report/document/document.ts";
import { isPublic } from "./surface.ts";
import topics from "./topics.json" with { type: "json" };

const OPENING = `# Core API on one page

This page describes everything that you can import from \`goroutine-kit\`, by topic. [The tutorial](tutorial.md) introduces the
main parts. For the other entry points, see their guides or the comments that your editor shows.

In the examples, \`// =>\` gives the output.

<!-- npm run generate writes this page from the comments in the source. -->`;

/** The types that appear in signatures, but are not exported. */
const HELPER_TYPES = `## Types in the signatures

These names appear in the signatures above, but you never need to write or import them.

| Name | Meaning |
|---|---|
| \`Nil\` | \`null\` or \`undefined\`, which stand for Go's nil channel |
| \`Uninferred<T>\` | \`T\`, but the compiler takes it from the channel rather than from the value |
| \`NumericEvent<C>\`, \`AnyEvent<C>\` | the event of a case whose key is a number, and that of any case |
| \`Steps<T>\` | the generator of a goroutine that returns \`T\` |
| \`Locked<T>\` | a plain, async or generator function that returns \`T\` |
| \`Lockable\` | a \`Mutex\`, an \`RWMutex\` or its \`rLocker()\`, or a lock that worker threads share |
| \`Acquirable\` | a \`Semaphore\`, or one that worker threads share |`;

/** The members that only the scheduler calls. */
const INTERNAL = /^(describe|perform|then)$/;

interface Export {
  /** With its namespace, if it has one: `errgroup.Group`. */
  readonly name: string;
  readonly symbol: ts.Symbol;
}

/** Returns the page for the checkout in `root`. Throws if an export has no topic, or a topic names no export. */
export function referenceOf(root: string): string {
  const file = join(root, "src/index.ts");
  const options = {
    module: ts.ModuleKind.NodeNext,
    lib: ["lib.esnext.d.ts"],
    types: [],
    strict: true,
  };
  const program = ts.createProgram([file], options);
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${file} is not a module`);

  const all = exportsOf(module, "", checker);
  const errors = all.filter(({ name }) => name.endsWith("Error"));
  const chapters = byTopic(all.filter((each) => !errors.includes(each)));
  const contents = chapters.map(([title, own]) => {
    const links = own.map((each) => linkTo(headingOf(each), `\`${each.name}\``));
    return `| ${linkTo(title, title)} | ${links.join(", ")} |`;
  });
  return `${[
    OPENING,
    [
      "| Topic | Exports |",
      "|---|---|",
      ...contents,
      "| [Errors](#errors) | one class for each kind of failure |",
    ].join("\n"),
    ...chapters.flatMap(([title, own]) => [
      `## ${title}`,
      ...own.flatMap((each) => entryOf(each, checker)),
    ]),
    "## Errors",
    errorTable(errors),
    HELPER_TYPES,
  ].join("\n\n")}\n`;
}

function exportsOf(module: ts.Symbol, prefix: string, checker: ts.TypeChecker): Export[] {
  return checker.getExportsOfModule(module).flatMap((exported) => {
    const name = prefix + exported.name;
    const isAlias = exported.flags & ts.SymbolFlags.Alias;
    const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
    return symbol.flags & ts.SymbolFlags.Module
      ? exportsOf(symbol, `${name}.`, checker)
      : [{ name, symbol }];
  });
}

function byTopic(all: readonly Export[]): [title: string, own: Export[]][] {
  const listed = Object.values(topics).flat();
  const headOf = ({ name }: Export) => name.replace(/\..*/, "");
  const unlisted = all.map(headOf).filter((name) => !listed.includes(name));
  const gone = listed.filter((name) => !all.some((each) => headOf(each) === name));
  if (unlisted.length > 0) throw new Error(`add ${unlisted.join(", ")} to scripts/api/topics.json`);
  if (gone.length > 0) throw new Error(`remove ${gone.join(", ")} from scripts/api/topics.json`);
  return Object.entries(topics).map(([title, names]) => [
    title,
    names.flatMap((name) => all.filter((each) => headOf(each) === name)),
  ]);
}

function isValue({ symbol }: Export): boolean {
  return (symbol.flags & ts.SymbolFlags.Value) !== 0;
}

function linkTo(heading: string, text: string): string {
  return `[${text}](#${anchorOf(heading)})`;
}

/** Headings of types and classes say so, since `chan` and `Chan` would have the same anchor. */
function headingOf(entry: Export): string {
  if (entry.symbol.flags & ts.SymbolFlags.Class) return `\`${entry.name}\` (class)`;
  return `\`${entry.name}\`${isValue(entry) ? "" : " (type)"}`;
}

/** The paragraphs of an export. */
function entryOf(entry: Export, checker: ts.TypeChecker): string[] {
  const { name, symbol } = entry;
  const heading = `### ${headingOf(entry)}`;
  const hasMembers = symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface);
  if (!hasMembers) return [heading, ...described(name, symbol, checker)];
  const [declaration] = symbol.declarations ?? [];
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const inherited = type.getBaseTypes()?.flatMap((base) => base.getProperties()) ?? [];
  const members = type
    .getProperties()
    .filter((member) => isValue(entry) || member.declarations?.[0]?.parent === declaration)
    // An override without a comment has that of its base class.
    .flatMap(
      (member) =>
        [member, ...inherited].find((each) => each.name === member.name && isDocumented(each)) ??
        [],
    );
  const constructorSymbol = symbol.members?.get(ts.InternalSymbolName.Constructor);
  return [
    heading,
    ...(declaration === undefined
      ? []
      : [...basesOf(declaration, inherited), ...commentOf(declaration)]),
    ...(constructorSymbol !== undefined && isDocumented(constructorSymbol)
      ? described(`new ${name}`, constructorSymbol, checker)
      : []),
    ...members.flatMap((member) => described(`${name}.${member.name}`, member, checker)),
  ];
}

function basesOf(declaration: ts.Declaration, inherited: readonly ts.Symbol[]): string[] {
  if (!ts.isInterfaceDeclaration(declaration)) return [];
  const bases = declaration.heritageClauses?.flatMap(({ types }) =>
    types.map((type) => `\`${type.getText()}\``),
  );
  const names = new Set(inherited.filter(isDocumented).map(({ name }) => `\`${name}\``));
  const members =
    names.size === 0 ? "" : `, and so has ${new Intl.ListFormat("en-GB").format(names)}`;
  return bases === undefined ? [] : [`Extends ${bases.join(" and ")}${members}.`];
}

function isDocumented(symbol: ts.Symbol): boolean {
  const [declaration] = symbol.declarations ?? [];
  if (declaration === undefined || !isPublic(symbol) || INTERNAL.test(symbol.name)) return false;
  const comment = rawCommentOf(declaration);
  return comment !== "" && !comment.includes("@internal");
}

/** The signature and the comment of each overload. One that repeats an earlier signature is left out. */
function described(name: string, symbol: ts.Symbol, checker: ts.TypeChecker): string[] {
  const declarations = symbol.declarations ?? [];
  const overloads = declarations.filter((each) => !("body" in each && each.body !== undefined));
  const blocks: { signatures: string[]; comment: string[] }[] = [];
  for (const declaration of overloads.length > 0 ? overloads : declarations) {
    // These two only steer the compiler, and mean nothing to a caller.
    const signature = signatureOf(name, declaration, checker).replace(
      " & { valueOf?: unknown }",
      "",
    );
    if (signature.includes("LastResort<")) continue;
    if (blocks.some(({ signatures }) => signatures.includes(signature))) continue;
    const comment = commentOf(declaration);
    const previous = comment.length === 0 ? blocks.at(-1) : undefined;
    if (previous === undefined) blocks.push({ signatures: [signature], comment });
    else previous.signatures.push(signature);
  }
  return blocks.flatMap(({ signatures, comment }) => [fenced(signatures.join("\n")), ...comment]);
}

function signatureOf(name: string, declaration: ts.Declaration, checker: ts.TypeChecker): string {
  if (ts.isTypeAliasDeclaration(declaration)) {
    return declaration.getText().replace(/^export |;$|^ *\/[/*].*\n/gm, "");
  }
  if (ts.isFunctionLike(declaration) && !ts.isAccessor(declaration)) {
    const { typeParameters, parameters, type } = declaration;
    const generics = typeParameters
      ? `<${typeParameters.map((each) => each.getText()).join(", ")}>`
      : "";
    const list = parameters.map((each) => each.getText()).join(", ");
    return `${name}${generics}(${list})${type ? `: ${type.getText()}` : ""}`.replace(
      /\s*\n\s*/g,
      " ",
    );
  }
  const { type, questionToken } = declaration as ts.PropertySignature;
  const text = type?.getText() ?? checker.typeToString(checker.getTypeAtLocation(declaration));
  return `${name}${questionToken ? "?" : ""}: ${text}`;
}

function fenced(code: string): string {
  return `\`\`\`ts fragment\n${code}\n\`\`\``;
}

function rawCommentOf(declaration: ts.Declaration): string {
  const comment = ts.getJSDocCommentsAndTags(declaration).findLast(ts.isJSDoc);
  return (comment?.getText() ?? "")
    .replaceAll("\r\n", "\n")
    .replace(/^\/\*\*|\*\/$|^ *\*(?!\/) ?/gm, "")
    .trim();
}

/** A doc comment as paragraphs: its text, a list of its parameters and errors, and its examples. */
function commentOf(declaration: ts.Declaration): string[] {
  const [text = "", ...tags] = `\n${rawCommentOf(declaration)}`
    .replaceAll("```ts\n", "```ts fragment\n")
    .replace(/\{@link (\S+?)\}/g, "`$1`")
    .split("\n@");
  const examples = tags.filter((tag) => tag.startsWith("example"));
  const items = tags
    .filter((tag) => !examples.includes(tag))
    .map((tag) =>
      `- ${tag.replace(/\s+/g, " ").trim()}`
        .replace(/^- (?:param|typeParam) (\w+)/, "- `$1`")
        .replace(/^- deprecated/, "- Deprecated.")
        .replace(/^- (\w)/, (_, initial: string) => `- ${initial.toUpperCase()}`)
        .replace(/\{(\w+)\}/g, "`$1`"),
    );
  return [text, items.join("\n"), ...examples.map((tag) => tag.slice("example".length))]
    .map((paragraph) => paragraph.trim())
    .filter((paragraph) => paragraph !== "");
}

function errorTable(errors: readonly Export[]): string {
  const rows = errors.map(({ name, symbol: { declarations: [declaration] = [] } }) => {
    const [text = ""] = declaration === undefined ? [] : commentOf(declaration);
    return `| \`${name}\` | ${text.replace(/^- /, "").replace(/\s+/g, " ").replaceAll("|", "\\|")} |`;
  });
  return ["| Class | Meaning |", "|---|---|", ...rows.sort()].join("\n");
}
