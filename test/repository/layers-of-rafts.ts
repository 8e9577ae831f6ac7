// The two Rafts use only what the package exports for their idiom. A private way to wait in one of them, or in the
// code that they share, would make their comparison one of shortcuts.

import { dirname, join } from "node:path/posix";
import { parseSync } from "oxc-parser";
import { imports, type SourceFile } from "./sources.ts";

/** Imports of src outside src/raft: whole entry points, or the names that may be taken from a file. */
type Allowed = Readonly<Record<string, "all" | readonly string[]>>;

/** Names that read a caller's signal. None of them waits. */
const signals: Allowed = {
  "src/runtime/waits/cancel.ts": ["Cancel", "CancelSignal", "signalOf"],
};

const SHARED = "src/raft/node/";

const allowedIn: Readonly<Record<string, Allowed>> = {
  "src/raft/csp/": { "src/index.ts": "all" },
  "src/raft/threads/": { "src/threading/index.ts": "all", ...signals },
  // The shared code may read the clock, but neither park, nor wake anyone, nor schedule a callback.
  [SHARED]: {
    ...signals,
    "src/runtime/errors/argument-kinds.ts": "all",
    "src/runtime/errors/arguments.ts": "all",
    "src/runtime/time/clock.ts": ["monotonicNow", "skewMs", "wallTime"],
    "src/runtime/time/temporal.ts": "all",
    "src/runtime/errors/describe.ts": "all",
    "src/runtime/goroutines/unreported-errors.ts": [
      "explainSuppressedErrors",
      "Failure",
      "noteFailure",
      "noteHandled",
      "suppress",
    ],
    "src/runtime/platform/dispose.ts": "all",
    "src/runtime/fifo.ts": "all",
    "src/runtime/errors/options.ts": "all",
    "src/runtime/errors/warnings.ts": "all",
    "src/runtime/errors/error-text.ts": ["fullStackOf"],
    "src/runtime/scheduler/random.ts": "all",
  },
};

/** The exception: a file whose only export is a wait that the Rafts await. */
const sharedWait = {
  path: "src/raft/node/yield.ts",
  exports: "export function yieldToCallers(readSockets: boolean, stopped: Cancel): Promise<void> {",
};

/** Ways to wait or to schedule a callback that need no import. */
const platformWaits =
  /\bnew Promise\b|\bPromise\.(race|any|withResolvers)\b|\b(set(Timeout|Interval|Immediate)|queueMicrotask|nextTick)\b/g;

/** Returns a line for each shortcut in a file of the two Rafts; none for other files. */
export function shortcutsOf(file: SourceFile): string[] {
  const shortcuts = file.path === sharedWait.path ? otherExportsOf(file) : privateWaitsOf(file);
  return shortcuts.map((what) => `${file.path}: ${what} is not part of the idiom`);
}

function otherExportsOf({ text }: SourceFile): string[] {
  return (text.match(/^export .*/gm) ?? []).filter((line) => line !== sharedWait.exports);
}

function privateWaitsOf(file: SourceFile): string[] {
  const allowedHere = Object.entries(allowedIn).find(([folder]) => file.path.startsWith(folder));
  if (allowedHere === undefined) return [];
  const taken = imports(file).flatMap((specifier) => {
    const target = join(dirname(file.path), specifier);
    if (specifier.startsWith(".") && target.startsWith("src/raft/")) return [];
    const allowed = allowedHere[1][target] ?? [];
    if (allowed === "all") return [];
    const names = namesFrom(file, specifier).filter((name) => !allowed.includes(name));
    return names.map((name) => `${name} of ${specifier}`);
  });
  const unawaited = file.text.match(/(?<!await )yieldToCallers\(/g) ?? [];
  const callbacks = file.path.startsWith(SHARED) ? (file.text.match(/\.then\(/g) ?? []) : [];
  return [...taken, ...(file.text.match(platformWaits) ?? []), ...unawaited, ...callbacks];
}

/** The names in the import declarations for a module; "*" for any other way to import it. */
function namesFrom({ path, text }: SourceFile, specifier: string): string[] {
  const names = parseSync(path, text)
    .module.staticImports.filter(({ moduleRequest }) => moduleRequest.value === specifier)
    .flatMap(({ entries }) => entries.map(({ importName }) => importName.name ?? "*"));
  return names.length === 0 ? ["*"] : names;
}
