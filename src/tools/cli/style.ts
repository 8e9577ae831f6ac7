/** `--style channels|locks`, and its older spelling `--twin csp|threads`. Each flag takes the values of the other too. */

import { UsageError } from "./command-line.ts";

export const STYLE_OPTIONS = { style: "string", twin: "string" } as const;

/** The values of `--style`, by the names that the two Rafts have in the code and in JSON. */
export const STYLES = { csp: "channels", threads: "locks" } as const;

const NAMES = new Map<string, string>(
  Object.entries(STYLES).flatMap(([name, style]) => [
    [name, name],
    [style, name],
  ]),
);

/**
 * Returns "csp" or "threads", or undefined if neither flag is given. An unknown value of `--twin` is returned as it is,
 * since each command has its own message for that.
 *
 * @throws {UsageError} if `--style` is unknown, or the two flags disagree.
 */
export function readStyle({
  style,
  twin,
}: Readonly<Record<keyof typeof STYLE_OPTIONS, string | undefined>>): string | undefined {
  const nameOf = (value: string | undefined) => NAMES.get(value?.trim().toLowerCase() ?? "");
  if (style === undefined) return nameOf(twin) ?? twin;
  const name = nameOf(style);
  if (name === undefined)
    throw new UsageError(`--style is ${JSON.stringify(style)}; it must be channels or locks`);
  if (twin !== undefined && nameOf(twin) !== name)
    throw new UsageError(`--style is ${style}, but its alias --twin is ${twin}; give only --style`);
  return name;
}
