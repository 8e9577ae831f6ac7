// The two Rafts use only what the package exports for their idiom. A private way to wait in one of them, or in the
// code that they share, would make their comparison one of shortcuts.

import { dirname, join } from "node:path/posix";
import { parseSync } from "oxc-parser";
import { imports, type SourceFile } from "./sources.ts";

/** Imports of src outside src/raft: whole entry points, or the names that may be taken from a file. */
type Allowed = Readonly<Record<string, "all" | readonly string[]>>;

/** Names that read a caller's signal. None of them waits. */
const signals: Allowed = { "src/runtime/cancel.ts": ["Cancel", "CancelSignal", "signalOf"] };

const allowedIn: Readonly<Record<string, Allowed>> = {
  "src/raft/csp/": { "src/index.ts": "all" },
  "src/raft/threads/": { "src/threading/index.ts": "all", ...signals },
};

/** The shared code may read the clock and schedule a callback, but not park or wake anyone. */
const waitingInShared: Allowed = {
  ...signals,
  "src/runtime/scheduler.ts": ["isIdle"],
  "src/runtime/waiter.ts": [],
};

/** Returns a line for each shortcut in a file of the two Rafts; none for other files. */
export function shortcutsOf(file: SourceFile): string[] {
  const own = Object.entries(allowedIn).find(([folder]) => file.path.startsWith(folder))?.[1];
  if (own === undefined && !file.path.startsWith("src/raft/node/")) return [];
  const taken = imports(file).flatMap((specifier) => {
    const target = join(dirname(file.path), specifier);
    if (specifier.startsWith(".") && target.startsWith("src/raft/")) return [];
    const allowed = own === undefined ? (waitingInShared[target] ?? "all") : (own[target] ?? []);
    if (allowed === "all") return [];
    const names = namesFrom(file, specifier).filter((name) => !allowed.includes(name));
    return names.map((name) => `${name} of ${specifier}`);
  });
  const promises = file.text.match(/\bnew Promise\b|\bPromise\.(race|any|withResolvers)\b/g) ?? [];
  return [...taken, ...promises].map((what) => `${file.path}: ${what} is not part of the idiom`);
}

/** The names in the import declarations for a module; "*" for any other way to import it. */
function namesFrom({ path, text }: SourceFile, specifier: string): string[] {
  const names = parseSync(path, text)
    .module.staticImports.filter(({ moduleRequest }) => moduleRequest.value === specifier)
    .flatMap(({ entries }) => entries.map(({ importName }) => importName.name ?? "*"));
  return names.length === 0 ? ["*"] : names;
}
