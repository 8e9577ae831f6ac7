/** The published results, which `npm run reference` writes. */

import { join } from "node:path";
import type { ResultSet } from "../src/measure/results.ts";
import { ROOT, readText } from "../src/tools/root.ts";

export const REFERENCE_RUN = "site/reference-run.json";

export function readReferenceRun(root: string = ROOT): ResultSet {
  return JSON.parse(readText(join(root, REFERENCE_RUN))) as ResultSet;
}
