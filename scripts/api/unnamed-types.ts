// Finds the types that an entry point's signatures mention, but that it does not export. A project that emits
// declarations cannot export a value of such a type, since the compiler has no name for it.
//
// This reads the declarations of an installed package, as its users' compilers do. It follows each type into its
// members, since a program can export those too.

import { readFileSync, realpathSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import ts from "typescript-6";

/** The machinery that only the library passes to its own methods and constructors. A program never holds these. */
const MACHINERY = new Set([
  "Agent",
  "AnyGoroutine",
  "Case",
  "Endpoint",
  "Goroutine",
  "Kind",
  "LockSteps",
  "Plan",
  "PoolProcess",
  "SharedLocation",
  "Watches",
]);

export interface UnnamedType {
  readonly entryPoint: string;
  readonly condition: "import" | "require";
  readonly name: string;
  /** The first declaration that mentions it, such as `Ticker.c`. */
  readonly place: string;
}

interface Manifest {
  readonly name: string;
  readonly exports: Record<string, { types?: { default: string; require: string } }>;
}

/** Checks every entry point of the package in `folder`, for both `import` and `require`. */
export function unnamedTypes(folder: string): UnnamedType[] {
  const root = realpathSync(folder);
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as Manifest;
  const entries = Object.entries(manifest.exports).flatMap(([subpath, { types }]) => {
    const entryPoint = manifest.name + subpath.slice(1);
    if (types === undefined) return [];
    return [
      { entryPoint, condition: "import" as const, file: join(root, types.default) },
      { entryPoint, condition: "require" as const, file: join(root, types.require) },
    ];
  });
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { module: ts.ModuleKind.NodeNext, noLib: true, types: [] },
  );
  const checker = program.getTypeChecker();
  const isOurs = ({ declarations = [] }: ts.Symbol): boolean =>
    declarations.some((each) => resolve(each.getSourceFile().fileName).startsWith(root + sep));
  return entries.flatMap(({ file, entryPoint, condition }) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module`);
    const exported = new Set(exportsOf(module, checker));
    const reached = new Set(exported);
    const unnamed = new Map<ts.Symbol, string>();
    for (const owner of reached)
      for (const { name, place, isBase } of mentionsIn(owner)) {
        const found = checker.getSymbolAtLocation(name);
        const symbol = found && targetOf(found, checker);
        if (symbol === undefined || symbol.flags & ts.SymbolFlags.TypeParameter) continue;
        if (!isOurs(symbol) || MACHINERY.has(symbol.name)) continue;
        reached.add(symbol);
        const hasName = exported.has(symbol) || isBase || isInlined(symbol);
        if (!hasName && !unnamed.has(symbol)) unnamed.set(symbol, place);
      }
    return [...unnamed].map(([{ name }, place]) => ({ entryPoint, condition, name, place }));
  });
}

function targetOf(symbol: ts.Symbol, checker: ts.TypeChecker): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

/** Includes the exports of namespaces. */
function exportsOf(module: ts.Symbol, checker: ts.TypeChecker): ts.Symbol[] {
  return checker
    .getExportsOfModule(module)
    .map((each) => targetOf(each, checker))
    .flatMap((each) => (each.flags & ts.SymbolFlags.Module ? exportsOf(each, checker) : [each]));
}

/** The compiler writes out an alias that is private to its file, and the value of a constant. */
function isInlined({ flags, declarations = [] }: ts.Symbol): boolean {
  if (flags & ts.SymbolFlags.Variable) return true;
  return declarations.every(
    (each) =>
      ts.isTypeAliasDeclaration(each) &&
      !(ts.getCombinedModifierFlags(each) & ts.ModifierFlags.Export),
  );
}

interface Mention {
  readonly name: ts.Node;
  readonly place: string;
  /** True for a base type. It needs no name, but its members are inherited. */
  readonly isBase: boolean;
}

function mentionsIn({ name: owner, declarations = [] }: ts.Symbol): Mention[] {
  const mentions: Mention[] = [];
  function visit(node: ts.Node, outer: string): void {
    const isMember = ts.isClassElement(node) || ts.isTypeElement(node);
    if (isMember && isHidden(node)) return;
    if (ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ImplementsKeyword) return;
    const place = isMember && node.name ? `${outer}.${node.name.getText()}` : outer;
    const name = referenceIn(node);
    if (name) mentions.push({ name, place, isBase: ts.isExpressionWithTypeArguments(node) });
    // The result of a conditional type never shows what it has compared with.
    const skipped = ts.isConditionalTypeNode(node) ? node.extendsType : undefined;
    ts.forEachChild(node, (child) => (child === skipped ? undefined : visit(child, place)));
  }
  for (const declaration of declarations) visit(declaration, owner);
  return mentions;
}

function referenceIn(node: ts.Node): ts.Node | undefined {
  if (ts.isTypeReferenceNode(node)) return node.typeName;
  if (ts.isImportTypeNode(node)) return node.qualifier;
  if (ts.isTypeQueryNode(node)) return node.exprName;
  return ts.isExpressionWithTypeArguments(node) ? node.expression : undefined;
}

/** Reports whether a member is private, protected or internal, or has one of the library's own symbols as its key. */
function isHidden(member: ts.ClassElement | ts.TypeElement): boolean {
  return (
    (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0 ||
    /^\[(?!Symbol\.)/.test(member.name?.getText() ?? "") ||
    ts.getJSDocTags(member).some(({ tagName }) => tagName.text === "internal")
  );
}
