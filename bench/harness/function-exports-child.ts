/**
 * Answers the parent's question about the exports of a file of functions. In a process of its own, the file cannot end the
 * command or print into an export, and no measured function can change what `expected` returns.
 */

import { inspect } from "node:util";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import type { Setting } from "../../src/tools/benchmark/row.ts";
import { answerText, errorInWords, type Functions, importFunctions } from "./function-loader.ts";
import { optionOf, SIZE } from "./function-report.ts";

/** Asks for a description, given the options that no parameter may be named like, or for the right answers. */
export type Question =
  | { readonly options: readonly string[] }
  | { readonly sizes: readonly number[]; readonly setting: Setting };

export interface Description extends Pick<Functions, "title" | "parameters"> {
  readonly programs: readonly string[];
}

/** A refusal says which export has the wrong form, and a failure why the file could not run. */
export type Reply<T> =
  { readonly value: T } | { readonly refusal: string } | { readonly failure: string };

class Refusal extends Error {}

/** The names that other tools call around a benchmark or a test. */
const HOOK = /^(global)?(before|after|setup|teardown|prepare|cleanup)(each|all)?$/i;

function reply(message: Reply<unknown>): void {
  process.send?.(message, () => process.exit());
}

process.on("uncaughtException", (error) =>
  reply(error instanceof Refusal ? { refusal: error.message } : { failure: errorInWords(error) }),
);
const question: Question = JSON.parse(process.argv[2] as string);
const loaded = await importFunctions();
if ("options" in question) reply({ value: describe(loaded, question.options) });
else {
  const { expected, parameters } = loaded;
  const answers: Record<number, string> = {};
  for (const size of question.sizes)
    answers[size] = answerText(await expected?.(size, parameters && question.setting));
  reply({ value: expected && answers });
}

function describe(functions: Functions, options: readonly string[]): Description {
  const compared: unknown[] = Object.values(functions.programs ?? {});
  const [hook] =
    Object.entries(functions).find(
      ([key, value]) => HOOK.test(key.replaceAll("_", "")) && !compared.includes(value),
    ) ?? [];
  if (hook)
    throw new Refusal(
      `the export ${hook} looks like a hook, but nothing would call it. To keep set-up out of the timing, do it at the top level, or in a function that returns the function to time; see docs/benchmarks.md`,
    );
  const demand = (isMet: unknown, what: string, form: string, value: unknown): void => {
    const got = inspect(value, { depth: 1, breakLength: Number.POSITIVE_INFINITY });
    if (!isMet) throw new Refusal(`${what} must be ${form}, but got ${got}`);
  };
  const { title, programs, expected, parameters = {} } = functions;
  demand(title === undefined || typeof title === "string", "title", "a string", title);
  demand(
    isRecord(programs) && Object.keys(programs).length,
    "programs",
    "an object of functions",
    programs,
  );
  for (const [key, program] of Object.entries(programs))
    demand(typeof program === "function", `programs.${key}`, "a function", program);
  demand(
    expected === undefined || typeof expected === "function",
    "expected",
    "a function",
    expected,
  );
  demand(isRecord(parameters), "parameters", "an object of default values", parameters);
  const columns = toCsv([]).trim().replaceAll("_", "-").split(",");
  const taken = new Set([...options, "help", "per", "work-size", ...columns]);
  for (const [key, value] of Object.entries(parameters)) {
    demand(
      /^[a-z][a-zA-Z\d_]*$/.test(key),
      "the name of a parameter",
      "an identifier that starts in lower case",
      key,
    );
    demand(
      !taken.has(optionOf(key)),
      "the name of a parameter",
      "different from every other option and CSV column",
      key,
    );
    taken.add(optionOf(key));
    const values = [value].flat();
    const [form, isValid] =
      key === SIZE.key
        ? [SIZE.expected, values.every((each) => SIZE.read(`${each}`, "") === each)]
        : [
            "a number or a string",
            values.every(Number.isFinite) || values.every((each) => typeof each === "string"),
          ];
    demand(isValid && values.length, `parameters.${key}`, `${form}, or a list of one kind`, value);
  }
  return { ...(title !== undefined && { title }), programs: Object.keys(programs), parameters };
}

function isRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
