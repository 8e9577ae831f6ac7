// Selects the declarations to publish. The compiler declares all that a module exports, but `exports` in package.json
// lets a user reach only the entry points and the types that they mention.

import { dirname, join } from "node:path/posix";
import { type Directive, parseSync, type Statement } from "oxc-parser";

/** Stands for every name of a module. */
const ALL = "*";
const REFERENCES = /^\/\/\/ <reference .*\n/gm;

/** A top-level statement. It is published whole, so an import needs all the names that it lists. */
interface Part {
  /** With the comments before it. */
  readonly text: string;
  /** The names that it declares, imports or exports. Without any, it is published whenever its module is. */
  readonly names: readonly string[];
  /** The module that it imports from. Without one, `needs` are names of its own module. */
  readonly source: string | undefined;
  readonly needs: readonly string[];
}

/** Returns the text of each module that `entries` need, with only the statements that they need. */
export function reachableFrom(
  entries: Iterable<string>,
  read: (path: string) => string,
): Map<string, string> {
  const modules = new Map<string, { references: string; parts: readonly Part[] }>();
  const kept = new Set<Part>();

  function keep(path: string, names: readonly string[]): void {
    const module = modules.getOrInsertComputed(path, () => parse(read(path)));
    for (const part of module.parts) {
      const isNamed = names.includes(ALL) || part.names.some((name) => names.includes(name));
      if (kept.has(part) || (!isNamed && part.names.length > 0)) continue;
      kept.add(part);
      if (part.source === undefined) keep(path, part.needs);
      else if (part.source.startsWith("."))
        keep(join(dirname(path), part.source.replace(/\.[jt]s$/, "")), part.needs);
    }
  }

  for (const path of entries) keep(path, [ALL]);
  return new Map(
    [...modules].map(([path, { references, parts }]) => {
      const texts = parts.filter((part) => kept.has(part)).map((part) => part.text);
      return [path, `${references}${texts.join("").trimStart()}\n`];
    }),
  );
}

function parse(file: string): { references: string; parts: Part[] } {
  const text = file.replace(REFERENCES, "");
  const { body } = parseSync("module.d.ts", text).program;
  const parts = body.map((statement, i) => {
    const code = text.slice(statement.start, statement.end).replace(/\/\*\*.*?\*\//gs, "");
    if (code.includes('import(".')) throw new Error(`import this type by name: ${code}`);
    const source = "source" in statement ? statement.source?.value : undefined;
    return {
      text: text.slice(body[i - 1]?.end ?? 0, statement.end),
      names: namesOf(statement),
      source,
      needs: source === undefined ? (code.match(/[\w$]+/g) ?? []) : importsOf(statement),
    };
  });
  return { references: file.match(REFERENCES)?.join("") ?? "", parts };
}

function namesOf(statement: Statement | Directive): string[] {
  if (statement.type === "ImportDeclaration")
    return statement.specifiers.map(({ local }) => local.name);
  if (statement.type === "ExportNamedDeclaration")
    return statement.declaration === null
      ? statement.specifiers.map(({ exported }) => nameOf(exported))
      : namesOf(statement.declaration);
  if (statement.type === "ExportAllDeclaration")
    return statement.exported === null ? [] : [nameOf(statement.exported)];
  if (statement.type === "TSModuleDeclaration" && statement.global) return [];
  if (statement.type === "VariableDeclaration")
    return statement.declarations.map(({ id }) => nameOf(id));
  return "id" in statement && statement.id !== null ? [nameOf(statement.id)] : [];
}

function importsOf(statement: Statement | Directive): string[] {
  if (statement.type === "ImportDeclaration")
    return statement.specifiers.map((each) => ("imported" in each ? nameOf(each.imported) : ALL));
  if (statement.type === "ExportNamedDeclaration")
    return statement.specifiers.map(({ local }) => nameOf(local));
  return [ALL];
}

function nameOf(node: { readonly type: string; readonly name?: string }): string {
  if (node.name === undefined) throw new Error(`expected a name, but got ${node.type}`);
  return node.name;
}
