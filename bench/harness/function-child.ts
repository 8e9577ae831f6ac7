/**
 * The process of one function: `node function-child.js PROGRAM SETTING SIZE RUN_LENGTH PROBES`. With the size 0, it finds
 * one. It prints its result, and then what the probe finds, so that a function that fails at another size keeps its figure.
 */

import { writeSync } from "node:fs";
import { performance } from "node:perf_hooks";
import { divertOutput, printResult } from "../../src/tools/benchmark/processes/slice.ts";
import type { RunLength, Setting } from "../../src/tools/benchmark/row.ts";
import { forgetEndedChildren, hasChildren } from "./child-processes.ts";
import { answerText, errorInWords, importedVersions, importFunctions } from "./function-loader.ts";
import { type FixedShares, fixedShares, measureFunction, runnerOf } from "./function-timing.ts";
import { HERE, type Measurement, phasesFor } from "./measure.ts";

/** Answers as text, by size. */
export type Answers = Readonly<Record<string, string>>;

export interface FunctionResult extends Pick<Measurement, "size" | "value" | "processorValue"> {
  readonly answers: Answers;
  /** Set if it has started a process, whose processor time is missing from its own. */
  readonly hasChildren: boolean;
  readonly versions: Readonly<Record<string, string>>;
}

export type FunctionLine =
  FunctionResult | { readonly failure: string } | { readonly shares: FixedShares };

type Args = [string, string, string, RunLength, string];
const [name, json, size, runLength, probes] = process.argv.slice(2) as Args;
divertOutput();
process.on("uncaughtExceptionMonitor", (error) => {
  if (process.listenerCount("uncaughtException") === 0)
    writeSync(1, `${JSON.stringify({ failure: errorInWords(error) })}\n`);
});
const { programs, expected, parameters } = await importFunctions();
forgetEndedChildren();
const own = programs[name];
if (own === undefined) throw new Error(`the suite has no function named ${name}`);
// Without parameters, a function may have a second argument of its own.
const setting: Setting | undefined = parameters && JSON.parse(json);
const run = runnerOf((size) => own(size, setting), HERE, expected !== undefined);
const phases = runLength === "quick" ? undefined : phasesFor(runLength);
const measured = await measureFunction(run, Number(size), phases, HERE);
await printResult({
  ...measured,
  answers: Object.fromEntries(measured.answers.map(([size, answer]) => [size, answerText(answer)])),
  hasChildren: hasChildren(),
  versions: importedVersions(),
} satisfies FunctionResult);
const clocks = { ...HERE, idleClock: () => performance.nodeTiming.idleTime };
if (probes === "true") await printResult({ shares: await fixedShares(run, measured.size, clocks) });
process.exit(0);
