// Lists what Node offers: its asynchronous functions from its type declarations, and all its functions from its own modules.

import { builtinModules } from "node:module";
import { parseSync } from "oxc-parser";
import { root, sourceFiles } from "../../repository/sources.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- the nodes have dozens of shapes.
type Syntax = any;

/** These need a flag, warn when they are loaded, or only repeat another module. */
const LEFT_OUT =
  /^(_.*|constants|domain|punycode|sys|wasi|(assert|path)\/.*|util\/types|node:(ffi|quic|vfs)|(stream|zlib)\/iter)$/;
const LEFT_OUT_TYPES = /\/(ts5\..*|ffi|quic|vfs|iter|inspector\.generated)\.d\.ts$/;

const ASYNC_RESULT = /^(Promise|PromiseLike|(NodeJS\.)?Async(Iter|Gen)\w+)</;
const CALLBACK = /^(callback|cb)$/;

/** Returns the functions that return a promise or an async iterator, or take a callback, as in `fs.ReadStream.close`. */
export function declaredAsyncFunctions(): string[] {
  const found = new Set<string>();
  const folder = `${root}/node_modules/@types/node`;
  for (const { path, text } of sourceFiles(folder, ["."], [".d.ts"])) {
    if (LEFT_OUT_TYPES.test(`/${path}`)) continue;
    const isAsync = ({ params = [], returnType }: Syntax): boolean =>
      params.some(({ name = "" }: Syntax) => CALLBACK.test(name)) ||
      ASYNC_RESULT.test(text.slice(returnType?.typeAnnotation.start, returnType?.end ?? 0));
    const visit = (node: Syntax, owner: string): void => {
      if (node.declaration) return visit(node.declaration, owner);
      const name: string | undefined = (node.id ?? node.key)?.name;
      const members = node.body?.body ?? node.body;
      if (Array.isArray(members)) {
        const isOwner = /Class|Interface/.test(node.type);
        for (const each of members) visit(each, isOwner ? `${owner}.${name}` : owner);
      } else if (name && !/^(__|constructor$)/.test(name) && isAsync(node.value ?? node))
        found.add(`${owner}.${name}`);
    };
    visit(parseSync(path, text).program, path.replace(".d.ts", ""));
  }
  return [...found].sort();
}

/** The global objects that are namespaces of functions, or whose functions read a clock. */
const NAMESPACES =
  "Atomics Date Math Temporal WebAssembly AbortSignal crypto navigator performance";

/** Returns the names of the functions and classes of each module, and of the global objects. */
export function exportedFunctions(): Record<string, string[]> {
  const modules = builtinModules.filter((name) => !LEFT_OUT.test(name));
  const owners: [string, object][] = [
    ...modules.map((name): [string, object] => [name, process.getBuiltinModule(name) as object]),
    ...NAMESPACES.split(" ").map((name): [string, object] => [
      `globalThis.${name}`,
      Reflect.get(globalThis, name),
    ]),
    ["globalThis.Temporal.Now", Temporal.Now],
    ["globalThis.crypto.subtle", crypto.subtle],
    ["globalThis", globalThis],
  ];
  return Object.fromEntries(owners.map(([name, owner]) => [name, functionsOf(owner)]));
}

/** Calls no getter, since some warn. So a getter counts as a function. */
function functionsOf(owner: object): string[] {
  const prototype: object | null = Object.getPrototypeOf(owner);
  const isInstance = typeof owner === "object" && ![null, Object.prototype].includes(prototype);
  const descriptors = [owner, ...(isInstance ? [prototype] : [])].flatMap((each) =>
    Object.entries(Object.getOwnPropertyDescriptors(each)),
  );
  const names = descriptors
    .filter(([, { value, get }]) => typeof (value ?? get) === "function")
    .map(([name]) => name)
    .filter((name) => !/^(_|constructor$)/.test(name));
  return [...new Set(names)].sort();
}
