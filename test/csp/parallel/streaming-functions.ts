// Async generator functions for the tests of streaming.

import { threadId } from "node:worker_threads";
import { type AtomicInt32, parallel, transfer } from "../../../src/csp/parallel/index.ts";
import { type Context, type RecvChan, type SendChan, sleep } from "../../../src/index.ts";

/** The statements of a generator's body. */
export type Statement =
  | { readonly is: "yield" | "return" | "throw" | "await"; readonly value: number }
  | { readonly is: "try"; readonly body: Block; readonly catches?: Block; readonly last: Block };
export type Block = readonly Statement[];

/** Runs a block. It logs all that it does, and stops at a `return` by returning its value. */
async function* runBlock(block: Block, log: SendChan<string>): AsyncGenerator<number, unknown> {
  for (const statement of block) {
    log.trySend(statement.is);
    if (statement.is === "try") {
      const result = yield* runTry(statement, log);
      if (result !== undefined) return result;
    } else if (statement.is === "yield") log.trySend(`got ${yield statement.value}`);
    else if (statement.is === "await") await new Promise(setImmediate);
    else if (statement.is === "return") return statement.value;
    else throw new RangeError(`thrown ${statement.value}`);
  }
  return undefined;
}

async function* runTry(
  { body, catches, last }: Extract<Statement, { is: "try" }>,
  log: SendChan<string>,
): AsyncGenerator<number, unknown> {
  try {
    return yield* runBlock(body, log);
  } catch (error) {
    if (catches === undefined) throw error;
    log.trySend(`caught ${String(error)}`);
    return yield* runBlock(catches, log);
  } finally {
    const result = yield* runBlock(last, log);
    // oxlint-disable-next-line no-unsafe-finally -- the generators of users may do this too.
    if (result !== undefined) return result;
  }
}

export const interpretHere = runBlock;
export const interpret = parallel(import.meta.url, runBlock);

/** Counts from 1 without end. `state` is the last number, and -1 once the `finally` has run. */
export const count = parallel(import.meta.url, async function* count(state: AtomicInt32) {
  try {
    for (let n = 1; ; n++) {
      state.store(n);
      yield n;
    }
  } finally {
    await sleep(1);
    state.store(-1);
  }
});

export const range = parallel(import.meta.url, async function* range(length: number) {
  for (let n = 0; n < length; n++) yield n;
});

export const whereItRuns = parallel(import.meta.url, async function* () {
  yield threadId;
});

/** Yields once, reports that it goes on, and then waits or computes until `ctx` ends. */
export const stall = parallel(
  import.meta.url,
  async function* stall(how: "awaits" | "computes", log: SendChan<string>, ctx: Context) {
    try {
      yield 1;
      log.trySend("stalled");
      if (how === "awaits") await sleep(3_600_000, ctx);
      for (;;) ctx.signal.throwIfAborted();
    } finally {
      log.trySend("finally");
    }
  },
);

export const exitAfterOne = parallel(import.meta.url, async function* exitAfterOne() {
  yield 1;
  process.exit(3);
});

export const exit = parallel(import.meta.url, (): void => process.exit(4));

export const yieldFunction = parallel(
  import.meta.url,
  async function* (catches: boolean): AsyncGenerator {
    try {
      yield { callback: () => {} };
    } catch (error) {
      if (!catches) throw error;
      yield (error as Error).name;
    }
  },
);

export const returnFunction = parallel(import.meta.url, async function* (): AsyncGenerator<
  number,
  unknown
> {
  yield 1;
  return () => {};
});

/** Moves a buffer back and forth, and yields the length that it has here after each move. */
export const bounce = parallel(import.meta.url, async function* (first: Uint8Array) {
  const second: Uint8Array = yield transfer(first, [first.buffer]);
  yield first.length;
  return transfer(second, [second.buffer]);
});

export const doubled = parallel(import.meta.url, async function* (length: number) {
  for await (const n of range(length)) yield 2 * n;
});

/** Starts `count` from a worker, yields its first value, and never resumes it. */
export const startCount = parallel(import.meta.url, async function* (state: AtomicInt32) {
  const counting = count(state);
  yield (await counting.next()).value;
  await counting.next();
});

export const stallFromWorker = parallel(
  import.meta.url,
  async function* (log: SendChan<string>, ctx: Context, never: Context) {
    yield* stall.until(ctx, "computes", log, never);
  },
);

export const forward = parallel(import.meta.url, async function* forward(from: RecvChan<number>) {
  for await (const value of from) yield value;
});

export const returnsGenerator = parallel(import.meta.url, (): unknown => (async function* () {})());

export const yieldsData = parallel(import.meta.url, function* (): unknown {
  yield 1;
});
