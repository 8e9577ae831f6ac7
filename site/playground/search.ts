/**
 * Searches for the outcomes of a program, and judges which of them Node can produce.
 *
 * Invariant: an outcome counts as Node's only if no run has raised a doubt, and a probe (process.ts) has produced it in the
 * real scheduler's order. So it depends on nothing that the playground is known to lack, nor on the simulation's exact clock.
 */

import { orderOf } from "../../src/testing/schedules/schedule.ts";
import {
  atomicNote,
  loopingAt,
  SLEEP_NOTE,
  stoppedInNote,
} from "../../src/tools/explorer/notes.ts";
import * as explorer from "../../src/tools/explorer/search.ts";
import { hasFailed, textOf } from "./ending.ts";
import type { Program } from "./program.ts";
import { type Outcome, run } from "./run.ts";

/** An outcome with the lowest seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  readonly seed: number;
  readonly count: number;
  /** Whether Node can produce it. */
  readonly isReal: boolean;
}

/** Every seed either counts towards an outcome, or is counted as left out, with the reason. */
export interface Search {
  /** The number of seeds that gave an outcome. */
  readonly seeds: number;
  /** The numbers of the other seeds, by the reason why they gave none. */
  readonly leftOut: Readonly<Record<"unfaithful" | "stopped" | "late", number>>;
  /** The most frequent first. */
  readonly outcomes: readonly Counted[];
  /** Whether the runs in the real order are enough, draw no random number, and all agree, so that Node has one outcome. */
  readonly isNodeCertain: boolean;
  /** The reasons why Node may print something that is not listed; see `Output.doubt`. */
  readonly doubts: readonly string[];
  /** The deadlocks that Node would not report, each with the first seed that has it. */
  readonly deadlocks: readonly { readonly heading: string; readonly seed: number }[];
  /** The notes of the command `explore` on what preemption has not tried. */
  readonly notes: readonly string[];
}

/** No further seeds are tried after this time. */
const TIMEOUT_MS = 2000;
const LEAST_REAL_RUNS = 10;

export async function search(
  program: Program,
  seeds: number,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Search> {
  const evidence = new Evidence();
  const stoppedAt = new Set<number>();
  const deadlocks = new Map<string, number>();
  async function runSeed(seed: number) {
    const ending = await evidence.run(program, seed);
    if (ending.stoppedAt !== undefined) stoppedAt.add(ending.stoppedAt);
    if (ending.deadlock && ending.isFaithful) deadlocks.getOrInsert(ending.deadlock.heading, seed);
    const text = textOf(ending);
    const reason = ending.isFaithful ? "stopped" : "unfaithful";
    return { key: text === undefined ? reason : `text ${text}`, text, failed: hasFailed(ending) };
  }
  const deadline = performance.now() + timeoutMs;
  const isLate = () => performance.now() >= deadline;
  const { groups, late } = await explorer.search(
    runSeed,
    explorer.seedsOfSearch(seeds, program.preempts),
    isLate,
  );
  const listed = groups.flatMap(({ text, failed, seed, count }) =>
    text === undefined ? [] : { text, failed, seed, count },
  );
  const countOf = (reason: string) => groups.find(({ key }) => key === reason)?.count ?? 0;
  return {
    seeds: listed.reduce((sum, { count }) => sum + count, 0),
    leftOut: { unfaithful: countOf("unfaithful"), stopped: countOf("stopped"), late },
    ...evidence.judge(listed),
    deadlocks: Array.from(deadlocks, ([heading, seed]) => ({ heading, seed })),
    notes: program.preempts && deadlocks.size === 0 ? notesOn(program, listed, stoppedAt) : [],
  };
}

/** `stoppedAt` has the lines of the loops in which runs were stopped. */
function notesOn(
  { plainFunctions }: Program,
  outcomes: readonly Pick<Counted, "failed">[],
  stoppedAt: ReadonlySet<number>,
): string[] {
  const looping = new Set([...stoppedAt].flatMap((line) => loopingAt(plainFunctions, line) ?? []));
  if (looping.size > 0) return Array.from(looping, ({ place }) => stoppedInNote(place));
  if (outcomes.length === 0 || outcomes.some(({ failed }) => failed)) return [];
  const atomic = atomicNote(plainFunctions.map(({ place }) => place));
  return atomic === "" ? [SLEEP_NOTE] : [atomic, SLEEP_NOTE];
}

/** The evidence about Node from the runs of a search. */
class Evidence {
  readonly #doubts = new Set<string>();
  /** The texts of the runs in the real order, and those of their probes. */
  readonly #real: (string | undefined)[] = [];
  readonly #probed: (string | undefined)[] = [];
  #hasDrawn = false;
  #slackMs = Number.POSITIVE_INFINITY;
  #fastestMs = Number.POSITIVE_INFINITY;

  /** Runs a seed, and probes it too if it has the real order. */
  async run(program: Program, seed: number): Promise<Outcome> {
    const begun = performance.now();
    const outcome = this.#note(await run(program, seed));
    this.#fastestMs = Math.min(this.#fastestMs, performance.now() - begun);
    if (orderOf(seed) !== "real") return outcome;
    this.#real.push(textOf(outcome));
    this.#probed.push(textOf(this.#note(await run(program, seed, { probe: this.#probed.length }))));
    return outcome;
  }

  #note(outcome: Outcome): Outcome {
    for (const each of outcome.doubts) this.#doubts.add(each);
    this.#hasDrawn ||= outcome.hasDrawn;
    this.#slackMs = Math.min(this.#slackMs, outcome.slackMs);
    return outcome;
  }

  judge(
    listed: readonly Omit<Counted, "isReal">[],
  ): Pick<Search, "outcomes" | "doubts" | "isNodeCertain"> {
    const doubts = [...this.#doubts];
    if (this.#fastestMs > this.#slackMs)
      doubts.push("computes for a while, which takes no time on the playground's clock");
    const isKnown = doubts.length === 0;
    const outcomes = listed.map((each) => ({
      ...each,
      isReal: isKnown && this.#probed.includes(each.text),
    }));
    const texts = new Set(listed.map(({ text }) => text));
    if (isKnown && this.#probed.some((text) => text !== undefined && !texts.has(text)))
      doubts.push("depends on the exact time or on the ids of goroutines, which differ in Node");
    const [only, ...others] = new Set([...this.#real, ...this.#probed]);
    const agree = only !== undefined && others.length === 0 && this.#real.length >= LEAST_REAL_RUNS;
    return { outcomes, doubts, isNodeCertain: isKnown && agree && !this.#hasDrawn };
  }
}
