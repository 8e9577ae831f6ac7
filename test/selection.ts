// The division of the test files between `npm test` and `npm run test:long`. Each file is in exactly one of them.

import { readdirSync } from "node:fs";
import { sep } from "node:path";

/** Files that need more than Node, run many seeds, or test the project's tools instead of the product. */
const long = [
  /\.long\.test\.ts$/,
  // The labs of MIT's course count in the conformance score of `npm test`.
  /(?<!\/labs)\.seeds\.test\.ts$/,
  /^test\/(bench|docs|examples|nats|site)\//,
  /^test\/raft\/processes\//,
  /^test\/workers\/(model|soak)\//,
  /^test\/repository\/lint\./,
];

/** The test files that vitest's `--mode quick` or `--mode long` leaves out. Any other mode runs all. */
export function leftOut(mode: string): string[] {
  if (mode !== "quick" && mode !== "long") return [];
  return readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
    .map((file) => `test/${file.replaceAll(sep, "/")}`)
    .filter((file) => file.endsWith(".test.ts"))
    .filter((file) => long.some((pattern) => pattern.test(file)) !== (mode === "long"));
}
