/** `--style channels|locks`, and its alias `--twin csp|threads`. Each flag takes the values of the other too. */

import { UsageError, unknownChoice } from "./command-line.ts";

export const STYLE_OPTIONS = { style: "string", twin: "string" } as const;

/** The values of `--style`, by the names that the two Rafts have in the code. */
export const STYLES = { csp: "channels", threads: "locks" } as const;

type StyleName = keyof typeof STYLES;

const NAMES = new Map<string, StyleName>(
  (["csp", "threads"] as const).flatMap((name) => [
    [name, name],
    [STYLES[name], name],
  ]),
);

/**
 * Returns "csp" or "threads", or undefined if neither flag is given.
 *
 * @throws {UsageError} if a value is unknown, or the two flags disagree.
 */
export function readStyle({
  style,
  twin,
}: Readonly<Record<keyof typeof STYLE_OPTIONS, string | undefined>>): StyleName | undefined {
  const nameOf = (value: string | undefined) => NAMES.get(value?.trim().toLowerCase() ?? "");
  if (twin !== undefined && nameOf(twin) === undefined)
    throw unknownChoice("--twin", twin, Object.keys(STYLES));
  if (style === undefined) return nameOf(twin);
  const name = nameOf(style);
  if (name === undefined) throw unknownChoice("--style", style, Object.values(STYLES));
  if (twin !== undefined && nameOf(twin) !== name)
    throw new UsageError(`--style is ${style}, but its alias --twin is ${twin}; give only --style`);
  return name;
}
