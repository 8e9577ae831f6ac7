// The division of the test files between `npm test` and `npm run test:long`. Each file is in exactly one of them.

import { readdirSync } from "node:fs";
import { sep } from "node:path";

const long = [
  /\.(long|seeds)\.test\.ts$/,
  // Need more than Node, or test the project's tools instead of the product.
  /^test\/(bench|docs|examples|measure|metrics|nats|site|tools)\//,
  /^test\/repository\/lint\./,
  // Run each of their programs in many ways or orders.
  /^test\/(conformance|workers\/(model|soak|threads))\//,
  // Fill memory, wait for real timeouts, or start many processes.
  /^test\/(cli|raft\/processes|workers\/(hosts|program-worker))\//,
  /^test\/raft\/(kv\/(cluster|cut-off|server-stop)|simulation\/thousand-nodes)\./,
  /^test\/(parallel|threading\/os)\/(memory|lifetime|deadlock|death|process)\./,
];

/** The test files that vitest's `--mode quick` or `--mode long` leaves out. Any other mode runs all. */
export function leftOut(mode: string): string[] {
  if (mode !== "quick" && mode !== "long") return [];
  return readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
    .map((file) => `test/${file.replaceAll(sep, "/")}`)
    .filter((file) => file.endsWith(".test.ts"))
    .filter((file) => long.some((pattern) => pattern.test(file)) !== (mode === "long"));
}
