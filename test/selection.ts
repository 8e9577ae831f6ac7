// Divides the tests between `npm test` and `npm run test:long`. Each test belongs to exactly one part:
// - "exhaustive": every test in a file named *.exhaustive.test.ts. Neither command runs these unless it is asked to.
// - "long": every test in any other file that matches a pattern below.
// - "slow" and "slow-platform": tests with that tag in any other file.
// - "quick": the rest, which is what `npm test` runs.

import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";

/** The tags that move a test, a suite or a whole file out of `npm test`. */
export const SLOW_TAGS = [
  {
    name: "slow",
    description: "An exhaustive table or a stress run. CI runs it on one version of Node.",
  },
  {
    name: "slow-platform",
    description: "A slow test that depends on the version of Node. CI runs it on every version.",
  },
] as const;

/** A part of the tests, which is also the `--mode` of vitest that selects its files. */
export type Part = "quick" | "long" | "exhaustive" | (typeof SLOW_TAGS)[number]["name"];

/** The `--tagsFilter` of vitest that selects a part's tests within its files. */
export const TAG_FILTERS: Readonly<Record<Part, string | undefined>> = {
  quick: "!slow && !slow-platform",
  slow: "slow && !slow-platform",
  "slow-platform": "slow-platform",
  long: undefined,
  exhaustive: undefined,
};

/** Reports whether a part consists of whole files, whose tests may need other programs. */
export function isLongPart(part: string): boolean {
  return part === "long" || part === "exhaustive";
}

/** The part of a test with these tags. `file` is its path from the root. */
export function partOf(file: string, tags: readonly string[]): Part {
  if (isExhaustiveFile(file)) return "exhaustive";
  if (isLongFile(file)) return "long";
  return SLOW_TAGS.findLast(({ name }) => tags.includes(name))?.name ?? "quick";
}

const long = [
  /\.(long|seeds)\.test\.ts$/,
  // Need more than Node, or test the project's tools instead of the product.
  /^test\/(bench|docs|examples|extras\/nats|scripts|site|tools(?!\/checker))\//,
  /^test\/repository\/lint\./,
  // Run each of their programs in many ways or orders.
  /^test\/(conformance|workers\/(model|soak|threads))\//,
  // Fill memory, wait for real timeouts, or start many processes.
  /^test\/(raft\/processes|workers\/(hosts|program-worker))\//,
  /^test\/(extras\/kv\/(cluster|cut-off|server-stop)|raft\/simulation\/thousand-nodes)\./,
  /^test\/(csp\/parallel|threading\/os)\/(memory|lifetime|deadlock|death|process)\./,
];

/** Reports whether the whole file, given by its path from the root, belongs to the part "long". */
export function isLongFile(file: string): boolean {
  return long.some((pattern) => pattern.test(file));
}

function isExhaustiveFile(file: string): boolean {
  return file.endsWith(".exhaustive.test.ts");
}

/** The test files that a `--mode` of vitest leaves out. A mode that is not a part runs them all. */
export function leftOut(mode: string): string[] {
  if (!Object.hasOwn(TAG_FILTERS, mode)) return [];
  return readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
    .map((file) => `test/${file.replaceAll(sep, "/")}`)
    .filter((file) => file.endsWith(".test.ts") && !hasTestsOf(mode as Part, file));
}

/** Looks for tags in the file's text, since loading a file only to skip its tests is expensive. */
export function hasTestsOf(part: Part, file: string): boolean {
  if (isExhaustiveFile(file) || isLongFile(file)) return part === partOf(file, []);
  if (isLongPart(part)) return false;
  const text = readFileSync(join(import.meta.dirname, "..", file), "utf8");
  const moduleTag = /^\/\/ @module-tag (slow(?:-platform)?)\r?$/m.exec(text)?.[1];
  if (part === "quick") return moduleTag === undefined;
  return moduleTag === part || new RegExp(`\\btags:[^}]*"${part}"`).test(text);
}
