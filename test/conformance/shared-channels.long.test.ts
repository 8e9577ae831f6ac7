// The cases of "Channels and select" with channels that threads share: first with all goroutines on one thread, then
// with all except main on worker threads. They run on the real schedule only, because a simulation has a single
// thread and cannot detect a deadlock of several.

import { afterAll, describe, it } from "vitest";
import { GOMAXPROCS, shutdown } from "../../src/csp/parallel/index.ts";
import type { NextKind } from "../runtime/kinds.ts";
import { cases } from "./cases.ts";
import { type AnyBoth, type Case, goAs, kinds, runMain, type T } from "./kinds.ts";
import { notOnThreads, notOverSharedChan } from "./manifest.ts";
import { goOnWorker } from "./on-threads.ts";

const WORKERS = 2;

/** Makes the T of a run. */
type MakeT = (nextKind: NextKind, fail: (error: unknown) => void) => T;

const onThisThread: MakeT = (nextKind) => ({ go: goAs(nextKind), short: true });

const onWorkers: MakeT = (nextKind, fail) => {
  const t: T = {
    go: (pair, ...args) => goOnWorker(pair as unknown as AnyBoth, nextKind(), t, args, fail),
    short: true,
  };
  return t;
};

async function run(
  main: Case["main"],
  runs: readonly (() => NextKind)[],
  makeT: MakeT,
): Promise<void> {
  for (const begin of runs) {
    const nextKind = begin();
    await runMain(main, nextKind, (fail) => makeT(nextKind, fail));
  }
}

const variants: readonly [string, MakeT, Readonly<Record<string, string>>][] = [
  ["over SharedChan", onThisThread, notOverSharedChan],
  ["over SharedChan, on worker threads", onWorkers, { ...notOverSharedChan, ...notOnThreads }],
];

GOMAXPROCS(WORKERS);
afterAll(shutdown);

describe.each(variants)("%s", (_title, makeT, except) => {
  for (const { name, title, main } of cases.filter((c) => !(c.name in except))) {
    describe(`${name}: ${title}`, () => {
      for (const kind of kinds) it(`in ${kind.name}`, () => run(main, kind.runs, makeT));
    });
  }
});
