// Runs each conformance case in async goroutines, in generator goroutines, and in a mixture of both.
//
// Invariants:
// - A function of a case is written once, with the operations of test/runtime/kinds.ts. It has an async version of its own
//   only where the exact promise jobs of `await` matter, or where that uses `for await`.
// - In the mixture, goroutines alternate between the kinds in the order in which they start. It runs twice, so
//   that each goroutine runs as both kinds.
// - Each kind runs in simulations first, where a deadlock ends with a dump, and then on the real schedule.

import { describe, it } from "vitest";
import { dump, go } from "../../src/index.ts";
import {
  alternating,
  inRealTime,
  inVirtualTime,
  type KindOfGoroutine,
  type NextKind,
  op,
  SEEDS,
} from "../runtime/kinds.ts";
import { drive } from "../runtime/steps.ts";
import { waitersOf } from "./primitives.ts";

type Body<A extends unknown[], R> = (...args: A) => Generator<unknown, R, unknown>;

/** A goroutine function for both kinds: a generator function, which other bodies call, with its async version. */
export type Both<A extends unknown[], R = void> = Body<A, R> & {
  readonly async: (...args: A) => Promise<R>;
};

/** Makes a function for both kinds from one body. */
export function either<A extends unknown[], R>(body: Body<A, R>): Both<A, R> {
  return both((...args: A) => drive(body(...args)), body);
}

/** Pairs two versions. The generator function takes the parameter types of the async one. */
export function both<A extends unknown[], R>(
  async: (...args: A) => Promise<R>,
  generator: Body<NoInfer<A>, NoInfer<R>>,
): Both<A, R> {
  const pair = Object.assign(generator, { async });
  if (registering) pairs.push(pair as unknown as AnyBoth);
  return pair;
}

/** Returns the version of `pair` for a kind. */
export function versionOf<A extends unknown[]>(pair: Both<A, unknown>, kind: KindOfGoroutine) {
  return (kind === "async" ? pair.async : pair) as (
    ...args: A
  ) => Promise<unknown> | Generator<never, unknown, unknown>;
}

export type AnyBoth = Both<unknown[], unknown>;
// The pairs that modules have created at their top level, in the order of evaluation.
const pairs: AnyBoth[] = [];
let registering = true;

/** Called when all modules of cases have been evaluated. Pairs made later belong to running cases. */
export function stopRegistering(): void {
  registering = false;
}

/** Returns the index of a pair, which is the same on every thread; -1 if a running case has made the pair. */
export function pairIndex(pair: AnyBoth): number {
  return pairs.indexOf(pair);
}

export function pairAt(index: number): AnyBoth {
  return pairs[index] as AnyBoth;
}

/** The argument of a case, like Go's testing.T. */
export interface T {
  /** Starts a goroutine of the kind under test. */
  go<A extends unknown[]>(goroutine: Both<A, unknown>, ...args: A): void;
  /** Go's testing.Short(): whether to use smaller counts. True in simulations. */
  readonly short: boolean;
}

export interface Case {
  /** Go's name for the program or test. */
  readonly name: string;
  /** The behaviour that the case checks. */
  readonly title: string;
  /** The main goroutine, which returns after all checks. */
  readonly main: Both<[T]>;
}

/** The kinds under test. Each element of `runs` starts one run of a case. */
export const kinds: readonly {
  readonly name: string;
  readonly runs: readonly (() => NextKind)[];
}[] = [
  { name: "async goroutines", runs: [alternating("async", "async")] },
  { name: "generator goroutines", runs: [alternating("generator", "generator")] },
  {
    name: "a mixture of both",
    runs: [alternating("async", "generator"), alternating("generator", "async")],
  },
];

/** Runs a case for each element of `runs`, in simulations and on the real schedule. */
export async function run(main: Both<[T]>, runs: readonly (() => NextKind)[]): Promise<void> {
  for (const begin of runs) {
    for (const seed of SEEDS) {
      const nextKind = begin();
      // Several of Go's programs end while their goroutines still run.
      await inVirtualTime(
        seed,
        () => versionOf(main, nextKind())({ go: goAs(nextKind), short: true }),
        { leaks: "abandon" },
      );
    }
    const nextKind = begin();
    await runMain(main, nextKind, () => ({ go: goAs(nextKind), short: false }));
  }
}

/** Returns a function that starts goroutines of the kinds that `nextKind` returns. */
export function goAs(nextKind: NextKind): T["go"] {
  return (pair, ...args) => go(versionOf(pair, nextKind()), ...args);
}

/**
 * Runs the main goroutine of a case on this thread. Its argument is made by `makeT`, which gets a function that
 * fails the case.
 */
export function runMain(
  main: Both<[T]>,
  nextKind: NextKind,
  makeT: (fail: (error: unknown) => void) => T,
): Promise<void> {
  return inRealTime((fail) => () => versionOf(main, nextKind())(makeT(fail)));
}

/** Defines a test for each case and kind. */
export function conform(cases: readonly Case[]): void {
  for (const { name, title, main } of cases) {
    describe(`${name}: ${title}`, () => {
      for (const kind of kinds) it(`in ${kind.name}`, () => run(main, kind.runs));
    });
  }
}

/**
 * Lets other goroutines run, in a loop that polls for their progress. In a simulation it sleeps, because a schedule
 * can favour a goroutine that only yields for very long.
 */
export const letOthersRun = either(function* (t: T) {
  yield* t.short ? op.sleep(1) : op.gosched();
});

/** Returns the number of goroutines that wait on a channel. */
function waitersOn(ch: unknown): number {
  const known = waitersOf(ch);
  if (known !== undefined) return known;
  return dump().split((ch as { describe(): string }).describe()).length - 1;
}

/** Waits until `waiters` goroutines wait on a channel. */
export const untilParked = either(function* (t: T, ch: unknown, waiters: number) {
  while (waitersOn(ch) < waiters) yield* letOthersRun(t);
});
