// The kinds in which each test of sync runs (test/runtime/kinds.ts): async functions, generators, and both in turn, each
// on the real schedule and on several simulated ones.

import { dump } from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import {
  alternating,
  type Body,
  functionOf,
  inRealTime,
  type NextKind,
  type Operations,
  SEEDS,
} from "../../runtime/kinds.ts";

export type { Body, Operations };

export interface Kind {
  readonly name: string;
  /** Runs a body as the main goroutine. Rejects with its error, or with that of another goroutine. */
  readonly run: (main: Body) => Promise<void>;
}

const sequences = {
  async: alternating("async", "async"),
  generator: alternating("generator", "generator"),
  mixed: alternating("async", "generator"),
};

function real(begin: () => NextKind): Kind["run"] {
  return (main) => inRealTime(() => functionOf(main, begin()));
}

function simulated(begin: () => NextKind): Kind["run"] {
  return async (main) => {
    for (const seed of SEEDS) await simulate(seed, functionOf(main, begin()));
  };
}

/** Lets all woken goroutines run. Those that the scheduler holds back run in the next macrotask. */
export async function settle(): Promise<void> {
  for (let i = 0; i < 2; i++) await new Promise(setImmediate);
}

/** Waits until a dump shows `count` goroutines parked on `on`. */
export function* parked(
  w: Operations,
  on: { describe(): string },
  count = 1,
): Generator<unknown, void, unknown> {
  while (waitsOn(on) < count) yield* w.gosched();
}

/** Returns the number of goroutines parked on `on`. */
export function waitsOn(on: { describe(): string }): number {
  // A dump shows waits as `[reason on object, 3 s; reason on object]`.
  const name = ` on ${on.describe()}`;
  return dump()
    .split(name)
    .slice(1)
    .filter((rest) => /^[\],;]/.test(rest)).length;
}

const realKinds: readonly Kind[] = Object.entries(sequences).map(([name, begin]) => ({
  name,
  run: real(begin),
}));

export const kinds: readonly Kind[] = Object.entries(sequences).flatMap(([name, begin]) => [
  { name, run: real(begin) },
  { name: `${name}, simulated`, run: simulated(begin) },
]);

/**
 * Returns every kind with the local classes, and every kind that runs in real time also with the shared ones. Shared
 * objects do not work in a simulation.
 */
export function localAndShared<L extends object, S extends object>(
  local: L,
  shared: S,
): (Kind & { readonly of: string } & (L | S))[] {
  return [
    ...kinds.map((kind) => ({ ...kind, ...local, of: "of one thread" })),
    ...realKinds.map((kind) => ({ ...kind, ...shared, of: "that threads share" })),
  ];
}
