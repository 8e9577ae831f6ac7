/** The parameters and the presentation of a suite of functions. A saved run must be exported without its file. */

import {
  count as countParameter,
  type Parameter,
  parameter,
  settingsOf,
} from "../../src/tools/benchmark/parameters.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { slug } from "../../src/tools/benchmark/report/words.ts";
import type { RowResult, SuiteResult } from "../../src/tools/benchmark/results.ts";
import { measuredOf, metricOf, type Value } from "../../src/tools/benchmark/row.ts";
import { count } from "./size.ts";

export const WALL_ROW = "wall-time";
export const CPU_ROW = "time";
export const OPERATIONS = "operations";

export const SIZE: Parameter = countParameter({
  option: "size",
  help: "operations in each call, in place of the size that the harness finds",
  least: 1,
  most: 1e9,
  phrase: (size) => `size ${size}`,
});

/** Returns "batch-size" for "batchSize". */
export function optionOf(key: string): string {
  return slug(key.replace(/[A-Z]/g, " $&")).replaceAll("_", "-");
}

/** `lists` has the default values of each parameter, by key. */
export function presentFunctions(lists: Readonly<Record<string, readonly Value[]>>): Presentation {
  const own = Object.entries(lists).flatMap(([key, values]) =>
    key === SIZE.key ? [] : parameterOf(key, values),
  );
  return {
    setting: "Wall time includes a function's waits, and CPU time does not.",
    parameters: [...own, SIZE],
    // The first CSV columns are the same for every file.
    leadingColumns: {},
    hasSweepTable: true,
    metrics: {
      [WALL_ROW]: { title: "Wall time", isFirst: true, legend: sizesInWords, csvFigures: {} },
      [CPU_ROW]: { title: "CPU time", legend: sizesInWords, csvFigures: {} },
    },
  };
}

/** Returns the presentation of a saved suite of functions, or undefined for another kind. */
export function savedFunctions({ rows }: SuiteResult): Presentation | undefined {
  if (!rows.every((row) => [WALL_ROW, CPU_ROW].includes(metricOf(row)))) return undefined;
  const values = Object.entries(settingsOf(rows)[0] ?? {});
  return presentFunctions(Object.fromEntries(values.map(([key, value]) => [key, [value]])));
}

function parameterOf(key: string, values: readonly Value[]): Parameter {
  const [option, isNumber] = [optionOf(key), typeof values[0] === "number"];
  const expected = isNumber ? "a number" : "some text";
  return parameter({
    option,
    key,
    ...(values.length === 1
      ? { help: expected, default: values[0] as Value }
      : { help: `${expected} (default ${values.join()})` }),
    expected,
    read(text) {
      if (text === "") return undefined;
      if (!isNumber) return text;
      return Number.isFinite(Number(text)) ? Number(text) : undefined;
    },
    phrase: (value) => `${option} ${value}`,
  });
}

/** Older saved runs lack their sizes, which differed. */
function sizesInWords(row: RowResult): string {
  if (row.parameters?.[SIZE.key] !== undefined) return "";
  if (row.name !== metricOf(row))
    return "Without --size, each setting has its own size, so a curve holds only if the time is proportional to the size.";
  const sizes = row.programs
    .filter((each) => each.summary)
    .map((each) => measuredOf(each)?.work.find(({ what }) => what === OPERATIONS)?.samples[0]);
  const [size, ...others] = new Set(sizes);
  if (size !== undefined && others.length === 0) return `Every call had the size ${count(size)}.`;
  if (sizes.length < 2) return "";
  return "The functions ran at different sizes, so a ratio holds only if their time is proportional to the size.";
}
