/**
 * Reads the JSON of a saved run. People edit these files, and arithmetic would turn a sample of "12" or null into a
 * plausible figure, so every number is checked.
 *
 * Invariant: a field that some release did not write is optional.
 */

import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { withCurrentNames } from "../../src/tools/benchmark/saved-names.ts";
import { withMeans } from "./compat/older-runs.ts";

/** Throws unless a value has the expected form. `path` is its place in the file, such as `suites[0].name`. */
type Check = (value: unknown, path: string) => void;

function expecting(expected: string, holds: (value: unknown) => boolean): Check {
  return (value, path) => {
    if (holds(value)) return;
    if (value === undefined) throw new Error(`parts of the run are missing, such as ${path}`);
    const shown = typeof value === "number" ? `${value}` : JSON.stringify(value).slice(0, 40);
    throw new Error(`${path} must be ${expected}, but got ${shown}`);
  };
}

const number = expecting("a number", Number.isFinite);
const text = expecting("a string", (value) => typeof value === "string");
const anyObject = expecting("an object", (value) => typeof value === "object" && value !== null);

function optional(check: Check): Check {
  return (value, path) => value === undefined || check(value, path);
}

function list(check: Check, least: 0 | 1 = 0): Check {
  const expected = least === 0 ? "a list" : "a list that is not empty";
  return (value, path) => {
    expecting(expected, () => Array.isArray(value) && value.length >= least)(value, path);
    for (const [i, item] of (value as unknown[]).entries()) check(item, `${path}[${i}]`);
  };
}

function object(fields: Readonly<Record<string, Check>>): Check {
  return (value, path) => {
    anyObject(value, path);
    for (const [key, check] of Object.entries(fields))
      check((value as Record<string, unknown>)[key], path === "" ? key : `${path}.${key}`);
  };
}

/** Adds the title to an error, since a reader finds that more easily than an index. */
function titled(kind: string, fields: Readonly<Record<string, Check>>): Check {
  return (value, path) => {
    object({ name: text, title: text })(value, path);
    try {
      object(fields)(value, path);
    } catch (error) {
      const title = JSON.stringify((value as { title: string }).title);
      throw new Error(`${kind} ${title}: ${(error as Error).message}`);
    }
  };
}

const figures = optional(list(object({ what: text, samples: list(number) })));

const measured = object({
  samples: list(number, 1),
  floor: optional(list(number, 1)),
  coreShares: optional(list(number)),
  distribution: optional(list(object({ share: number, value: number }))),
  work: figures,
  beside: figures,
  derived: figures,
});

const outcome: Check = (value, path) => {
  object({ kind: text })(value, path);
  if ((value as { kind: string }).kind === "measured") measured(value, path);
};

const program = titled("program", {
  outcome,
  summary: optional(object({ mean: optional(number), rounds: optional(number) })),
});

const comparison = object({ ratio: optional(object({ mean: number, low: number, high: number })) });

const savedRow = titled("row", {
  subjects: list(program),
  answers: list(comparison),
});

const run = object({
  startedAt: text,
  machine: object({ cores: number, pinnedCores: optional(list(number)) }),
  versions: anyObject,
  variables: optional(list(text)),
  notices: list(text),
  suites: list(object({ name: text, title: text, rows: list(savedRow) }), 1),
});

/** @throws {Error} that names the first wrong value and its place. */
export function parseResults(bytes: Buffer): ResultSet {
  // Windows PowerShell writes UTF-16 for `--json > run.json`. The decoder drops a byte order mark.
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8";
  const saved = JSON.parse(new TextDecoder(encoding).decode(bytes)) as ResultSet;
  if (saved?.format !== 2) throw new Error("it is not a saved run in results format 2");
  run(saved, "");
  const results = withCurrentNames(saved);
  const suites = results.suites.map((suite) => ({ ...suite, rows: suite.rows.map(withMeans) }));
  return { ...results, suites };
}
