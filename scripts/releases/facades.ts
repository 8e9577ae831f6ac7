// Lets the tests of an old release run against another version of the package. Those tests import files from src, so
// each of these files is replaced by a facade: a module with the same exports, which re-exports the public ones from
// the installed package. The tests can then reach only public names.
//
// Invariant: a facade has every export of its module. A public one comes from the package, and a constant made of
// literals keeps its value. Any other throws when it is used, except for the commands and a few helpers of the tests.

import { copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import ts from "typescript-6";
import { entryPoints } from "../api/surface.ts";
import { commandFacades, commandModule } from "./commands.ts";

/** The start of the error that the use of an internal name throws. */
export const INTERNAL = "not public: ";

/**
 * The source of the fake that replaces an internal name. It throws when it is called or assigned to. Importing,
 * extending and destructuring it do not throw, since a test file may do that for the sake of just one of its tests.
 */
const internalModule = `
export function internal(name: string): any {
  function refuse(): never {
    throw new Error(${JSON.stringify(INTERNAL)} + name);
  }
  return new Proxy(refuse, {
    set: refuse,
    get(target, key) {
      if (key === "prototype") return target.prototype;
      return key === "then" ? undefined : internal(name + "." + String(key));
    },
  });
}
`;

/** Internal functions that only prepare a test's input, as a client of that release would. They keep their code. */
const keptHelpers = new Set(["describeAddress", "encodeCommand"]);

/** The internal function by which tests catch panics. From outside, a panic is an uncaught exception. */
const swapPanicHandler = `
let onPanic: any = null;
const caught = (error: any) => onPanic({ id: error.goroutine }, error.cause);
export function swapPanicHandler(handler: any): any {
  const before = onPanic;
  onPanic = handler;
  process.off("uncaughtException", caught);
  if (handler !== null) process.on("uncaughtException", caught);
  return before;
}`;

/** Tests compare the version in messages with this constant. */
const version = `import $manifest from "goroutine-kit/package.json" with { type: "json" };
export const VERSION = $manifest.version;`;

/** The way to import a public name: `name` from `entry`, and then its `member` if it is a namespace. */
interface PublicName {
  readonly entry: string;
  readonly name: string;
  readonly member?: string;
}

/** Overwrites each module in the folder `src` of `root`. */
export function writeFacades(root: string): void {
  const src = join(root, "src");
  const files = readdirSync(src, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => join(src, file));
  const program = ts.createProgram(files, { module: ts.ModuleKind.NodeNext, noLib: true });
  const checker = program.getTypeChecker();
  const moduleOf = (file: string): ts.Symbol | undefined =>
    checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile);

  const publicNames = new Map<ts.Symbol, PublicName>();
  for (const [entry, path] of entryPoints(root))
    for (const { name, target, isTypeOnly } of exportsOf(checker, moduleOf(`${src}/${path}.ts`))) {
      // A class that is exported only as a type cannot be constructed from outside.
      if (publicNames.has(target) || (isTypeOnly && isValue(target))) continue;
      publicNames.set(target, { entry, name });
      if (!(target.flags & ts.SymbolFlags.ValueModule)) continue;
      for (const each of exportsOf(checker, target))
        if (!publicNames.has(each.target))
          publicNames.set(each.target, { entry, name, member: each.name });
    }

  // Releases up to 0.8.0 have the commands directly in src.
  const cli = existsSync(join(src, "cli")) ? join(src, "cli") : join(src, "tools", "cli");
  const helper = join(src, "internal-name.ts");
  const commands = join(src, "installed-command.ts");
  for (const file of files) {
    const lines = exportsOf(checker, moduleOf(file)).map(({ name, target }) => {
      const known = publicNames.get(target);
      if (known !== undefined) return publicExport(name, target, known);
      if (name === "swapPanicHandler") return swapPanicHandler;
      if (name === "VERSION" && basename(file) === "copies.ts") return version;
      const command = commandFacades.get(`${pathFrom(cli, file)} ${name}`);
      if (command !== undefined)
        return `import * as $command from "./${pathFrom(dirname(file), commands)}";\n${command}`;
      if (!keptHelpers.has(name)) return internalExport(name, target);
      const kept = file.replace(/\.ts$/, ".kept.ts");
      copyFileSync(file, kept);
      return `export { ${name} } from "./${basename(kept)}";`;
    });
    const path = pathFrom(dirname(file), helper);
    writeFileSync(
      file,
      `import { internal as $internal } from "./${path}";\n${lines.join("\n")}\n`,
    );
  }
  writeFileSync(helper, internalModule);
  writeFileSync(commands, commandModule);

  // Otherwise the package's name would still mean these sources.
  const manifest = join(root, "package.json");
  const fields = JSON.parse(readFileSync(manifest, "utf8")) as object;
  writeFileSync(manifest, JSON.stringify({ ...fields, name: "release", exports: {} }));
}

function pathFrom(folder: string, file: string): string {
  return relative(folder, file).replaceAll(sep, "/");
}

interface Export {
  readonly name: string;
  /** The declaration behind all re-exports. */
  readonly target: ts.Symbol;
  readonly isTypeOnly: boolean;
}

function exportsOf(checker: ts.TypeChecker, module: ts.Symbol | undefined): Export[] {
  return (module === undefined ? [] : checker.getExportsOfModule(module)).map((symbol) => ({
    name: symbol.name,
    target: symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
    isTypeOnly: symbol.declarations?.some(ts.isTypeOnlyExportDeclaration) ?? false,
  }));
}

function isValue(symbol: ts.Symbol): boolean {
  return (symbol.flags & ts.SymbolFlags.Value) !== 0;
}

function publicExport(as: string, target: ts.Symbol, { entry, name, member }: PublicName): string {
  if (member === undefined)
    return `export ${isValue(target) ? "" : "type "}{ ${name} as ${as} } from "${entry}";`;
  return `import { ${name} as $${as} } from "${entry}";\nexport import ${as} = $${as}.${member};`;
}

function internalExport(name: string, target: ts.Symbol): string {
  const type = `export type ${name}<A = any, B = any, C = any> = any;`;
  if (!isValue(target)) return type;
  const declaration = target.valueDeclaration;
  const value = declaration && ts.isVariableDeclaration(declaration) && declaration.initializer;
  const isConstant =
    value && isLiteral(value) && (declaration.parent.flags & ts.NodeFlags.Const) > 0;
  return `${type}\nexport const ${name} = ${isConstant ? value.getText() : `$internal("${name}")`};`;
}

/** Reports whether an expression is a literal, or arithmetic on literals. */
function isLiteral(node: ts.Expression): boolean {
  if (ts.isBinaryExpression(node)) return isLiteral(node.left) && isLiteral(node.right);
  if (ts.isPrefixUnaryExpression(node)) return isLiteral(node.operand);
  return ts.isLiteralExpression(node);
}
