/**
 * Turns a suite's parameters into command-line options and help text, and reads the lists that the user gives for them.
 */

import { type Parameter, productOf, valuesIn } from "../../benchmark/parameters.ts";
import type { Setting, Value } from "../../benchmark/row.ts";
import { wrapLine } from "../../wrap.ts";
import { invalidValue, type Kinds, UsageError, unknownChoice } from "../command-line.ts";

const MAX_SETTINGS = 100;

export function optionsOf(parameters: readonly Parameter[]): Kinds {
  return Object.fromEntries(
    parameters.map(({ option, switchesTo }) => [
      option,
      switchesTo === undefined ? "string" : "boolean",
    ]),
  );
}

/** Returns an entry of a help text, within 80 columns. */
export function helpLine(name: string, text: string): string {
  return wrapLine(`  ${name.padEnd(16)} ${text}`, 80, " ".repeat(19)).join("\n");
}

export function parameterHelp(parameters: readonly Parameter[]): string {
  const lines = parameters.map(({ option, help, switchesTo, default: usual, text }) =>
    switchesTo === undefined
      ? helpLine(
          `--${option} LIST`,
          usual === undefined ? help : `${help} (default ${usual && text(usual)})`,
        )
      : helpLine(`--${option}`, help),
  );
  return ["Parameters take comma-separated lists. Every combination is measured.", ...lines].join(
    "\n",
  );
}

/**
 * Returns every combination of the lists. A parameter without a list takes its values from `repeated`, or its default.
 *
 * @throws {UsageError} if a value is malformed, ambiguous or beyond its limit.
 */
export function readSettings(
  parameters: readonly Parameter[],
  values: Readonly<Record<string, unknown>>,
  repeated: readonly Setting[] = [{}],
): readonly Setting[] {
  const listOf = (parameter: Parameter): readonly Value[] => {
    const given = values[parameter.option];
    if (given === true) return [parameter.switchesTo as Value];
    return typeof given === "string"
      ? [...new Set(readList(parameter, given))]
      : valuesIn(repeated, parameter);
  };
  const lists = Object.fromEntries(parameters.map((each) => [each.key, listOf(each)]));
  const count = Object.values(lists).reduce((product, { length }) => product * (length || 1), 1);
  if (count > MAX_SETTINGS)
    throw new UsageError(`the lists give ${count} combinations; the limit is ${MAX_SETTINGS}`);
  return productOf(parameters, lists);
}

function readList(
  { option, read, readings, expected, choices }: Parameter,
  list: string,
): readonly Value[] {
  if (/\d,0\d/.test(list))
    throw new UsageError(
      `--${option} is ${JSON.stringify(list)}, which is ambiguous; commas separate values, so write numbers as 1000 or 0.05`,
    );
  const lastUnit = /[^\d\s.,]*$/.exec(list.trim())?.[0] ?? "";
  return list.split(",").map((text) => {
    const value = read(text.trim(), lastUnit);
    if (value !== undefined) return value;
    if (choices !== undefined) throw unknownChoice(`--${option}`, text, choices);
    const meant = lastUnit === "" || !/\d$/.test(text) ? readings?.(text.trim()) : false;
    if (!meant) throw invalidValue(`--${option}`, expected, text);
    throw new UsageError(
      `--${option} is ${JSON.stringify(text)}, which is ambiguous (${meant}?); it must be ${expected}`,
    );
  });
}
