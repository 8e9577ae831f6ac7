/**
 * The process of one function: `node function-child.js BUNDLE IS_COMMITTED PROGRAM SETTING SIZE --effort RUN_LENGTH`. With
 * the size 0, it finds one.
 */

import childProcess from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { syncBuiltinESMExports } from "node:module";
import { pathToFileURL } from "node:url";
import { divertOutput, printResult } from "../../src/tools/benchmark/processes/slice.ts";
import { type RunLength, type Setting } from "../../src/tools/benchmark/row.ts";
import type { Functions } from "./function-file.ts";
import { measureAnySpeed, measureTime } from "./measure.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

type Args = [string, string, string, string, string, string, RunLength];
const [bundle, isCommitted, name, json, given, , runLength] = process.argv.slice(2) as Args;
divertOutput();

let hasChildren = false;
let isLoaded = false;
subscribe("child_process", () => {
  hasChildren = true;
});
// Node announces no synchronous child. One that has ended while the file was loaded does none of the measured work.
for (const key of ["spawnSync", "execSync", "execFileSync"] as const) {
  const start = childProcess[key];
  Reflect.set(childProcess, key, (...args: unknown[]) => {
    hasChildren ||= isLoaded;
    return Reflect.apply(start, childProcess, args);
  });
}
syncBuiltinESMExports();

const { programs, expected }: Functions = await import(pathToFileURL(bundle).href);
isLoaded = true;
const own = programs[name];
if (own === undefined) throw new Error(`the suite has no function named ${name}`);
const setting: Setting = JSON.parse(json);
const kind = given === "0" ? "calibrated" : "fixed";
const workload = { size: { kind }, operations: oneEach } as const;
const program = (size: number): Promise<number> => own(size, setting);
const measured = await measureTime(
  program,
  workload,
  Number(given) || SIZE_STEP,
  runLength,
  measureAnySpeed,
);
// The parent checks the answer, out of the function's reach. But it cannot know that of a committed version.
const ownAnswer = async (): Promise<number> => expected(measured.size, setting);
const answer = isCommitted === "true" ? await ownAnswer().catch(() => undefined) : undefined;
await printResult({ workload: "wall-time", ...measured, hasChildren, expected: answer });
process.exit(0);
