// Programs that end with a generator on a worker unfinished. The argument selects one.

import { sharedChan } from "../../../../src/csp/parallel/index.ts";
import { chan, main } from "../../../../src/index.ts";
import { forward, range } from "../streaming-functions.ts";

const kept: unknown[] = [];

async function suspend(): Promise<void> {
  const generator = range(9);
  kept.push(generator);
  console.log((await generator.next()).value);
}

const programs: Record<string, () => unknown> = {
  neverStarted: () => kept.push(range(9)),
  suspended: suspend,
  suspendedInMain: () => main(suspend),
  generatorIsStuck: () =>
    main(async () => {
      for await (const value of forward(sharedChan<number>())) console.log(value);
    }),
  loopIsStuck: () =>
    main(async () => {
      for await (const _ of range(9)) await chan().recv();
    }),
};

await programs[process.argv[2] ?? ""]?.();
