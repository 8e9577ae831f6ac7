/**
 * The process in which a TypeScript program runs. It writes synchronously, since a simulation
 * blocks the event loop.
 */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { processorMs } from "../../cpu-time.ts";
import { startWatchdog } from "../../supervisor/watchdog.ts";
import type { Execution, Runner } from "../faults/harness.ts";
import { measureTimeout } from "../faults/run.ts";
import { type Job, judge } from "../judge.ts";
import { search } from "../search.ts";
import type { Update } from "./check.ts";
import { Program } from "./program.ts";
import { runnerOf } from "./runner.ts";

const PAUSES_PER_HEARTBEAT = 50;

// The program must not take the job for an argument of its own.
const job = JSON.parse(process.argv.splice(2)[0] ?? "") as Job;
const feedWatchdog = startWatchdog();
let onOutput: Execution["onOutput"];
let pauses = 0;

function post(update: Update): void {
  feedWatchdog();
  writeFileSync(3, `${JSON.stringify(update)}\n`);
}

function onProgress(): void {
  feedWatchdog();
  if (++pauses % PAUSES_PER_HEARTBEAT === 0) post({});
}

/** The program's own output goes into the transcript. Otherwise it is discarded without being formatted. */
function redirectOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.write = (chunk: string | Uint8Array) => {
      onOutput?.(Buffer.from(chunk).toString());
      return true;
    };
  }
  if (job.transcript) return;
  for (const name of ["log", "info", "debug", "warn", "error", "dir", "table", "trace"] as const)
    console[name] = () => {};
}

redirectOutput();
post({});
const simulator = runnerOf(new Program(job.path), { onProgress });
const runner: Runner = {
  ...simulator,
  execute(execution, script) {
    ({ onOutput } = execution);
    return simulator.execute(execution, script);
  },
};
const timeoutMs = await measureTimeout(runner);
const verdict = await judge(
  job,
  { search: (range) => search(runner, { ...range, timeoutMs }), cpuMs: processorMs },
  post,
);
post({ verdict, isFinal: true });
process.exit(0);
