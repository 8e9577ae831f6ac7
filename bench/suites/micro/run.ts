/**
 * `npm run bench:micro`: measures single operations of goroutine-kit, without other libraries.
 *
 *     npm run bench:micro -- --smoke         run each case once and check its number of operations
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { readArguments } from "../../../src/cli/command-line.ts";
import { BUILT_SUITES, buildPrograms } from "../../build.ts";

const HELP = `usage: npm run bench:micro -- [--smoke]

  --smoke  run each case once and check its number of operations
  --help   show this help
`;

const { smoke } = await readArguments(
  { name: "bench:micro", help: HELP, options: { smoke: "boolean" } },
  (values) => values,
);
await buildPrograms();
const program = join(BUILT_SUITES, "micro", "child.js");
const child = spawn(process.execPath, smoke ? [program, "--smoke"] : [program], {
  stdio: "inherit",
});
const [status] = (await once(child, "close")) as [number | null];
process.exitCode = status ?? 1;
