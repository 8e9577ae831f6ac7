// Tests of goroutines under fake timers, for any test runner and fake clock. Each runs REPEATS times, and stalls for
// longer than a time slice on its way, as a process on a busy machine does.

import assert from "node:assert/strict";
import { chan, errgroup, Gosched, go, Mutex, recv, select, sleep, withLock } from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { map } from "goroutine-kit/pipeline";
import { Queue } from "goroutine-kit/threading";

const REPEATS = Number(process.env.REPEATS ?? 10);
const values = Array.from({ length: 600 }, (_, n) => n);

function stall() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
}

function source(capacity) {
  const ch = chan(capacity);
  go(async () => {
    for (const value of values) await ch.send(value);
    ch.close();
  });
  return ch;
}

/** Each program calls `count` once for each of the values. */
const programs = {
  async "a channel"(count) {
    for await (const _ of source(0)) count();
  },
  async "a buffered channel"(count) {
    for await (const _ of source(16)) count();
  },
  async "a select"(count) {
    const cases = { value: recv(source(0)), never: recv(chan()) };
    while ((await select(cases)).ok) count();
  },
  "a generator"(count) {
    const ch = source(0);
    go(function* () {
      for (const _ of values) count(yield* gen.recv(ch));
    });
  },
  async "a mutex"(count) {
    const [group, mutex] = [new errgroup.Group(), new Mutex()];
    for (const _ of values) await group.go(() => withLock(mutex, async () => count()));
    await group.wait();
  },
  async "a pipeline"(count) {
    for await (const _ of map(values, async (value) => value, { limit: 4 })) count();
  },
  async "a queue"(count) {
    const queue = new Queue(2);
    go(async () => {
      for (const value of values) await queue.put(value);
    });
    for (const _ of values) count(await queue.get());
  },
};

/** Declares the tests. `clock` has `install()`, `advance(ms)`, `restore()` and, if the tool can tell, `countTimers()`. */
export function testFakeTimers(test, clock) {
  function repeat(name, body, before) {
    test(name, async () => {
      for (let run = 0; run < REPEATS; run++) {
        await before?.();
        clock.install();
        await body().finally(clock.restore);
      }
    });
  }

  async function runAroundSleep(program) {
    let counted = 0;
    const count = () => void (counted++ % values.length === 0 && stall());
    go(async () => {
      await program(count);
      await sleep(1000);
      await program(count);
    });
    await clock.advance(999);
    assert.equal(counted, values.length);
    await clock.advance(1);
    assert.equal(counted, 2 * values.length);
  }

  // First, since nothing has started the library's own timer yet.
  if (clock.countTimers !== undefined)
    repeat("waiting adds no timer to the fake clock", async () => {
      await programs["a channel"](() => {});
      assert.equal(clock.countTimers(), 0);
    });

  for (const [name, program] of Object.entries(programs))
    repeat(`the fake clock waits for ${name}`, () => runAroundSleep(program));

  repeat(
    "the fake clock waits although a time slice had ended before the test",
    () => runAroundSleep(programs["a channel"]),
    async () => {
      await programs["a channel"](() => {});
      stall();
      for (const _ of values) await Gosched();
      stall();
      for (const _ of values) Gosched().catch(() => {});
    },
  );

  repeat("a goroutine that never stops lets the fake clock advance", async () => {
    let isOver = false;
    const stopped = chan();
    const slept = sleep(1000);
    go(async () => {
      while (!isOver) await Gosched();
      stopped.close();
    });
    await clock.advance(1000);
    await slept;
    isOver = true;
    await stopped.recv();
  });
}
