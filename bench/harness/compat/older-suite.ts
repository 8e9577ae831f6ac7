/** Keeps a user's suite working if it has the names of saved runs, such as `subjects`, as suites did up to 0.12.0. */

import { isDeepStrictEqual } from "node:util";
import { withCurrentNames, withSavedNames } from "../../src/tools/benchmark/saved-names.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";

export function upgraded(suite: Suite): Suite {
  const rows = suite.plan("full", "all");
  if (isDeepStrictEqual(rows, withCurrentNames(rows))) return suite;
  // A result is wrapped too, since `measure` returns a function.
  const wrapped = (member: unknown): unknown =>
    typeof member === "function"
      ? (...args: unknown[]) => wrapped(member.apply(suite, args.map(withBothNames)))
      : member;
  return {
    ...suite,
    ...Object.fromEntries(Object.entries(suite).map(([key, member]) => [key, wrapped(member)])),
    plan: (...args) => withCurrentNames(suite.plan(...args)),
  };
}

/** The suite may pass a row or a program on to the harness, which needs the current names. */
function withBothNames(arg: unknown): unknown {
  if (Array.isArray(arg)) return arg.map(withBothNames);
  return typeof arg === "object" && arg && "title" in arg
    ? { ...arg, ...withSavedNames(arg) }
    : arg;
}
