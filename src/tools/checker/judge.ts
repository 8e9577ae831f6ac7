/**
 * Decides which stages a program passes: elections, replication and restarts. A student needs to know the earliest
 * stage that is broken. The search starts with the last stage, which includes the others, so a correct program needs
 * only one search. After a failure, it works back until a stage passes.
 *
 * Suppose that a run with restarts loses a commit. The judge then searches without restarts. If that fails too, it
 * searches with elections alone. If that passes, it reports the failure under replication.
 *
 * Invariant: a stage counts as passed only after a search that includes it has found nothing.
 */

import type { Run } from "./faults/run.ts";
import { SCENARIO_COUNT } from "./faults/scenarios.ts";
import type { Event } from "./properties/events.ts";
import { type Stage, stageOf, stageResults, stagesBefore } from "./properties/stages.ts";
import { describeEvent, formatStep } from "./report/event-log.ts";
import { failureOf, NO_RUNS, type Verdict } from "./report/failure.ts";
import type { Search, SearchResult } from "./search.ts";

/** The number of seeds with which an earlier stage repeats the scenario that failed. */
const REPEATS = 12;
/** The number of seeds with which that stage then tries all scenarios. */
const STAGE_SEEDS = 2 * SCENARIO_COUNT;

export interface Job {
  /** The absolute path of the program. */
  readonly path: string;
  readonly from: number;
  readonly seeds: number;
  /** The last stage to check. */
  readonly stage: Stage;
  /** No new seed starts after this much CPU time. Null if the user has chosen the seeds. */
  readonly budgetMs: number | null;
  readonly transcript: boolean;
}

export interface Progress {
  /** A part of the transcript. */
  readonly text?: string;
  /** The seed that starts now. */
  readonly seed?: number;
  /** The verdict if the check were to end here. */
  readonly verdict?: Verdict;
}

export interface Searcher {
  search(search: Search): Promise<SearchResult>;
  /** Returns the CPU time that the check has used. */
  cpuMs(): number;
}

export async function judge(
  job: Job,
  searcher: Searcher,
  report: (progress: Progress) => void,
): Promise<Verdict> {
  const { from, seeds, stage, budgetMs } = job;
  const beganMs = performance.now();
  // The budget is in CPU time, so that a busy machine searches as many seeds as an idle one. With several OS threads,
  // CPU time can exceed wall time, so the smaller of the two counts.
  const hasTime = (seed: number) =>
    budgetMs === null ||
    seed < from + SCENARIO_COUNT ||
    Math.min(searcher.cpuMs(), performance.now() - beganMs) < budgetMs;
  let verdict = NO_RUNS;
  const update = ({ shortest, ...totals }: SearchResult) => {
    const isNew = shortest !== undefined && shortest.seed !== verdict.failure?.seed;
    verdict = { ...verdict, ...totals, ...(isNew ? failedBy(shortest, []) : {}) };
  };
  const onOutput = (text: string) => report({ text });
  const onEvent = (ms: number, event: Event) =>
    onOutput(`${formatStep({ ms, text: describeEvent(event) })}\n`);
  const result = await searcher.search({
    from,
    seeds,
    stage,
    ...(job.transcript ? { onEvent, onOutput } : {}),
    proceed(seed, soFar) {
      update(soFar);
      report({ seed, verdict });
      return hasTime(seed);
    },
  });
  update(result);
  if (result.shortest === undefined)
    return { ...verdict, stages: stageResults([...stagesBefore(stage), stage]) };
  // A replay shows its one run and nothing else.
  if (seeds === 1) return verdict;
  const searchQuietly = (range: Search) =>
    searcher.search({
      ...range,
      proceed(seed) {
        report({ seed, verdict });
        return range.stride !== undefined || hasTime(seed);
      },
    });
  return { ...verdict, ...(await findEarliest(job, result.shortest, searchQuietly)) };
}

/** Searches the stage before that of a failed run, and so on, until one passes. */
async function findEarliest(
  job: Job,
  run: Run,
  search: Searcher["search"],
): Promise<Pick<Verdict, "failure" | "stages">> {
  const { from, seeds } = job;
  const earlier = stagesBefore(failedStage(run) ?? "elections");
  const stage = earlier.at(-1);
  if (stage === undefined) return failedBy(run, []);
  const ranges: Search[] = [{ from, seeds: Math.min(seeds, STAGE_SEEDS) }];
  // The run's restarts may have been incidental, and its own scenario is the likeliest to show that.
  if (stage === "replication" && seeds > STAGE_SEEDS) {
    ranges.unshift({
      from: from + ((run.seed - from) % SCENARIO_COUNT),
      seeds: Math.min(REPEATS, Math.floor(seeds / SCENARIO_COUNT)),
      stride: SCENARIO_COUNT,
    });
  }
  for (const range of ranges) {
    const { shortest } = await search({ ...range, stage });
    if (shortest?.violation?.property === "Too slow to judge") return failedBy(run, []);
    if (shortest !== undefined) return findEarliest(job, shortest, search);
  }
  return failedBy(run, earlier);
}

/** Returns undefined if the run says nothing about the rules of any stage. */
function failedStage({ violation, history }: Run): Stage | undefined {
  const property = violation?.property;
  if (property === undefined || property === "Invalid program" || property === "Too slow to judge")
    return undefined;
  return stageOf(property, history);
}

/** Returns the parts of a verdict that a failed run determines. */
export function failedBy(run: Run, passed: readonly Stage[]): Pick<Verdict, "failure" | "stages"> {
  const { violation, seed, history, stage } = run;
  return {
    failure: violation === undefined ? null : failureOf(violation, seed, history, stage),
    stages: stageResults(passed, failedStage(run)),
  };
}
