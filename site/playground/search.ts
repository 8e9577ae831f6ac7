/**
 * Searches for the outcomes of a program. It tries the seeds that `explore` would and a few more, past any failure.
 *
 * Invariant: an outcome counts as Node's only if no run has raised a doubt, and a probe (process.ts) has produced it in the
 * real scheduler's order. So it depends on nothing that the playground is known to lack, nor on the simulation's exact clock.
 */

import { furtherSeeds } from "../../src/testing/exploration/explore.ts";
import { orderOf, seedIn } from "../../src/testing/schedules/schedule.ts";
import { THREAD_FAILED } from "./print.ts";
import type { Program } from "./program.ts";
import { type Outcome, run, STOPPED } from "./run.ts";

/** An outcome with a seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  /** The lowest one, since the lower ranges of seeds give the more detailed timelines. */
  readonly seed: number;
  readonly count: number;
  /** Whether Node can produce it. */
  readonly isReal: boolean;
}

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
}

/** No further seeds are tried after this time. */
const TIMEOUT_MS = 2000;

/** Even in the real order, a `select` or `Math.random` can vary the outcome, so that order is tried this often. */
const SEEDS_PER_REAL_RUN = 4;
const LEAST_REAL_RUNS = 10;

export async function search(
  program: Program,
  seeds: number,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Search> {
  // Interleaved, so that a search that runs out of time has still tried each scheduling strategy.
  const all = Array.from({ length: seeds }, (_, seed) => [
    seed,
    ...furtherSeeds(seed, seed),
    ...(seed % SEEDS_PER_REAL_RUN === 1 ? [seedIn("real", seed)] : []),
  ]).flat();
  const outcomes = new Map<string, Omit<Counted, "isReal">>();
  const evidence = new Evidence();
  const begun = performance.now();
  const leftOut = { unfaithful: 0, stopped: 0, late: all.length };
  for (const seed of all) {
    if (performance.now() - begun >= timeoutMs) break;
    leftOut.late--;
    const outcome = await evidence.run(program, seed);
    const text = textOf(outcome);
    if (text === undefined) {
      leftOut[outcome.isFaithful ? "stopped" : "unfaithful"]++;
      continue;
    }
    const known = outcomes.get(text);
    outcomes.set(text, {
      text,
      failed:
        outcome.failure !== "" || outcome.lines.some((line) => line.startsWith(THREAD_FAILED)),
      seed: Math.min(seed, known?.seed ?? seed),
      count: (known?.count ?? 0) + 1,
    });
  }
  const sorted = [...outcomes.values()].sort((a, b) => b.count - a.count);
  return {
    seeds: sorted.reduce((sum, { count }) => sum + count, 0),
    leftOut,
    ...evidence.judge(sorted),
  };
}

/** The output with the first line of the failure; undefined if the run has no outcome. */
function textOf({ lines, failure, isFaithful }: Outcome): string | undefined {
  if (!isFaithful || failure === STOPPED) return undefined;
  return [...lines, ...(failure === "" ? [] : failure.split("\n", 1))].join("\n");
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

  judge(listed: readonly Omit<Counted, "isReal">[]): Omit<Search, "seeds" | "leftOut"> {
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
