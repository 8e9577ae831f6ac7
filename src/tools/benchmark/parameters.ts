/**
 * Lets a suite be measured under several conditions. A parameter is an option that takes a list, as in `--nodes 3,5`. A
 * setting has one value for each parameter, and a sweep measures every setting that the lists give. For example,
 * `--nodes 3,5 --loss 0,5%` is a sweep of four settings. This file declares, parses and labels parameters.
 */

import { withUnits } from "../units.ts";
import type { RowPlan, Setting, Value } from "./row.ts";

export interface Parameter {
  /** The name on the command line, without dashes, and in tables. */
  readonly option: string;
  /** The name in a `Setting`. The CSV column is the same in snake case. */
  readonly key: string;
  /** The label of a chart's axis. Default: the option. */
  readonly label?: string;
  /** The meaning and the range, for `--help`. */
  readonly help: string;
  /** Without a default, a setting lacks the key unless the option is given. */
  readonly default?: Value;
  /** Makes the option a switch that selects this value. */
  readonly switchesTo?: Value;
  /** The valid values, for error messages. It completes the sentence "it must be ...". */
  readonly expected: string;
  /** All valid values, if they are names. */
  readonly choices?: readonly string[];
  /** Parses one item of a list, or returns undefined. `lastUnit` is the unit that ends the list, as in 1,5,10ms. */
  readonly read: (text: string, lastUnit: string) => Value | undefined;
  /** Returns the possible meanings of an item that `read` has refused as ambiguous. */
  readonly readings?: (text: string) => string | false;
  /** For example "5 ms". Different values must not share a label. */
  readonly text: (value: Value) => string;
  /** For example "5 ms delay". */
  readonly phrase: (value: Value) => string;
}

type Declaration = Pick<Parameter, "option" | "help"> & Partial<Parameter>;
type Range = { readonly least: number; readonly most: number };

/** Completes a declaration. By default, the key is the option, and the phrase is the value followed by the option. */
export function parameter(own: Declaration & Pick<Parameter, "expected" | "read">): Parameter {
  const { option, text = String } = own;
  const phrase = (value: Value): string =>
    `${text(value)} ${value === 1 ? option.replace(/s$/, "") : option}`;
  return { key: option, text, phrase, ...own };
}

export function count({ least, most, ...own }: Declaration & Range): Parameter {
  return parameter({
    expected: `an integer from ${least} to ${most}`,
    read(text) {
      const value = text === "" ? Number.NaN : Number(text);
      return Number.isInteger(value) && value >= least && value <= most ? value : undefined;
    },
    ...own,
    help: `${own.help}, ${least} to ${most}`,
  });
}

export function choice({
  choices,
  ...own
}: Declaration & { readonly choices: readonly string[] }): Parameter {
  return parameter({
    expected: new Intl.ListFormat("en-GB", { type: "disjunction" }).format(choices),
    choices,
    read: (text) => choices.find((each) => each === text.toLowerCase()),
    phrase: (value) => `${own.option} ${value}`,
    ...own,
  });
}

/** A duration in milliseconds, whose key is the option followed by "Ms". The default may lie outside the range. */
export function duration({ least, most, ...own }: Declaration & Range): Parameter {
  return parameter({
    key: `${own.option}Ms`,
    expected: `a duration from ${least}ms to ${most}ms`,
    read: withUnits(
      { us: 1e-3, µs: 1e-3, ms: 1, s: 1e3 },
      (ms) => ms === own.default || (ms >= least && ms <= most),
    ),
    readings: (text) => Number(text) > 0 && `${text}ms or ${text}s`,
    text: (ms) => `${ms} ms`,
    ...own,
    help: `${own.help}, ${least}ms to ${most}ms`,
  });
}

/** Returns a parameter's value in a setting, or else its default: a saved run may be older than the parameter. */
export function valueIn(setting: Setting | undefined, parameter: Parameter): Value | undefined {
  return setting?.[parameter.key] ?? parameter.default;
}

/** Returns the distinct values of a parameter, in order of appearance. */
export function valuesIn(settings: readonly Setting[], parameter: Parameter): readonly Value[] {
  return [...new Set(settings.flatMap((setting) => valueIn(setting, parameter) ?? []))];
}

/** Returns every combination of the lists, which are given by key. A parameter without a list has its default. */
export function productOf(
  parameters: readonly Parameter[],
  lists: Readonly<Record<string, readonly Value[]>> = {},
): readonly Setting[] {
  let settings: readonly Setting[] = [{}];
  for (const each of parameters) {
    const values = lists[each.key] ?? valuesIn([{}], each);
    if (values.length > 0)
      settings = settings.flatMap((setting) =>
        values.map((value) => ({ ...setting, [each.key]: value })),
      );
  }
  return settings;
}

/** Returns the settings that these rows compare. A suite with a `fixed` setting compares no others. */
export function settingsOf(
  rows: readonly Pick<RowPlan, "parameters">[],
  fixed?: Setting,
): readonly Setting[] {
  return fixed ? [fixed] : rows.map(({ parameters = {} }) => parameters);
}

/** Returns the parameters that have more than one value. */
export function sweptIn(
  settings: readonly Setting[],
  parameters: readonly Parameter[],
): readonly Parameter[] {
  return parameters.filter((each) => valuesIn(settings, each).length > 1);
}

/** For example "5 nodes, 1 client, 0.5% loss". Two settings agree in these parameters if their texts do. */
export function settingText(
  setting: Setting | undefined,
  parameters: readonly Parameter[],
): string {
  return parameters.flatMap((each) => valuesIn([setting ?? {}], each).map(each.phrase)).join(", ");
}

/**
 * Returns the rows for each setting. Without settings, it uses the parameters' defaults. Each row gets its setting as
 * `parameters` and, unless it has a `metric`, its plain name as that. The values that differ between the settings are
 * appended to its name and title, as in "failover@nodes=5".
 */
export function sweep(
  parameters: readonly Parameter[],
  settings: readonly Setting[] | undefined,
  rowsOf: (setting: Setting) => readonly RowPlan[],
): readonly RowPlan[] {
  const swept = sweptIn(settings ?? [], parameters);
  return (settings ?? productOf(parameters)).flatMap((setting) => {
    const placed = (row: RowPlan): RowPlan => ({
      metric: row.name,
      parameters: setting,
      ...row,
      ...(swept.length > 0 && {
        name: `${row.name}@${swept.map(({ key }) => `${key}=${setting[key]}`).join(",")}`,
        title: `${row.title}, ${settingText(setting, swept)}`,
        metricTitle: row.title,
      }),
      ...(row.sameAs && { sameAs: placed(row.sameAs) }),
    });
    return rowsOf(setting).map(placed);
  });
}
