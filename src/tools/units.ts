/** Numbers with units on a command line, such as `500ms` or `5%`. */

/**
 * Returns a parser for a number with a unit. `units` maps each unit, in lower case, to its factor.
 * Zero needs no unit, and nor does a number in a list whose `lastUnit` is given.
 */
export function withUnits(
  units: Readonly<Record<string, number>>,
  accepts: (value: number) => boolean,
): (text: string, lastUnit?: string) => number | undefined {
  return (text, lastUnit = "") => {
    const [, number, unit = "?"] = /^(\d+\.?\d*|\.\d+)\s*(\S*)$/.exec(text.toLowerCase()) ?? [];
    const implied = Number(number) === 0 ? 1 : units[lastUnit.toLowerCase()];
    const factor = units[unit] ?? (unit === "" ? implied : undefined);
    const value = Number((Number(number) * Number(factor)).toPrecision(12));
    return !Number.isNaN(value) && accepts(value) ? value : undefined;
  };
}
