// `npm test` runs the product's tests, which need only Node, and `npm run test:long` the static and the long checks. Given
// the names of stages or of their groups, as in `npm test -- lint types`, either runs only these and those they need.
// Given test files or folders, it runs all of their tests, including the slow ones.

import { readArguments } from "../src/tools/cli/command-line.ts";
import { runStages, select } from "./stages.ts";

const help = "usage: npm test -- [--long] [STAGE | FILE | FOLDER ...]\n";
const selected = await readArguments(
  { name: "test", help, options: { long: "boolean" }, positionals: true },
  ({ long }, names) => {
    if (names.length > 0) return select(names);
    return select(long ? ["static", "gate", "release"] : ["tests", "conformance"]);
  },
);
await runStages(selected);
