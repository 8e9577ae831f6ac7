/**
 * Reads the JSON of a run that any release has saved, and judges it. People edit these files, and arithmetic would turn a sample of
 * "12" or null into a plausible figure, so every number is checked.
 *
 * Invariant: a field that some release did not write is optional.
 */

import { z } from "zod";
import { judge } from "../../src/tools/benchmark/judge.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import type { ResultSet, SuiteResult } from "../../src/tools/benchmark/results.ts";
import { withCurrentNames } from "../../src/tools/benchmark/saved-names.ts";
import { upgradeSuite } from "./upgrade-run.ts";

const [number, text] = [z.number(), z.string()];
const numbers = z.array(number);
const figures = z.array(z.object({ what: text, samples: numbers })).optional();
const titled = z.object({ name: text, title: text });

const measured = z.object({
  samples: numbers.nonempty(),
  floor: numbers.nonempty().optional(),
  coreShares: numbers.optional(),
  fixedShares: numbers.nonempty().optional(),
  distribution: z.array(z.object({ share: number, value: number })).optional(),
  work: figures,
  beside: figures,
  derived: figures,
});

const program = titled.extend({
  outcome: z
    .looseObject({ kind: text })
    .transform((outcome): unknown => (outcome.kind === "measured" ? outcome : undefined))
    .pipe(measured.optional()),
  summary: z.object({ mean: number, rounds: number }).partial().optional(),
});

const ratio = z.object({ mean: number, low: number, high: number }).optional();
const pair = z.object({ one: text, other: text, ratio, widened: ratio });

const savedRow = titled.extend({
  subjects: z.array(program),
  pairs: z.array(pair).optional(),
  answers: z.array(pair),
});

const run = z.object({
  startedAt: text,
  machine: z.object({ cores: number, pinnedCores: numbers.optional() }),
  versions: z.object({}),
  variables: z.array(text).optional(),
  notices: z.array(text),
  suites: z.array(titled.extend({ rows: z.array(savedRow) })).nonempty(),
});

/** @throws {Error} that names the first wrong value and its place. */
export function parseResults(
  json: string,
  presentationOf: (suite: SuiteResult) => Presentation | undefined,
): ResultSet {
  const saved = JSON.parse(json) as ResultSet;
  if (saved?.format !== 2) throw new Error("it is not a saved run in results format 2");
  const issue = run.safeParse(saved).error?.issues[0];
  if (issue !== undefined) throw new Error(explain(issue, saved));
  const results = withCurrentNames(saved);
  const suites = results.suites.map((each) => {
    const today = presentationOf(each) ?? {};
    const suite = upgradeSuite(each, today);
    return { ...suite, rows: suite.rows.map((row) => judge(row, row.pairs, today)) };
  });
  return { ...results, suites };
}

const EXPECTED: Readonly<Record<string, string>> = { array: "a list", object: "an object" };
const TITLED_LISTS: Readonly<Record<string, string>> = { rows: "row", subjects: "program" };

/** Starts with the titles of the row and the program, since a reader finds those more easily than an index. */
function explain(issue: z.core.$ZodIssue, saved: unknown): string {
  let [value, titles] = [saved, ""];
  for (const [at, key] of issue.path.entries()) {
    value = Reflect.get(value as object, key);
    const kind = TITLED_LISTS[String(issue.path[at - 1])];
    const title = kind && titled.safeParse(value).data?.title;
    if (title) titles += `${kind} ${JSON.stringify(title)}: `;
  }
  const path = z.core.toDotPath(issue.path);
  if (value === undefined) return `${titles}parts of the run are missing, such as ${path}`;
  const expected =
    issue.code === "invalid_type"
      ? (EXPECTED[issue.expected] ?? `a ${issue.expected}`)
      : "a list that is not empty";
  const shown = typeof value === "number" ? value : JSON.stringify(value).slice(0, 40);
  return `${titles}${path} must be ${expected}, but got ${shown}`;
}
