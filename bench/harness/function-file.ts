/** Loads a file of functions, and checks its exports. docs/benchmarks.md has an example. */

import { AsyncLocalStorage } from "node:async_hooks";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import type { Setting, Value } from "../../src/tools/benchmark/row.ts";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import { Scratch } from "../build.ts";
import { bundleFunctions } from "./bundle.ts";
import { optionOf, SIZE } from "./function-report.ts";

/** The exports of the file. */
export interface Functions {
  readonly title?: string;
  /** Each performs `size` operations, and resolves to its answer. The first is compared with the others. */
  readonly programs: Readonly<Record<string, (size: number, setting?: Setting) => Promise<number>>>;
  readonly expected: (size: number, setting?: Setting) => number;
  /** The default of each parameter. A list is a sweep. */
  readonly parameters?: Readonly<Record<string, Value | readonly Value[]>>;
}

/** @throws {UsageError} if an export has the wrong form, or a parameter is named like one of `options`. */
export async function loadFunctions(
  file: string,
  name: string,
  options: readonly string[],
): Promise<Functions> {
  const scratch = new Scratch();
  using _ = { [Symbol.dispose]: scratch.remove };
  const outfile = `${scratch.create()}/functions.mjs`;
  await bundleFunctions(file, outfile);
  const quietly = divertedScope();
  const functions: Functions = await quietly(() => import(pathToFileURL(outfile).href));
  const demand = (isMet: unknown, what: string, form: string, value: unknown): void => {
    const got = inspect(value, { depth: 1, breakLength: Number.POSITIVE_INFINITY });
    if (!isMet) throw new UsageError(`${name}: ${what} must be ${form}, but got ${got}`);
  };
  const { title = name, programs, expected, parameters = {} } = functions;
  demand(typeof title === "string", "title", "a string", title);
  demand(
    isRecord(programs) && Object.keys(programs).length,
    "programs",
    "an object of functions",
    programs,
  );
  for (const [key, program] of Object.entries(programs))
    demand(typeof program === "function", `programs.${key}`, "a function", program);
  demand(
    typeof expected === "function",
    "expected",
    "a function that returns the right answer for a size",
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
  return { ...functions, expected: (...args) => quietly(() => expected(...args)) };
}

/**
 * Standard output may be an export. So whatever runs in the returned scope prints to standard error instead, and so do
 * the timers that it starts.
 */
function divertedScope(): <T>(task: () => T) => T {
  const isInside = new AsyncLocalStorage<true>();
  const { stdout, stderr } = process;
  stdout.write = new Proxy(stdout.write, {
    apply: (write, self, args) =>
      isInside.getStore()
        ? Reflect.apply(stderr.write, stderr, args)
        : Reflect.apply(write, self, args),
  });
  return (task) => isInside.run(true, task);
}

function isRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
