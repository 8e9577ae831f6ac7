// V8 keeps each name that an ES module exports in a cell, which it reads and checks on every use, even within that module.
// That costs a channel operation up to a sixth of its time. So the build lets hot code use private constants instead.

const EXPORTS = /^export \{ (.+) \};$/m;
const DECLARATION = /^(?:export )?(?:const|class|(?:async )?function\*?) ([\w$]+)/gm;
const IMPORT = /^import \{([^}]+)\} from ("[^"]+");$/gm;

/** Returns the names that a module declares at its top level, and that cannot change. */
function constantsOf(code: string): Set<string | undefined> {
  return new Set(Array.from(code.matchAll(DECLARATION), ([, name]) => name));
}

/** For a chunk: keeps its own names private, and exports copies. A `let` is exported as it is, since it may change. */
export function withCopiedExports(code: string): string {
  const fixed = constantsOf(code);
  return code.replace(EXPORTS, (_, list: string) => {
    const copies: string[] = [];
    const names = list.split(", ").map((each) => {
      const [local = "", exported = local] = each.split(" as ");
      if (!fixed.has(local)) return each;
      copies.push(`$${copies.length} = ${local}`);
      return `$${copies.length - 1} as ${exported}`;
    });
    const declaration = copies.length === 0 ? "" : `const ${copies.join(", ")};\n`;
    return `${declaration}export { ${names.join(", ")} };`;
  });
}

/**
 * For a single module, before it joins a chunk: copies the constants and functions that it imports. Each copy is a declaration
 * of its own, which a bundler can drop.
 *
 * @param codeOf returns the code of an imported module, or "" if its names need no copies.
 */
export function withCopiedImports(code: string, codeOf: (specifier: string) => string): string {
  return code.replace(IMPORT, (_, list: string, from: string) => {
    const fixed = constantsOf(codeOf(JSON.parse(from) as string));
    const names = list.split(",").map((each) => each.trim());
    const specifiers = names.map((name) => (fixed.has(name) ? `${name} as $${name}` : name));
    const copies = names.flatMap((name) => (fixed.has(name) ? `\nconst ${name} = $${name};` : []));
    return `import { ${specifiers.join(", ")} } from ${from};${copies.join("")}`;
  });
}
