// Mutated copies of src/workers, for the mutation tests of the exploration.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { folderWith } from "../../temporary-folder.ts";

const source = join(import.meta.dirname, "../../../src/workers");

/** The files of monitors and channels. Within src/workers, they import only each other. */
const files = [
  "channel/channel",
  "channel/select",
  "memory/children",
  "memory/futex",
  "memory/gate",
  "memory/thread-records",
  "sync/barrier",
  "sync/condition",
  "sync/counter",
  "sync/holders",
  "sync/monitor",
  "sync/mutex",
  "sync/once",
  "sync/poison",
  "sync/queue",
  "sync/rlock",
  "sync/rwmutex",
  "sync/semaphore",
  "waiting/adaptive-spin",
  "waiting/death",
  "waiting/parker",
  "waiting/shared-waiter",
  "waiting/thread",
  "waiting/wait-queue",
  "wire/slot-layout",
];

/** Returns the text of a file, whose imports from the runtime work in any folder. */
function textOf(name: string): string {
  const runtime = join(source, "../runtime").replaceAll("\\", "/");
  const text = readFileSync(join(source, `${name}.ts`), "utf8");
  return text.replaceAll('from "../../runtime/', () => `from "${runtime}/`);
}

/**
 * Imports a copy in which `original`, which must occur once in `file`, is replaced by `replacement`. Returns the
 * modules by name.
 */
export async function mutatedCopy(
  file: string,
  original: string,
  replacement: string,
): Promise<Record<string, unknown>> {
  const texts = Object.fromEntries(files.map((name) => [`${name}.ts`, textOf(name)]));
  const text = texts[file] ?? "";
  expect(text.split(original), `"${original}" in ${file}`).toHaveLength(2);
  const copy = folderWith({ ...texts, [file]: text.replace(original, replacement) });
  const modules: Record<string, unknown> = {};
  for (const name of files) {
    modules[name] = await import(/* @vite-ignore */ join(copy, `${name}.ts`));
  }
  return modules;
}
