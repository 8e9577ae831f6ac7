// The entries of one reference page: for each export, its signature, its comment, its options and its members.
//
// Invariant: a member or an option is described once, in the first entry that has it. Later entries link there. That
// includes a method that a shared class has in common with its local counterpart, word for word.

import ts from "typescript-6";
import { anchorOf } from "../../bench/report/document/document.ts";
import { commentOf, hasComment, paragraphsOf } from "./comments.ts";
import { type Export, isClass } from "./exports.ts";
import { callableInterfaceOf, isCallable, signatureOf } from "./signatures.ts";
import { isPublic } from "./surface.ts";

/** The start of a member that only the scheduler calls, or that exists to refuse `await`. */
const INTERNAL = /^(abstract )?(describe\(|perform\(|then\(this: never)/;

/** Marks an overload that the package calls itself. */
const UNCALLED = /SharedLocation/;

/** The names of the types whose properties are listed with the function that takes them. */
const OPTIONS = /(Options|Settings)$/;

/** The everyday methods of channels and locks, which come before their variants. */
const MAIN_METHODS = ["send", "recv", "recvOk", "close", "lock", "unlock", "rLock", "rUnlock"];

/** Headings of types and classes say so, since `chan` and `Chan` would have the same anchor. */
export function headingOf(entry: Export): string {
  if (isClass(entry)) return `\`${entry.name}\` (class)`;
  return `\`${entry.name}\`${entry.symbol.flags & ts.SymbolFlags.Value ? "" : " (type)"}`;
}

/** A link to a heading, without the kind that the heading may name. */
export function linkTo(heading: string, file = ""): string {
  return `[${heading.replace(/ \(\w+\)$/, "")}](${file}#${anchorOf(heading)})`;
}

export class Entries {
  /** All signatures written so far. */
  readonly signatures: string[] = [];
  /** The types of options that have been listed with a function. */
  readonly optionTypes: Set<ts.Symbol> = new Set();
  /** The heading under which each member or option is described. */
  readonly #headings: Map<ts.Declaration, string> = new Map();
  /** The same for methods, by `#wordingOf`. */
  readonly #headingsByWording: Map<string, string> = new Map();
  readonly #checker: ts.TypeChecker;
  readonly #listed: readonly Export[];

  /** `listed` has the exports that get a heading of their own. */
  constructor(checker: ts.TypeChecker, listed: readonly Export[]) {
    this.#checker = checker;
    this.#listed = listed;
  }

  /** The paragraphs of an export. */
  of(entry: Export): string[] {
    const { name, symbol } = entry;
    const heading = headingOf(entry);
    const [declaration] = symbol.declarations ?? [];
    const hasMembers = symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface);
    if (!hasMembers || declaration === undefined)
      return [`### ${heading}`, ...this.#overloads(name, symbol, heading)];
    const call = callableInterfaceOf(declaration);
    const construct = symbol.members?.get(ts.InternalSymbolName.Constructor);
    return [
      `### ${heading}`,
      ...(call === undefined ? [] : [this.#fenced([call])]),
      ...paragraphsOf(commentOf(declaration)),
      ...this.#bases(declaration),
      ...(construct && isDocumented(construct)
        ? this.#overloads(`new ${name}`, construct, heading)
        : []),
      ...this.#members(entry, heading),
    ];
  }

  /** The documented members of a class or an interface. An override without a comment has that of its base. */
  #membersOf(symbol: ts.Symbol): ts.Symbol[] {
    const type = this.#checker.getDeclaredTypeOfSymbol(symbol);
    const inherited = type.getBaseTypes()?.flatMap((base) => base.getProperties()) ?? [];
    return type
      .getProperties()
      .flatMap(
        (member) =>
          [member, ...inherited].find((each) => each.name === member.name && isDocumented(each)) ??
          [],
      );
  }

  /** Names the base types, except those that a program cannot import. */
  #bases(declaration: ts.Declaration): string[] {
    const { heritageClauses = [] } = declaration as ts.InterfaceDeclaration;
    const bases = heritageClauses
      .filter(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)
      .flatMap(({ types }) => [...types])
      .flatMap((node) => {
        const { symbol } = this.#checker.getTypeAtLocation(node);
        const entry = this.#listed.find((each) => each.symbol === symbol);
        const text = `\`${node.getText()}\``;
        if (entry !== undefined) return `[${text}](#${anchorOf(headingOf(entry))})`;
        return symbol?.declarations?.[0]?.getSourceFile().isDeclarationFile ? text : [];
      });
    return bases.length === 0 ? [] : [`Extends ${listOf(bases)}.`];
  }

  #members({ name, symbol }: Export, heading: string): string[] {
    const all = this.#membersOf(symbol);
    for (const method of all.filter((member) => isCallable(declarationOf(member)))) {
      const place = this.#headings.get(declarationOf(method)) ?? heading;
      const first = this.#headingsByWording.getOrInsert(this.#wordingOf(name, method), place);
      if (first !== heading) this.#headings.getOrInsert(declarationOf(method), first);
    }
    const { fresh, links } = this.#claim(all, heading);
    const methods = fresh.filter((member) => isCallable(declarationOf(member)));
    const main = MAIN_METHODS.flatMap((each) => methods.filter((method) => method.name === each));
    const properties = fresh.filter((member) => !methods.includes(member));
    return [
      ...(links === "" ? [] : [`\`${name}\` has ${links}.`]),
      ...(properties.length === 0 ? [] : ["**Properties**:", this.#list(properties)]),
      ...[...new Set([...main, ...methods])].flatMap((method) => {
        const title = `\`${name}.${method.name}\``;
        return [`#### ${title}`, ...this.#overloads(method.name, method, title)];
      }),
    ];
  }

  /** The signatures and comments of a method, with the name of its class. `Queue` and `SharedQueue` count as one class. */
  #wordingOf(owner: string, { name, declarations = [] }: ts.Symbol): string {
    const parts = declarations.flatMap((each) => [
      signatureOf(name, each, this.#checker),
      ...paragraphsOf(commentOf(each)),
    ]);
    return [owner.replace(/^Shared/, ""), ...parts].join(" ").replace(/\s+/g, " ");
  }

  /** Returns the members that are new to the page, which `heading` must describe, and links to the others. */
  #claim(members: readonly ts.Symbol[], heading: string): { fresh: ts.Symbol[]; links: string } {
    const fresh = members.filter((member) => !this.#headings.has(declarationOf(member)));
    const earlier = new Map<string, string[]>();
    for (const member of members) {
      const place = this.#headings.get(declarationOf(member));
      if (place === undefined) this.#headings.set(declarationOf(member), heading);
      else earlier.getOrInsert(place, []).push(`\`${member.name}\``);
    }
    const links = [...earlier].map(([place, names]) => `${listOf(names)}, as in ${linkTo(place)}`);
    return { fresh, links: links.join("; and ") };
  }

  /** The signature and the comment of each overload. One that repeats an earlier signature is left out. */
  #overloads(name: string, symbol: ts.Symbol, heading: string): string[] {
    const declarations = symbol.declarations ?? [];
    const overloads = withFirst(
      declarations.filter((each) => !("body" in each && each.body !== undefined)),
      (each) => isCallable(each) && each.parameters.length === 0,
    );
    const blocks: { signatures: string[]; declarations: [ts.Declaration, ...ts.Declaration[]] }[] =
      [];
    for (const declaration of overloads.length > 0 ? overloads : declarations) {
      const signature = signatureOf(name, declaration, this.#checker);
      if (UNCALLED.test(signature)) continue;
      if (blocks.some(({ signatures }) => signatures.includes(signature))) continue;
      const previous = hasComment(declaration) ? undefined : blocks.at(-1);
      if (previous === undefined)
        blocks.push({ signatures: [signature], declarations: [declaration] });
      previous?.signatures.push(signature);
      previous?.declarations.push(declaration);
    }
    return blocks.flatMap(({ signatures, declarations }) => [
      this.#fenced(signatures),
      ...paragraphsOf(commentOf(declarations[0]), this.#options(declarations, heading)),
    ]);
  }

  /** The options that any of these overloads takes. */
  #options(overloads: readonly ts.Declaration[], heading: string): string[] {
    const type = overloads
      .flatMap((each) => (isCallable(each) ? each.parameters.flatMap(referencesIn) : []))
      .filter(({ typeName }) => OPTIONS.test(typeName.getText()))
      .map((node) => this.#checker.getTypeAtLocation(node).symbol)
      .at(0);
    if (type === undefined) return [];
    const entry = this.#listed.find(({ symbol }) => symbol === type);
    if (entry !== undefined) return [`For the options, see ${linkTo(headingOf(entry))}.`];
    this.optionTypes.add(type);
    const isInherited = (member: ts.Symbol): boolean =>
      declarationOf(member).parent !== declarationOf(type);
    const { fresh, links } = this.#claim(withFirst(this.#membersOf(type), isInherited), heading);
    const remark = commentOf(declarationOf(type))
      .text.join(" ")
      .replace(/^.*?\.(\s|$)/s, "");
    const title = `**Options** (\`${type.name}\`)`;
    const shared = links && `It has ${links}.${fresh.length === 0 ? "" : " In addition:"}`;
    const lead = [remark, shared].filter((each) => each !== "").join(" ");
    const list = fresh.length === 0 ? [] : [this.#list(fresh)];
    return [lead === "" ? `${title}:` : `${title}. ${lead}`, ...list];
  }

  /** Properties as the items of a list. */
  #list(properties: readonly ts.Symbol[]): string {
    const items = properties.map((property) => {
      const declaration = declarationOf(property);
      const signature = signatureOf(property.name, declaration, this.#checker);
      this.signatures.push(signature);
      const { text, tags, examples } = commentOf(declaration);
      const sentences = [text.join("\n\n"), ...tags.map((tag) => tag.slice("- ".length))];
      const item = [sentences.join(" ").trim(), ...examples].join("\n\n");
      return `- \`${signature}\`. ${item.replace(/\n(?!\n)/g, "\n  ")}`;
    });
    return items.join("\n");
  }

  #fenced(signatures: readonly string[]): string {
    this.signatures.push(...signatures);
    return `\`\`\`ts fragment\n${signatures.join("\n")}\n\`\`\``;
  }
}

export function declarationOf({ name, declarations }: ts.Symbol): ts.Declaration {
  const declaration = declarations?.[0];
  if (declaration === undefined) throw new Error(`${name} has no declaration`);
  return declaration;
}

export function isDocumented(symbol: ts.Symbol): boolean {
  if (!isPublic(symbol)) return false;
  const declaration = declarationOf(symbol);
  return hasComment(declaration) && !INTERNAL.test(declaration.getText());
}

function referencesIn(node: ts.Node): ts.TypeReferenceNode[] {
  return ts.isTypeReferenceNode(node) ? [node] : node.getChildren().flatMap(referencesIn);
}

function withFirst<T>(items: readonly T[], isFirst: (item: T) => boolean): T[] {
  return [...items.filter(isFirst), ...items.filter((item) => !isFirst(item))];
}

function listOf(words: readonly string[]): string {
  return new Intl.ListFormat("en-GB").format(words);
}
