// Reads the exports of entry points with the compiler. It leaves out the types that are exported only for the compiler.

import { join } from "node:path";
import ts from "typescript-6";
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
      return [{ entryPoint, name, symbol }];
    });
  const exports = files.flatMap(([name, file]) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module`);
    return exportsOf(module, name, "");
  });
  return { checker, exports };
}

export function isClass({ symbol }: Export): boolean {
  return (symbol.flags & ts.SymbolFlags.Class) !== 0;
}

/** Some of Python's errors have names like `Empty`, so this looks at the class and not at its name. */
export function isErrorClass(entry: Export, checker: ts.TypeChecker): boolean {
  const type = checker.getDeclaredTypeOfSymbol(entry.symbol);
  return isClass(entry) && type.getProperty("stack") !== undefined;
}
