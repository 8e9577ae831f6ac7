// The comparison of a release's results with those of the current package.

import type { Results } from "./checkout.ts";
import { INTERNAL } from "./facades.ts";

export function fileOf(name: string): string {
  return name.slice(0, name.indexOf(": "));
}

/** Returns the files with a failure that may be the package's fault. */
export function suspectFiles(results: Results): string[] {
  const suspects = [...results].filter(
    ([, reason]) => reason !== null && !reason.includes(INTERNAL),
  );
  return [...new Set(suspects.map(([name]) => fileOf(name)))];
}

/** Returns the reason for each test that has passed `before`, and has failed or not run `now`. */
export function brokenTests(before: Results, now: Results): Map<string, string> {
  const broken = new Map<string, string>();
  for (const [name, reason] of before)
    if (reason === null && now.get(name) !== null)
      broken.set(name, now.get(name) ?? now.get(`${fileOf(name)}: `) ?? "it did not run");
  return broken;
}
