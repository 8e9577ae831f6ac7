// Reads the exports of entry points with the compiler. It leaves out the internals that a release has exported, which
// leaked.json lists as patterns of their full names, and the types that are exported only for the compiler.

import { join } from "node:path";
import ts from "typescript-6";
import leaked from "./leaked.json" with { type: "json" };
import { isSignatureType } from "./signature-types.ts";
import { entryPoints } from "./surface.ts";

export interface Export {
  readonly entryPoint: string;
  /** With its namespace, if it has one: `errgroup.Group`. */
  readonly name: string;
  readonly symbol: ts.Symbol;
}

export interface Library {
  readonly checker: ts.TypeChecker;
  readonly exports: readonly Export[];
}

/** Reads the entry points with these import names from the checkout in `root`. */
export function readLibrary(root: string, names: readonly string[]): Library {
  const files = entryPoints(root)
    .filter(([name]) => names.includes(name))
    .map(([name, path]) => [name, join(root, `src/${path}.ts`)] as const);
  const program = ts.createProgram(
    files.map(([, file]) => file),
    { module: ts.ModuleKind.NodeNext, lib: ["lib.esnext.d.ts"], types: [], strict: true },
  );
  const checker = program.getTypeChecker();
  const exportsOf = (module: ts.Symbol, entryPoint: string, prefix: string): Export[] =>
    checker.getExportsOfModule(module).flatMap((exported) => {
      if (isSignatureType(exported)) return [];
      const name = prefix + exported.name;
      const isAlias = exported.flags & ts.SymbolFlags.Alias;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.Module) return exportsOf(symbol, entryPoint, `${name}.`);
      return isLeaked(entryPoint, name) ? [] : [{ entryPoint, name, symbol }];
    });
  const exports = files.flatMap(([name, file]) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module`);
    return exportsOf(module, name, "");
  });
  return { checker, exports };
}

export function isLeaked(entryPoint: string, name: string): boolean {
  return leaked.some((pattern) => new RegExp(pattern).test(`${entryPoint}.${name}`));
}

export function isClass({ symbol }: Export): boolean {
  return (symbol.flags & ts.SymbolFlags.Class) !== 0;
}

export function isDeprecated({ symbol }: Export): boolean {
  const isMarked = (each: ts.Declaration): boolean => ts.getJSDocDeprecatedTag(each) !== undefined;
  return symbol.declarations?.every(isMarked) === true;
}

/** Some of Python's errors have names like `Empty`, so this looks at the class and not at its name. */
export function isErrorClass(entry: Export, checker: ts.TypeChecker): boolean {
  const type = checker.getDeclaredTypeOfSymbol(entry.symbol);
  return isClass(entry) && type.getProperty("stack") !== undefined;
}
