/** The parameters that a sweep can vary, their combinations, and their labels. */

import type { Setting } from "../suite.ts";

export type Axis = Exclude<keyof Setting, "storage">;

/** In the order of table columns. The first one changes slowest in a sweep. */
export const AXES: readonly Axis[] = ["nodes", "clients", "bytes", "delayMs", "loss"];

/** The name of a parameter on the command line and in tables. */
export function nameOf(axis: Axis): Exclude<Axis, "delayMs"> | "delay" {
  return axis === "delayMs" ? "delay" : axis;
}

/** Returns every combination of the values. */
export function productOf(
  valuesOf: (axis: Axis) => readonly number[],
  storage: Setting["storage"],
): readonly Setting[] {
  let settings: readonly Partial<Setting>[] = [{}];
  for (const axis of AXES) {
    const values = [...new Set(valuesOf(axis))];
    settings = settings.flatMap((setting) =>
      values.map((value) => ({ ...setting, [axis]: value })),
    );
  }
  return settings.map((setting) => ({ ...setting, storage }) as Setting);
}

/** Returns the distinct values of a parameter, in order of appearance. */
export function valuesIn(settings: readonly Setting[], axis: Axis): readonly number[] {
  return [...new Set(settings.map((setting) => setting[axis]))];
}

/** Returns the parameters that have more than one value. */
export function sweptIn(settings: readonly Setting[]): readonly Axis[] {
  return AXES.filter((axis) => valuesIn(settings, axis).length > 1);
}

export function isSameSetting(one: Setting, other: Setting, axes: readonly Axis[] = AXES): boolean {
  return one.storage === other.storage && axes.every((axis) => one[axis] === other[axis]);
}

/** For example "5", "4 kB" or "0.5%". It is not rounded, so different values never share a label. */
export function valueText(axis: Axis, value: number): string {
  if (axis === "loss") return `${Number((100 * value).toPrecision(12))}%`;
  if (axis === "delayMs") return `${value} ms`;
  if (axis !== "bytes") return `${value}`;
  if (value % 1_024 === 0) return `${value / 1_024} KiB`;
  return value % 1_000 === 0 ? `${value / 1_000} kB` : `${value} B`;
}

/** For example "5 nodes, 1 client, 0.5% loss". */
export function settingText(setting: Setting, axes: readonly Axis[]): string {
  const phraseOf = (axis: Axis): string => {
    const noun = axis === "bytes" ? "commands" : nameOf(axis);
    return `${valueText(axis, setting[axis])} ${setting[axis] === 1 ? noun.replace(/s$/, "") : noun}`;
  };
  return axes.map(phraseOf).join(", ");
}
