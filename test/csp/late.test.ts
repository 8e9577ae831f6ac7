// Late wake-ups (src/runtime/scheduler/wake-delay.ts) must not change what a program observes: a goroutine whose operation
// has completed resumes, even if the others then do nothing. The async functions here first run in lockstep
// through a buffer, which makes the runtime delay their wake-ups.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Chan, chan, Gosched, go } from "../../src/index.ts";

/** A promise, unknown to the runtime, that resolves after `count` calls of `countDown`. */
class Latch {
  readonly reached: Promise<void>;
  #open: () => void = () => {};
  #left: number;

  constructor(count: number) {
    this.#left = count;
    this.reached = new Promise((resolve) => {
      this.#open = resolve;
    });
    if (count === 0) this.#open();
  }

  countDown(): void {
    if (--this.#left === 0) this.#open();
  }
}

/** The pause of a goroutine after a burst, before it waits for the others to resume. */
type Pause = "await a promise" | "await a macrotask" | "let others run" | "none";

const pauses: fc.Arbitrary<Pause> = fc.constantFrom(
  "await a promise",
  "await a macrotask",
  "let others run",
  "none",
);

/** Bursts of values: their number, whether each is awaited, and what follows. */
const bursts = fc.array(
  fc.record({ length: fc.integer({ min: 1, max: 12 }), awaited: fc.boolean(), pause: pauses }),
  { minLength: 1, maxLength: 12 },
);

async function pauseBy(pause: Pause): Promise<void> {
  if (pause === "await a promise") await Promise.resolve();
  if (pause === "await a macrotask") await new Promise((resolve) => setImmediate(resolve));
  if (pause === "let others run") await Gosched();
}

const LOCKSTEP_ROUNDS = 40;

/** Starts receivers that append each value to `got` and then call `counted`. */
function startReceivers(ch: Chan<number>, count: number, counted: () => void, got: number[]): void {
  for (let i = 0; i < count; i++) {
    go(async () => {
      for await (const v of ch) {
        got.push(v);
        counted();
      }
    });
  }
}

describe("async functions with late wake-ups", () => {
  it("receive every value, even if the sender then only waits for them", async () => {
    const scenario = fc.record({
      capacity: fc.integer({ min: 0, max: 8 }),
      receivers: fc.integer({ min: 1, max: 3 }),
      bursts,
    });
    await fc.assert(
      fc.property(scenario, async ({ capacity, receivers, bursts }) => {
        const ch = chan<number>(capacity);
        const got: number[] = [];
        let latch = new Latch(LOCKSTEP_ROUNDS);
        startReceivers(ch, receivers, () => latch.countDown(), got);
        for (let i = 0; i < LOCKSTEP_ROUNDS; i++) await ch.send(i);
        await latch.reached;
        let sent = LOCKSTEP_ROUNDS;
        for (const { length, awaited, pause } of bursts) {
          latch = new Latch(length);
          for (let i = 0; i < length; i++) {
            if (awaited || !ch.trySend(sent)) await ch.send(sent);
            sent++;
          }
          await pauseBy(pause);
          await latch.reached;
        }
        ch.close();
        expect(got.toSorted((a, b) => a - b)).toEqual([...Array(sent).keys()]);
        if (receivers === 1) expect(got).toEqual([...Array(sent).keys()]);
      }),
      { numRuns: 150 },
    );
  });

  it("resume after every send, even if the receiver then only waits for them", async () => {
    const scenario = fc.record({ capacity: fc.integer({ min: 0, max: 8 }), bursts });
    await fc.assert(
      fc.property(scenario, async ({ capacity, bursts }) => {
        const ch = chan<number>(capacity);
        let sent = 0;
        let latch = new Latch(LOCKSTEP_ROUNDS);
        const total = bursts.reduce((sum, { length }) => sum + length, LOCKSTEP_ROUNDS);
        go(async () => {
          for (let i = 0; i < total; i++) {
            await ch.send(i);
            sent++;
            latch.countDown();
          }
        });
        let received = 0;
        const receive = async (awaited: boolean) => {
          const value = awaited ? undefined : ch.tryRecv();
          expect(value ?? (await ch.recv())).toBe(received++);
        };
        for (let i = 0; i < LOCKSTEP_ROUNDS; i++) await receive(true);
        await latch.reached;
        for (const { length, awaited, pause } of bursts) {
          // The buffer may be full of values sent earlier.
          latch = new Latch(Math.max(0, received + length - sent));
          for (let i = 0; i < length; i++) await receive(awaited);
          await pauseBy(pause);
          await latch.reached;
        }
        expect([received, sent]).toEqual([total, total]);
      }),
      { numRuns: 150 },
    );
  });

  it("resume in the order in which they received", async () => {
    const ch = chan<number>(4);
    const order: number[] = [];
    const warm = new Latch(LOCKSTEP_ROUNDS);
    startReceivers(ch, 1, () => warm.countDown(), []);
    for (let i = 0; i < LOCKSTEP_ROUNDS; i++) await ch.send(i);
    await warm.reached;
    const latch = new Latch(3);
    // The receiver above waits first; these come after it.
    for (let place = 1; place <= 3; place++) {
      go(async () => {
        await ch.recv();
        order.push(place);
        latch.countDown();
      });
    }
    await new Promise((resolve) => setImmediate(resolve));
    for (let i = 0; i < 4; i++) expect(ch.trySend(i)).toBe(true);
    await latch.reached;
    expect(order).toEqual([1, 2, 3]);
    ch.close();
  });
});
