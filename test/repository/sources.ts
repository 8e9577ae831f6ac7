// The source files of this repository and their imports. They are parsed with oxc, since TypeScript 7 has no
// JavaScript API.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { parseSync } from "oxc-parser";

/** The repository's root. */
export const root: string = resolve(import.meta.dirname, "../..");

/** A file and its relative path, with forward slashes. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

/** Reports whether a file manager has left this file. macOS writes `._name` beside `name` on a foreign disk. */
function isLitter(name: string): boolean {
  return /^(\._.*|\.DS_Store|Thumbs\.db|desktop\.ini)$/.test(name);
}

/** The names in a folder of the repository, without a file manager's. */
export function namesIn(folder: string): string[] {
  return readdirSync(resolve(root, folder)).filter((name) => !isLitter(name));
}

/** All files below `folders` in `base` whose names end in one of `endings`, sorted. */
export function sourceFiles(
  base: string,
  folders: readonly string[],
  endings: readonly string[] = [".ts", ".mjs"],
): SourceFile[] {
  const found: SourceFile[] = [];
  for (const folder of folders) {
    if (!existsSync(join(base, folder))) continue;
    for (const entry of readdirSync(join(base, folder), { recursive: true, withFileTypes: true })) {
      if (!entry.isFile() || isLitter(entry.name)) continue;
      if (!endings.some((ending) => entry.name.endsWith(ending))) continue;
      const absolute = join(entry.parentPath, entry.name);
      const path = relative(base, absolute).split(sep).join("/");
      if (/(^|\/)(node_modules|dist)\//.test(path)) continue;
      found.push({ path, text: readFileSync(absolute, "utf8") });
    }
  }
  return found.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** A node of the syntax tree. */
export interface Node {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** Every node of a file's syntax tree, parents before children. */
function* nodes(file: SourceFile): Generator<Node> {
  const { program, errors } = parseSync(file.path, file.text);
  const [error] = errors;
  if (error !== undefined) throw new SyntaxError(`${file.path}: ${error.message}`);
  const stack: unknown[] = [program];
  for (let value = stack.pop(); value !== undefined; value = stack.pop()) {
    if (Array.isArray(value)) {
      for (const element of value.toReversed()) if (element) stack.push(element);
      continue;
    }
    if (!isNode(value)) continue;
    yield value;
    for (const child of Object.values(value).toReversed()) {
      if (typeof child === "object" && child !== null) stack.push(child);
    }
  }
}

/**
 * The modules that a file refers to: by `import`, re-export, `import("...")` of a value or a type,
 * `process.getBuiltinModule("...")`, or `new URL("...", import.meta.url)`, which starts workers.
 */
export function imports(file: SourceFile): string[] {
  const specifiers = new Set<string>();
  for (const node of nodes(file)) {
    const specifier = specifierOf(node);
    if (specifier !== undefined) specifiers.add(specifier);
  }
  return [...specifiers];
}

function specifierOf(node: Node): string | undefined {
  switch (node.type) {
    case "ImportDeclaration":
    case "ExportNamedDeclaration":
    case "ExportAllDeclaration":
    case "ImportExpression":
    case "TSImportType":
      return literal(node["source"]);
    case "TSExternalModuleReference":
      return literal(node["expression"]);
    case "CallExpression": {
      const { callee } = node;
      const name = isNode(callee) && isNode(callee["property"]) ? callee["property"]["name"] : "";
      if (name !== "getBuiltinModule") return undefined;
      return literal((node["arguments"] as readonly unknown[])[0]);
    }
    case "NewExpression": {
      const [first, second] = node["arguments"] as readonly unknown[];
      if (!isNode(node["callee"]) || node["callee"]["name"] !== "URL") return undefined;
      const path = literal(first) ?? "";
      const isModule =
        isNode(second) && second.type === "MemberExpression" && /\.[cm]?[jt]s$/.test(path);
      return isModule ? path : undefined;
    }
    default:
      return undefined;
  }
}

function literal(value: unknown): string | undefined {
  if (!isNode(value) || value.type !== "Literal") return undefined;
  return typeof value["value"] === "string" ? value["value"] : undefined;
}

function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "type" in value;
}
