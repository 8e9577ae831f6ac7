/**
 * Keeps a user's suite working if it uses the keys of saved runs, such as `subjects`, as suites did up to 0.12.0. It may write
 * them in its rows, read them in any callback, and read them in the rows of another suite.
 */

import { isDeepStrictEqual } from "node:util";
import {
  addSavedNames,
  withCurrentNames,
  withSavedNames,
} from "../../../src/tools/benchmark/saved-names.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";

/** Gives the older keys to the rows of a built-in suite, on which a user's may build. */
export function withOlderKeys(suite: Suite): Suite {
  return {
    ...suite,
    ...(suite.named && { named: withOlderKeys(suite.named) }),
    plan: (...args) => addSavedNames(suite.plan(...args)),
  };
}

/** Returns a suite whose rows have the current keys, and whose callbacks get both. */
export function upgraded(suite: Suite): Suite {
  const rows = suite.plan("full", "all");
  const isOlder = !isDeepStrictEqual(rows, withCurrentNames(rows));
  const translate = isOlder ? withBothNames : addSavedNames;
  // A result is wrapped too, since `measure` returns a function.
  const wrapped = (member: unknown, owner: object): unknown =>
    typeof member === "function"
      ? (...args: unknown[]) => wrapped(member.apply(owner, args.map(translate)), owner)
      : member;
  const withCallbacks = <T extends object>(owner: T): T =>
    mapValues(owner, (member) => wrapped(member, owner));
  return {
    ...withCallbacks(suite),
    ...(suite.metrics && { metrics: mapValues(suite.metrics, withCallbacks) }),
    ...(suite.named && { named: upgraded(suite.named) }),
    plan: (...args) => (isOlder ? withCurrentNames(suite.plan(...args)) : suite.plan(...args)),
  };
}

function mapValues<T extends object>(object: T, map: (value: T[keyof T]) => unknown): T {
  return Object.fromEntries(Object.entries(object).map(([key, each]) => [key, map(each)])) as T;
}

/** The older keys of this copy survive a spread or JSON. The harness, to which it may be passed on, needs the current ones. */
function withBothNames(arg: unknown): unknown {
  if (Array.isArray(arg)) return arg.map(withBothNames);
  return typeof arg === "object" && arg && "title" in arg
    ? { ...arg, ...withSavedNames(arg) }
    : arg;
}
