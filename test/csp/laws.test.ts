// Properties of channels, checked with random senders and receivers: every value that is sent is
// received exactly once and in order, the buffer never exceeds its capacity, and a cancelled operation has
// no effect. Each scenario runs in async goroutines, generator goroutines and a mixture, on the real schedule
// and on several simulated ones.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Gosched, recvOk, select, send, wait } from "../../src/gen.ts";
import {
  type Chan,
  chan,
  Gosched as GoschedAsync,
  recv,
  select as selectAsync,
  send as sendCase,
  trySelect,
  WaitGroup,
} from "../../src/index.ts";
import { randomBelow, seedRandom } from "../../src/runtime/scheduler/random.ts";
import { type Both, both, kinds, run, type T } from "../conformance/kinds.ts";

/** The ways to send or receive a value. */
type Form = "plain" | "select" | "select of two" | "cancellable" | "cancelled";

const form = fc.constantFrom<Form>(
  ...(["plain", "select", "select of two", "cancellable", "cancelled"] as const),
);

interface Scenario {
  readonly capacity: number;
  /** For each sender, how it sends each of its values. */
  readonly senders: readonly (readonly Form[])[];
  /** For each receiver, how it receives, over and over. */
  readonly receivers: readonly (readonly Form[])[];
}

const scenarios: fc.Arbitrary<Scenario> = fc.record({
  capacity: fc.integer({ min: 0, max: 4 }),
  senders: fc.array(fc.array(form, { maxLength: 8 }), { minLength: 1, maxLength: 4 }),
  receivers: fc.array(fc.array(form, { minLength: 1, maxLength: 4 }), {
    minLength: 1,
    maxLength: 3,
  }),
});

/** A value, identified by its sender and its position among that sender's values. */
interface Value {
  readonly sender: number;
  readonly index: number;
}

/** The history of a channel, with the properties that must hold at any time. */
class History {
  readonly capacity: number;
  readonly sent: Value[] = [];
  readonly received: Value[] = [];
  /** The values of each receiver. */
  readonly receivedBy: Value[][];
  readonly cancelled: Value[] = [];
  #pendingReceives = 0;

  constructor({ capacity, receivers }: Scenario) {
    this.capacity = capacity;
    this.receivedBy = receivers.map(() => []);
  }

  beginReceive(): void {
    this.#pendingReceives++;
  }

  endReceive(): void {
    this.#pendingReceives--;
  }

  /** Checks that no more is sent than was received, is being received, or fits into the buffer. */
  addSent(value: Value): void {
    this.sent.push(value);
    expect(this.sent.length).toBeLessThanOrEqual(
      this.received.length + this.#pendingReceives + this.capacity,
    );
  }

  addReceived(receiver: number, value: Value): void {
    this.received.push(value);
    this.receivedBy[receiver]?.push(value);
  }

  check(): void {
    const text = (values: readonly Value[]) =>
      values.map(({ sender, index }) => `${sender}.${index}`).sort();
    expect(text(this.received)).toEqual(text(this.sent));
    for (const values of this.receivedBy) {
      const last = new Map<number, number>();
      for (const { sender, index } of values) {
        expect(index).toBeGreaterThan(last.get(sender) ?? -1);
        last.set(sender, index);
      }
    }
  }
}

const ABORTED = new Error("aborted");

/** Aborts after the other goroutines have had a turn. */
const abortLater = both(
  async (controller: AbortController) => {
    await GoschedAsync();
    controller.abort(ABORTED);
  },
  function* (controller) {
    yield* Gosched();
    controller.abort(ABORTED);
  },
);

/** The signal for an operation: one that never aborts, one that will, or none. */
function cancelOf(t: T, form: Form): AbortController | undefined {
  if (form === "cancellable") return new AbortController();
  if (form !== "cancelled") return undefined;
  const controller = new AbortController();
  t.go(abortLater, controller);
  return controller;
}

/** Rethrows any error but the abort. */
function expectAborted(error: unknown): void {
  if (error !== ABORTED) throw error;
}

const never = chan<Value>();

const sender: Both<[T, Chan<Value>, number, readonly Form[], History, WaitGroup]> = both(
  async (t, ch, sender, forms, history, group) => {
    for (const [index, form] of forms.entries()) {
      const value = { sender, index };
      try {
        if (form === "select") await selectAsync({ ch: sendCase(ch, value) });
        else if (form === "select of two") {
          await selectAsync(
            { never: recv(never), ch: sendCase(ch, value) },
            cancelOf(t, "cancelled"),
          );
        } else await ch.send(value, cancelOf(t, form));
        history.addSent(value);
      } catch (error) {
        expectAborted(error);
        history.cancelled.push(value);
      }
    }
    group.done();
  },
  function* (t, ch, sender, forms, history, group) {
    for (const [index, form] of forms.entries()) {
      const value = { sender, index };
      try {
        if (form === "select") yield* select({ ch: send(ch, value) });
        else if (form === "select of two") {
          yield* select({ never: recv(never), ch: send(ch, value) }, cancelOf(t, "cancelled"));
        } else yield* send(ch, value, cancelOf(t, form));
        history.addSent(value);
      } catch (error) {
        expectAborted(error);
        history.cancelled.push(value);
      }
    }
    group.done();
  },
);

const receiver: Both<[T, Chan<Value>, number, readonly Form[], History, WaitGroup]> = both(
  async (t, ch, receiver, forms, history, group) => {
    for (let i = 0; ; i++) {
      const form = forms[i % forms.length] as Form;
      history.beginReceive();
      try {
        const received =
          form === "select"
            ? await selectAsync({ ch: recv(ch) })
            : form === "select of two"
              ? await selectAsync({ never: recv(never), ch: recv(ch) }, cancelOf(t, "cancelled"))
              : await ch.recvOk(cancelOf(t, form));
        if (!received.ok) break;
        history.addReceived(receiver, received.value);
      } catch (error) {
        expectAborted(error);
      } finally {
        history.endReceive();
      }
    }
    group.done();
  },
  function* (t, ch, receiver, forms, history, group) {
    for (let i = 0; ; i++) {
      const form = forms[i % forms.length] as Form;
      history.beginReceive();
      try {
        const received =
          form === "select"
            ? yield* select({ ch: recv(ch) })
            : form === "select of two"
              ? yield* select({ never: recv(never), ch: recv(ch) }, cancelOf(t, "cancelled"))
              : yield* recvOk(ch, cancelOf(t, form));
        if (!received.ok) break;
        history.addReceived(receiver, received.value);
      } catch (error) {
        expectAborted(error);
      } finally {
        history.endReceive();
      }
    }
    group.done();
  },
);

/** Starts a scenario. The first group is done when all senders are, the second when all receivers are. */
function start(
  t: T,
  scenario: Scenario,
): { ch: Chan<Value>; history: History; groups: WaitGroup[] } {
  const ch = chan<Value>(scenario.capacity);
  const history = new History(scenario);
  const [sending, receiving] = [new WaitGroup(), new WaitGroup()];
  sending.add(scenario.senders.length);
  receiving.add(scenario.receivers.length);
  for (const [i, list] of scenario.senders.entries())
    t.go(sender, t, ch, i, list, history, sending);
  for (const [i, list] of scenario.receivers.entries()) {
    t.go(receiver, t, ch, i, list, history, receiving);
  }
  return { ch, history, groups: [sending, receiving] };
}

function play(scenario: Scenario): Both<[T]> {
  return both(
    async (t) => {
      const { ch, history, groups } = start(t, scenario);
      await groups[0]?.wait();
      ch.close();
      await groups[1]?.wait();
      history.check();
    },
    function* (t) {
      const { ch, history, groups } = start(t, scenario);
      const [sending, receiving] = groups as [WaitGroup, WaitGroup];
      yield* wait(sending);
      ch.close();
      yield* wait(receiving);
      history.check();
    },
  );
}

describe("a channel", () => {
  it.each(kinds)(
    "never loses, duplicates or reorders values, even with cancellations, in $name",
    { tags: "slow-platform" },
    async ({ runs }) => {
      await fc.assert(
        fc.property(scenarios, (scenario) => run(play(scenario), runs)),
        { numRuns: 60 },
      );
    },
  );

  it("behaves as a bounded queue for trySend and tryRecv", async () => {
    const operations = fc.array(fc.constantFrom("send", "recv"), { maxLength: 100 });
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 70 }), operations, (capacity, list) => {
        const [ch, model] = [chan<number>(capacity), [] as number[]];
        for (const [i, operation] of list.entries()) {
          if (operation === "recv") expect(ch.tryRecv()).toBe(model.shift());
          else {
            expect(ch.trySend(i)).toBe(model.length < capacity);
            if (model.length < capacity) model.push(i);
          }
          expect(ch.len).toBe(model.length);
        }
        ch.close();
        for (const value of model) expect(ch.tryRecvOk()).toEqual({ value, ok: true });
        expect(ch.tryRecvOk()).toEqual({ value: undefined, ok: false });
      }),
    );
  });
});

describe("a select", () => {
  // About one correct run in a million deviates more than this.
  const SIGMAS = 4.9;
  const TRIALS = 3000;

  /** Expects each count to be close to an equal share. */
  function expectEven(counts: readonly number[]): void {
    const total = counts.reduce((sum, n) => sum + n, 0);
    const share = 1 / counts.length;
    const sigma = Math.sqrt(total * share * (1 - share));
    for (const n of counts) expect(Math.abs(n - total * share)).toBeLessThan(SIGMAS * sigma);
  }

  it.each([2, 3, 4, 5, 16])("chooses each of %d ready cases equally often", (ready) => {
    seedRandom(ready);
    const closed = chan<number>();
    closed.close();
    const empty = chan<number>();
    const cases: { [name: string]: ReturnType<typeof recv<number>> | null } = {};
    for (let i = 0; i < ready; i++) {
      cases[`ready${i}`] = recv(closed);
      cases[`nil${i}`] = null;
      cases[`empty${i}`] = recv(empty);
    }
    const counts = new Map<string, number>();
    for (let i = 0; i < TRIALS; i++) {
      const name = trySelect(cases)?.case ?? "none";
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
    expect(counts.size).toBe(ready);
    expectEven([...counts.values()]);
  });

  it.each([2, 3, 5])("with %d cases on one channel chooses each equally often", async (times) => {
    seedRandom(times);
    const ch = chan<number>();
    const counts = Array<number>(times).fill(0);
    const cases = Object.fromEntries(counts.map((_, i) => [`case${i}`, recv(ch)]));
    for (let i = 0; i < TRIALS; i++) {
      const waiting = selectAsync(cases);
      expect(ch.trySend(i)).toBe(true);
      const { case: name } = await waiting;
      const index = Number(name.slice(4));
      counts[index] = (counts[index] ?? 0) + 1;
    }
    expectEven(counts);
  });

  it("with several sends on one channel sends the value of the chosen case", async () => {
    seedRandom(1);
    const ch = chan<number>();
    for (let i = 0; i < 100; i++) {
      const waiting = selectAsync({ v1: send(ch, 1), v2: send(ch, 2), v3: send(ch, 3) });
      const value = ch.tryRecv();
      expect(`v${value}`).toBe((await waiting).case);
    }
  });

  it("leaves no waiter behind on the channels of its other cases", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 6 }), fc.nat(), async (count, seed) => {
        seedRandom(seed);
        const channels = Array.from({ length: count }, () => chan<number>());
        const cases = Object.fromEntries(channels.map((ch, i) => [`case${i}`, recv(ch)]));
        const waiting = selectAsync(cases);
        const winner = randomBelow(count);
        expect(channels[winner]?.trySend(7)).toBe(true);
        expect(await waiting).toMatchObject({ case: `case${winner}`, value: 7 });
        for (const ch of channels) expect(ch.trySend(8)).toBe(false);
      }),
    );
  });
});
