// The error for a primitive that cannot leave its thread names the one to use instead.

import { expect, it } from "vitest";
import * as parallel from "../../../src/csp/parallel/index.ts";
import { Cond, chan, Mutex, Once, RWMutex, Semaphore, WaitGroup } from "../../../src/index.ts";

const counterparts: readonly [keyof typeof parallel, object][] = [
  ["sharedChan", chan()],
  ["SharedCond", new Cond(new Mutex())],
  ["SharedMutex", new Mutex()],
  ["SharedOnce", new Once()],
  ["SharedRWMutex", new RWMutex()],
  ["SharedSemaphore", new Semaphore(1)],
  ["SharedWaitGroup", new WaitGroup()],
];

it.for(counterparts)("the error for a local primitive recommends %s", ([name, local]) => {
  expect(() => parallel.sharedChan<unknown>(1).trySend({ local })).toThrow(
    new RegExp(`^value.local is .*: use ${name} from "goroutine-kit/parallel" instead$`),
  );
});

it("a condition refuses a lock of the other kind, and names those that it takes", () => {
  expect(() => new Cond(new parallel.SharedMutex() as never)).toThrow("must be a Mutex");
  expect(() => new parallel.SharedCond(new Mutex() as never)).toThrow("must be a SharedMutex");
});

it("the error for a generator object names its kind, and the way to stream it", () => {
  expect(() => parallel.sharedChan<unknown>(1).trySend((async function* () {})())).toThrow(
    /of class AsyncGenerator, .* pass parallel an async function\*$/,
  );
});
