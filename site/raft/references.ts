/**
 * Cross-references between the Rafts' sources: each declaration gets an anchor, and each imported name leads to one.
 *
 * The sources are formatted alike, so patterns are enough to read them. The build fails if a link misses its anchor.
 */

import { dirname, join } from "node:path/posix";
import { readText } from "../../src/tools/root.ts";
import { addressOf, idOf, type SourcePage } from "./sources.ts";

const TOP_LEVEL =
  /^(?:export |abstract |async )*(function|class|interface|type|const|let)\*? (\w+)/;
const MEMBER =
  /^ {2}(?:readonly |static |abstract |async |get |\*)*(?!constructor)(#?\w+)(?:\??[(<:]| = \()/;
const IMPORT = /^(?:import|export) (?:type )?\{([^}]*)\} from "(\.[^"]+)"/gm;
const EXPORT_ALL = /(?<=^export (?:type )?\* from ")\.[^"]+/gm;

/** The line, from 0, of each name that the source declares at its top level or in a class or an interface. */
function declarationsIn(source: string): Map<string, number> {
  const lines = new Map<string, number>();
  let hasMembers = false;
  for (const [i, line] of source.split("\n").entries()) {
    const [, kind, name] = TOP_LEVEL.exec(line) ?? [];
    if (name !== undefined) {
      lines.set(name, i);
      hasMembers = kind === "class" || kind === "interface";
    }
    const member = hasMembers ? MEMBER.exec(line)?.[1] : undefined;
    if (member !== undefined && !lines.has(member)) lines.set(member, i);
  }
  return lines;
}

/** A name that a file imports or re-exports: the file that has it, and its name there. */
type Origin = readonly [path: string, name: string];

function importsIn(path: string, source: string): Map<string, Origin> {
  const origins = new Map<string, Origin>();
  for (const [, names = "", specifier = ""] of source.matchAll(IMPORT))
    for (const [, name = "", alias] of names.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g))
      origins.set(alias ?? name, [join(dirname(path), specifier), name]);
  return origins;
}

export class References {
  readonly #root: string;
  readonly #sources: readonly SourcePage[];

  constructor(root: string, sources: readonly SourcePage[]) {
    this.#root = root;
    this.#sources = sources;
  }

  /** Adds anchors and links to `html`, the highlighted form of `code`, which is a part of the file `path`. */
  annotate(path: string, code: string, html: string): string {
    const imports = importsIn(path, this.#read(path));
    const declared = new Map([...declarationsIn(code)].map(([name, line]) => [line, name]));
    const lines = html.split(/(?=<span class="line")/).map((line, i) => {
      const name = declared.get(i);
      const linked = withLinks(line, (word) => {
        if (word.startsWith(".")) return addressOf(this.#sources, join(dirname(path), word));
        const origin = word === name ? undefined : imports.get(word);
        return origin && this.#addressOf(origin);
      });
      return name === undefined ? linked : linked.replace(">", ` id="${idOf(path, name)}">`);
    });
    return lines.join("");
  }

  /** Follows re-exports to the declaration. */
  #addressOf([path, name]: Origin): string | undefined {
    const source = this.#read(path);
    const origin = importsIn(path, source).get(name);
    if (origin !== undefined) return this.#addressOf(origin);
    if (declarationsIn(source).has(name)) return addressOf(this.#sources, path, name);
    return (source.match(EXPORT_ALL) ?? [])
      .map((specifier) => join(dirname(path), specifier))
      .filter((other) => new RegExp(`^export [\\w* ]+ ${name}\\b`, "m").test(this.#read(other)))
      .map((other) => this.#addressOf([other, name]))[0];
  }

  #read(path: string): string {
    return readText(join(this.#root, path));
  }
}

/** Links the names and the module paths of a highlighted line. It skips comments, other strings, properties and keys. */
function withLinks(line: string, addressOf: (word: string) => string | undefined): string {
  const link = (word: string): string => {
    const address = addressOf(word);
    return address === undefined ? word : `<a href="${address}">${word}</a>`;
  };
  const open: string[] = [];
  let before = "";
  return line.replace(/<[^>]*>|[^<]+/g, (part) => {
    if (part.startsWith("<")) {
      if (part === "</span>") open.pop();
      else open.push(part);
      return part;
    }
    const isProperty = (at: number): boolean => /(?<!\.)\.$|[#&]$/.test(before + part.slice(0, at));
    const linked = open.some((tag) => /hljs-(?:comment|string|attr)"/.test(tag))
      ? part.replace(/(?<=^&quot;)\.[\w./-]+\.ts(?=&quot;$)/, link)
      : part.replace(/\w+/g, (word, at: number) => (isProperty(at) ? word : link(word)));
    before = part;
    return linked;
  });
}
