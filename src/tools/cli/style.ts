/** `--style channels|locks`. It also takes the names that the two Rafts have in the code. */

import { unknownChoice } from "./command-line.ts";

/** The values of `--style`, by the names that the two Rafts have in the code. */
export const STYLES = { csp: "channels", threads: "locks" } as const;

type StyleName = keyof typeof STYLES;

/**
 * Returns "csp" or "threads", or undefined if the flag is not given.
 *
 * @throws {UsageError} if the value is unknown.
 */
export function readStyle(style: string | undefined): StyleName | undefined {
  if (style === undefined) return undefined;
  const value = style.trim().toLowerCase();
  const name = (["csp", "threads"] as const).find((each) =>
    [each, STYLES[each]].some((word) => word === value),
  );
  if (name === undefined) throw unknownChoice("--style", style, Object.values(STYLES));
  return name;
}
