/**
 * The process of one function: `node function-child.js BUNDLE IS_COMMITTED PROGRAM SETTING SIZE --effort RUN_LENGTH`. With
 * the size 0, it finds one.
 */

import { pathToFileURL } from "node:url";
import { divertOutput, printResult } from "../../src/tools/benchmark/processes/slice.ts";
import { type RunLength, type Setting } from "../../src/tools/benchmark/row.ts";
import { forgetEndedChildren, hasChildren } from "./child-processes.ts";
import type { Functions } from "./function-file.ts";
import { measureAnySpeed, measureTime } from "./measure.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

type Args = [string, string, string, string, string, string, RunLength];
const [bundle, isCommitted, name, json, given, , runLength] = process.argv.slice(2) as Args;
divertOutput();
const { programs, expected, parameters }: Functions = await import(pathToFileURL(bundle).href);
forgetEndedChildren();
const own = programs[name];
if (own === undefined) throw new Error(`the suite has no function named ${name}`);
// Without parameters, a function may have a second argument of its own.
const setting: Setting | undefined = parameters && JSON.parse(json);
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
await printResult({
  workload: "wall-time",
  ...measured,
  hasChildren: hasChildren(),
  expected: answer,
});
process.exit(0);
