/**
 * One round of a row: both sides, each in a new process, since V8 compiles a program differently from one process to the
 * next. They take turns in short batches, so that a change in the machine's speed affects both.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { onOneCoreOnceWarm } from "../../src/measure/processes/cores.ts";
import { median } from "../../src/measure/statistics.ts";
import type { Request } from "./serve.ts";

const BATCH_MS = 10;
const BATCHES = 15;

/** The program and the row of one side. */
export interface Side {
  readonly file: string;
  readonly row: string;
}

export interface Pair {
  readonly base: Side;
  readonly work: Side;
  /** Whether to warm up and measure many batches, instead of one run. */
  readonly repeats: boolean;
  readonly hasWorkers: boolean;
}

/** The figures of both sides, and the work tree's relative to the base. NaN if a side has failed. */
export type Figures = Readonly<Record<"base" | "work" | "ratio", number>>;

interface Started extends AsyncDisposable {
  /** Gives NaN once the process has failed. */
  ask(request: Request): Promise<number>;
}

async function start({ file, row }: Side, hasWorkers: boolean): Promise<Started> {
  const { env } = hasWorkers ? { env: {} } : onOneCoreOnceWarm({ command: [], env: {} });
  const child = fork(file, [row], { execArgv: [], env: { ...process.env, ...env } });
  const exited = once(child, "exit").then(() => Number.NaN);
  const answer = (): Promise<number> =>
    Promise.race([once(child, "message").then(([figure]) => figure as number), exited]);
  await answer();
  return {
    ask(request) {
      if (!child.connected) return exited;
      child.send(request);
      return answer();
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}

/** Returns the median of each figure. */
export function medians(all: readonly Figures[]): Figures {
  const of = (key: keyof Figures): number => {
    const values = all.map((figures) => figures[key]);
    return values.includes(Number.NaN) ? Number.NaN : median(values);
  };
  return { base: of("base"), work: of("work"), ratio: of("ratio") };
}

/** Measures a round. `baseFirst` is the order of the first turn; it alternates from there. */
export async function measureRound(pair: Pair, baseFirst: boolean): Promise<Figures> {
  const { repeats, hasWorkers } = pair;
  await using baseSide = await start(pair.base, hasWorkers);
  await using workSide = await start(pair.work, hasWorkers);
  // One after the other: V8 compiles on the second core.
  if (repeats) for (const side of [baseSide, workSide]) await side.ask("warm up");
  const durationMs = repeats ? BATCH_MS : 0;
  const batches: Figures[] = [];
  for (let i = 0; i < (repeats ? BATCHES : 1); i++) {
    const early = (i % 2 === 0) === baseFirst ? await baseSide.ask(durationMs) : null;
    const work = await workSide.ask(durationMs);
    const base = early ?? (await baseSide.ask(durationMs));
    batches.push({ base, work, ratio: work / base });
  }
  return medians(batches);
}
