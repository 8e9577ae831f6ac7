// Properties of simulations, checked on small random programs: goroutines of both kinds that send, receive,
// select, sleep and yield on a few channels.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  afterFunc,
  type Chan,
  chan,
  Gosched,
  go,
  now,
  type RecvCase,
  recv,
  select,
  sleep,
  WaitGroup,
} from "../../src/index.ts";
import { record, simulate } from "../../src/testing/index.ts";

type Action =
  | { readonly type: "send"; readonly channel: number }
  | { readonly type: "receive"; readonly channel: number }
  | { readonly type: "select"; readonly channels: readonly number[] }
  | { readonly type: "sleep"; readonly ms: number }
  | { readonly type: "yield" };

interface Script {
  readonly kind: "async" | "generator";
  readonly actions: readonly Action[];
}

interface Scenario {
  readonly capacities: readonly number[];
  readonly scripts: readonly Script[];
}

const channel = fc.nat({ max: 2 });
const action: fc.Arbitrary<Action> = fc.oneof(
  fc.record({ type: fc.constant("send" as const), channel }),
  fc.record({ type: fc.constant("receive" as const), channel }),
  fc.record({
    type: fc.constant("select" as const),
    channels: fc.uniqueArray(channel, { minLength: 1 }),
  }),
  fc.record({ type: fc.constant("sleep" as const), ms: fc.nat({ max: 3 }) }),
  fc.record({ type: fc.constant("yield" as const) }),
);
const scenario: fc.Arbitrary<Scenario> = fc.record({
  capacities: fc.array(fc.nat({ max: 2 }), { minLength: 3, maxLength: 3 }),
  scripts: fc.array(
    fc.record({
      kind: fc.constantFrom("async" as const, "generator" as const),
      actions: fc.array(action, { maxLength: 6 }),
    }),
    { minLength: 1, maxLength: 5 },
  ),
});
const seed = fc.nat({ max: 0xffff_ffff });

interface History {
  /** The values whose sends have completed. */
  readonly sent: string[];
  readonly received: string[];
  /** The time before each action, in the order in which the actions ran. */
  readonly timesMs: number[];
}

const LONG_ENOUGH_MS = 1000;

/** Returns the program of a scenario, which ends after every possible action has completed. */
function programOf({ capacities, scripts }: Scenario): () => Promise<History> {
  return async () => {
    const channels = capacities.map((capacity) => chan<string>(capacity));
    const history: History = { sent: [], received: [], timesMs: [] };
    scripts.forEach(({ kind, actions }, script) => {
      const names = actions.map((_, i) => `value ${i} of goroutine ${script}`);
      if (kind === "async") go(() => playAsync(history, channels, actions, names));
      else go(() => playGenerator(history, channels, actions, names));
    });
    await sleep(LONG_ENOUGH_MS);
    for (const ch of channels) {
      for (let value = ch.tryRecv(); value !== undefined; value = ch.tryRecv()) {
        history.received.push(value);
      }
    }
    return history;
  };
}

async function playAsync(
  { sent, received, timesMs }: History,
  channels: readonly Chan<string>[],
  actions: readonly Action[],
  names: readonly string[],
): Promise<void> {
  for (const [i, action] of actions.entries()) {
    const name = names[i] as string;
    timesMs.push(now());
    if (action.type === "send") {
      await channels[action.channel]?.send(name);
      sent.push(name);
    } else if (action.type === "receive") {
      received.push((await channels[action.channel]?.recv()) as string);
    } else if (action.type === "select") {
      received.push((await select(casesOf(channels, action.channels))).value as string);
    } else if (action.type === "sleep") await sleep(action.ms);
    else await Gosched();
  }
}

function* playGenerator(
  { sent, received, timesMs }: History,
  channels: readonly Chan<string>[],
  actions: readonly Action[],
  names: readonly string[],
): Generator<gen.Parked, void, unknown> {
  for (const [i, action] of actions.entries()) {
    const name = names[i] as string;
    timesMs.push(now());
    if (action.type === "send") {
      yield* gen.send(channels[action.channel], name);
      sent.push(name);
    } else if (action.type === "receive") {
      received.push((yield* gen.recv(channels[action.channel])) as string);
    } else if (action.type === "select") {
      const event = yield* gen.select(casesOf(channels, action.channels));
      received.push(event.value as string);
    } else if (action.type === "sleep") yield* gen.sleep(action.ms);
    else yield* gen.Gosched();
  }
}

function casesOf(
  channels: readonly Chan<string>[],
  among: readonly number[],
): Record<string, RecvCase<string>> {
  return Object.fromEntries(among.map((i) => [`channel ${i}`, recv(channels[i])]));
}

describe("every simulation", () => {
  it("has the same transcript if it runs again with its seed", async () => {
    await fc.assert(
      fc.property(seed, scenario, async (seed, scenario) => {
        const first = await record(seed, programOf(scenario), { leaks: "abandon" });
        expect(await record(seed, programOf(scenario), { leaks: "abandon" })).toEqual(first);
      }),
    );
  });

  it("neither loses nor duplicates values", async () => {
    await fc.assert(
      fc.property(seed, scenario, async (seed, scenario) => {
        const { sent, received } = await simulate(seed, programOf(scenario), { leaks: "abandon" });
        expect(new Set(received).size).toBe(received.length);
        expect(received).toEqual(expect.arrayContaining(sent));
      }),
    );
  });

  it("never moves time backwards", async () => {
    await fc.assert(
      fc.property(seed, scenario, async (seed, scenario) => {
        const { timesMs } = await simulate(seed, programOf(scenario), { leaks: "abandon" });
        expect(timesMs).toEqual(timesMs.toSorted((a, b) => a - b));
      }),
    );
  });
});

describe("sleeps and timers", () => {
  const durations = fc.array(fc.double({ min: 0, max: 1e9, noNaN: true }), { maxLength: 30 });

  it("end in the order of their durations", async () => {
    await fc.assert(
      fc.property(seed, durations, async (seed, durations) => {
        const woken = await simulate(seed, async () => {
          const order: number[] = [];
          const wg = new WaitGroup();
          for (const ms of durations) {
            wg.go(async () => {
              await sleep(ms);
              order.push(ms);
            });
          }
          await wg.wait();
          return order;
        });
        // Times are rounded to nanoseconds.
        const sorted = durations.toSorted((a, b) => a - b);
        for (const [i, ms] of woken.entries()) expect(ms).toBeCloseTo(sorted[i] as number, 5);
      }),
    );
  });

  it("end exactly at their time", async () => {
    await fc.assert(
      fc.property(seed, fc.array(fc.nat({ max: 1e6 }), { maxLength: 30 }), async (seed, all) => {
        await simulate(seed, async () => {
          const startMs = now();
          const wg = new WaitGroup();
          for (const ms of all) {
            wg.go(async () => {
              await sleep(ms);
              expect(now() - startMs).toBe(ms);
            });
          }
          await wg.wait();
        });
      }),
    );
  });

  it("fire in order unless they are stopped", async () => {
    const settings = fc.array(fc.record({ ms: fc.nat({ max: 1000 }), stopped: fc.boolean() }), {
      minLength: 20,
      maxLength: 60,
    });
    await fc.assert(
      fc.property(seed, settings, async (seed, settings) => {
        const { fired, kept } = await simulate(seed, async () => {
          const fired: number[] = [];
          const timers = settings.map(({ ms }) => afterFunc(ms + 1, () => void fired.push(ms)));
          const kept = settings.map(({ stopped }, i) => !(stopped && timers[i]?.stop()));
          await sleep(LONG_ENOUGH_MS + 2);
          return { fired, kept };
        });
        expect(kept).toEqual(settings.map(({ stopped }) => !stopped));
        const expected = settings.flatMap(({ ms, stopped }) => (stopped ? [] : [ms]));
        expect(fired).toEqual(expected.sort((a, b) => a - b));
      }),
    );
  });
});
