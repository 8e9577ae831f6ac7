// Programs that fill shared memory to the last block. The argument selects one.

import {
  GOMAXPROCS,
  parallel,
  type SharedChan,
  SharedMemoryError,
  sharedChan,
} from "../../../../src/csp/parallel/index.ts";
import { go, main } from "../../../../src/index.ts";
import { ProcessPoolExecutor, portable } from "../../../../src/threading/os/index.ts";
import { currentAgent } from "../../../../src/workers/index.ts";

// A message waits for memory for ten seconds. The clock of every thread runs faster, so that the tests need not.
const realNow = performance.now.bind(performance);
performance.now = () => realNow() * 50;

/** Allocates all blocks of at least `minWords` words that this thread can get. */
function fill(minWords = 16): void {
  const { heap } = currentAgent();
  for (let words = 2 ** 28; words >= minWords;) if (heap.tryAllocate(words) === 0) words >>= 1;
}

/** Also allocates the memory that is reserved for waits, as thousands of waiting goroutines would. */
function fillAll(): void {
  fill();
  try {
    for (;;) currentAgent().heap.allocateToWait(16);
  } catch (error) {
    if (!(error instanceof SharedMemoryError)) throw error;
  }
}

/** Larger than any block that the programs free after they have filled the memory. */
const text = "x".repeat(50_000);

function crash(): never {
  throw new Error(text);
}

/** Returns the class of the error, in a word that is short enough to need no shared memory. */
const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "returned",
    (error: Error) => (error instanceof SharedMemoryError ? "no memory" : error.name.slice(0, 10)),
  );

const act = parallel(import.meta.url, async (action: string, start?: SharedChan<void>) => {
  if (action === "nothing") return 0;
  await start?.send();
  await start?.recv();
  fill();
  if (action === "exit") process.exit(1);
  if (action === "crash") setImmediate(crash);
  if (action === "throw") crash();
  if (action === "return") return text;
  if (action === "panic") go(crash);
  return start?.recv();
});

const callCrash = parallel(import.meta.url, (start: SharedChan<void>) =>
  outcomeOf(act("crash", start)),
);

const callWithText = parallel(import.meta.url, async (start: SharedChan<void>) => {
  await act("nothing");
  await start.send();
  await start.recv();
  return outcomeOf(act(text));
});

const callAlone = parallel(import.meta.url, async (start: SharedChan<void>) => {
  await act("nothing");
  await start.send();
  await start.recv();
  return outcomeOf(act.until(new AbortController().signal, "nothing"));
});

const echoLength = parallel(import.meta.url, (value: string) => value.length);
const lengthOf = portable(import.meta.url, (bytes: Uint8Array) => bytes.length);

/** Makes a call, and lets it continue once `prepare` has run. */
async function whenFull<T>(call: (start: SharedChan<void>) => Promise<T>, prepare = fill) {
  const start = sharedChan<void>();
  const result = call(start);
  await start.recv();
  prepare();
  await start.send();
  return result;
}

const programs: Record<string, () => Promise<unknown>> = {
  async arguments() {
    await act("nothing");
    fill();
    return outcomeOf(act(text));
  },
  // An idle worker takes over each call that waits at another, again and again.
  async moved() {
    const { signal } = new AbortController();
    await Promise.all([echoLength.warmUp(), echoLength.warmUp({ until: true })]);
    fill();
    const outcomes = [await outcomeOf(echoLength(text))];
    outcomes.push(await outcomeOf(echoLength.until(signal, text)));
    // If their time limits added up, these would outlast the test. A call that needs no memory follows each.
    const many = Array.from({ length: 5000 }, async () => {
      const [outcome] = await Promise.all([outcomeOf(echoLength(text)), outcomeOf(echoLength(""))]);
      return outcome;
    });
    return [...new Set([...outcomes, ...(await Promise.all(many))])].join();
  },
  async late() {
    await echoLength.warmUp();
    fill();
    const waitedLongEnough = async (delayMs: number) => {
      await new Promise((resolve) => setTimeout(resolve, delayMs / 50));
      const startMs = performance.now();
      await outcomeOf(echoLength(text));
      return performance.now() - startMs >= 10_000;
    };
    return (await Promise.all([0, 7000, 7000, 7000].map(waitedLongEnough))).join();
  },
  async recovery() {
    await echoLength("");
    const spare = currentAgent().heap.allocate(2 ** 20);
    fill();
    const first = await outcomeOf(echoLength(text));
    const second = outcomeOf(echoLength(text));
    currentAgent().heap.free(spare, 2 ** 20);
    return `${first}, ${await second}`;
  },
  result: () => outcomeOf(act("return")),
  error: () => outcomeOf(act("throw")),
  death: () => outcomeOf(whenFull((start) => act("exit", start), fillAll)),
  nestedArguments: () => whenFull(callWithText),
  nestedDeath: () => whenFull(callCrash),
  nestedStart() {
    GOMAXPROCS(1);
    return whenFull(callAlone);
  },
  panic: () => outcomeOf(whenFull((start) => act("panic", start))),
  deadlock: () => whenFull((start) => act("wait", start)),
  async initializer() {
    const spare = currentAgent().heap.allocate(2 ** 20);
    fill(2 ** 16);
    currentAgent().heap.free(spare, 2 ** 20);
    const initargs: [Uint8Array] = [new Uint8Array(2 ** 23)];
    await using pool = new ProcessPoolExecutor({ initializer: lengthOf, initargs });
    return await outcomeOf(pool.submit(lengthOf, new Uint8Array(1)).result());
  },
};

main(async () => {
  GOMAXPROCS(2);
  console.log(await programs[process.argv[2] as string]?.());
});
