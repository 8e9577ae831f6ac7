// Builds the library, finds the steps of each scenario, and runs trials in several processes.

import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import type { Trial } from "./probe.ts";
import { scenarios } from "./scenarios.ts";

const FILES = [
  "call",
  "jobs",
  "library",
  "memory",
  "probe",
  "program",
  "run",
  "scenarios",
  "timers",
  "waiting",
  "workers",
];
/** A trial spends much of its time in pauses. */
const PROCESSES = 3 * Math.min(availableParallelism(), 4);

/** Keeps the files of this folder apart, so that only the library is bundled. */
const siblings: Plugin = {
  name: "siblings",
  setup: (bundler) =>
    bundler.onResolve({ filter: /^\.\/\w+\.ts$/ }, ({ path, resolveDir }) =>
      resolveDir === import.meta.dirname
        ? { path: path.replace(/ts$/, "js"), external: true }
        : null,
    ),
};

/** Compiles the library and the trials' program into `folder`. */
export async function buildProgram(folder: string): Promise<void> {
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  await build({
    entryPoints: FILES.map((name) => join(import.meta.dirname, `${name}.ts`)),
    outdir: folder,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    // The package's list of side effects names the published files, not their sources.
    ignoreAnnotations: true,
    plugins: [siblings],
  });
}

/** The trials that have passed, each with the steps that it has reached or recorded, and the first that has failed. */
interface Outcome {
  readonly passed: Trial[];
  readonly failure?: { readonly trial: Trial; readonly report: string };
}

function runProcess(folder: string, trials: readonly Trial[]): Promise<Outcome> {
  const file = join(folder, `${randomUUID()}.json`);
  writeFileSync(file, JSON.stringify(trials));
  const command = [join(folder, "program.js"), file];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { maxBuffer: 2 ** 28 }, (error, stdout, stderr) => {
      const lines = stdout.split("\n").slice(0, -1);
      const passed = lines.map((line) => JSON.parse(line) as Trial);
      const trial = (trials[passed.length] ?? trials.at(-1)) as Trial;
      const hasPassed = error === null && stderr === "" && passed.length === trials.length;
      resolve(hasPassed ? { passed } : { passed, failure: { trial, report: stderr } });
    });
  });
}

/** Deals `items` out to at most `count` lists. */
export function dealt<T>(items: readonly T[], count: number): T[][] {
  const length = Math.min(count, items.length);
  return Array.from({ length }, (_, list) => items.filter((_item, at) => at % count === list));
}

/** Runs the trials, and returns each with the steps that it has reached or recorded. Throws if one fails. */
export async function runTrials(folder: string, trials: readonly Trial[]): Promise<Trial[]> {
  const outcomes = await Promise.all(
    dealt(trials, PROCESSES).map((own) => runProcess(folder, own)),
  );
  const failure = outcomes.find((outcome) => outcome.failure)?.failure;
  if (failure === undefined) return outcomes.flatMap(({ passed }) => passed);
  const { trial, report } = failure;
  // One of several pauses is usually enough, and then this throws with its name.
  if (trial.steps.length > 1) await runTrials(folder, singleSteps(trial));
  throw new Error(
    [
      `${trial.scenario}, with ${trial.fault ? `a ${trial.fault} at` : "no fault"}`,
      ...trial.steps,
      report,
      `To replay it: TRIAL='${Buffer.from(JSON.stringify(trial)).toString("base64url")}' npm test -- test/csp/parallel/injection/sample.long.test.ts`,
    ].join("\n"),
  );
}

export function singleSteps(trial: Trial): Trial[] {
  return trial.steps.map((step) => ({ ...trial, steps: [step] }));
}

/** Runs each scenario without a fault, and returns its steps. */
export function recordSteps(folder: string, names: readonly string[]): Promise<Trial[]> {
  return runTrials(
    folder,
    names.map((scenario) => ({ scenario, steps: [] })),
  );
}

export const KINDS = [
  "pause the main thread",
  "pause a worker",
  "crash a worker",
  "terminate a worker",
] as const;

/** Returns a recorded run with a fault of that kind, and all the steps at which it can be injected. */
export function withFault({ scenario, steps }: Trial, kind: (typeof KINDS)[number]): Trial {
  const isOnMain = kind === "pause the main thread";
  const own = steps.filter((step) => step.startsWith("main:") === isOnMain);
  const termination = scenarios[scenario]?.kind === "until" ? "cancel" : "shutdown";
  const fault =
    kind === "terminate a worker" ? termination : kind === "crash a worker" ? "crash" : "pause";
  return { scenario, fault, steps: own };
}

/** Like `runTrials`, but returns the share of the steps that were reached. Timing can take a thread past the others. */
export async function shareReached(folder: string, trials: readonly Trial[]): Promise<number> {
  const stepsOf = (all: readonly Trial[]): number => all.flatMap(({ steps }) => steps).length;
  return stepsOf(await runTrials(folder, trials)) / stepsOf(trials);
}
