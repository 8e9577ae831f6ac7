// Selects over arrays and with numeric names, and their types.

import { describe, expect, expectTypeOf, it } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  type Cases,
  chan,
  go,
  NoCasesError,
  type RecvCase,
  recv,
  type SelectEvent,
  type SendChan,
  select,
  send,
  trySelect,
} from "../../src/index.ts";

function holding<T>(value: T): RecvCase<T> {
  const ch = chan<T>(1);
  ch.trySend(value);
  return recv(ch);
}

describe("a select", () => {
  it("over an array reports the index as a string", async () => {
    const peers = [chan<string>(), null, chan<string>()];
    go(() => peers[2]?.send("hello"));
    const event = await select(peers.map((peer) => peer && recv(peer)));
    expectTypeOf(event.case).toEqualTypeOf<`${number}`>();
    expectTypeOf(event.value).toEqualTypeOf<string | undefined>();
    expect(event).toEqual({ case: "2", value: "hello", ok: true });
  });

  it("over a tuple narrows the value by the index", () => {
    const event = trySelect([recv(chan<string>()), holding(7), send(chan<number>(), 1)]);
    expectTypeOf(event?.case).toEqualTypeOf<"0" | "1" | "2" | undefined>();
    if (event?.case === "1" && event.ok) expectTypeOf(event.value).toEqualTypeOf<number>();
    expect(event?.case).toBe("1");
  });

  it("over a spread array has the values of all its cases", async () => {
    const peers = [recv(chan<string>())];
    const event = await select([...peers, holding(7)]);
    expectTypeOf(event.value).toEqualTypeOf<string | number | undefined>();
    expect(event.case).toBe("1");
  });

  it("can mix numeric and other names", async () => {
    const byId: Record<number, RecvCase<string>> = { 7: holding("seven") };
    expectTypeOf(trySelect(byId)?.value).toEqualTypeOf<string | undefined>();
    const event = await select({ 7: holding("seven"), quit: recv(chan<void>()) });
    expectTypeOf(event.case).toEqualTypeOf<"7" | "quit">();
    expect(event.case).toBe("7");
  });

  it("takes an array in a generator", async () => {
    const out = chan<number | undefined>();
    go(function* () {
      const event = yield* gen.select([null, holding(7)]);
      yield* send(out, event.value);
    });
    expect(await out.recv()).toBe(7);
  });

  it("over an array of sends reports the index", async () => {
    const event = await select([chan<number>(), chan<number>(1)].map((peer) => send(peer, 1)));
    expectTypeOf(event.case).toEqualTypeOf<`${number}`>();
    expect(event.case).toBe("1");
  });

  it("rejects an empty array", async () => {
    await expect(select([])).rejects.toThrow(NoCasesError);
  });

  it("keeps its types in generic code", async () => {
    async function winner<C extends Cases>(cases: C): Promise<keyof C> {
      const event: SelectEvent<C> = await select(cases);
      return event.case;
    }
    async function first<T>(cases: RecvCase<T>[]): Promise<T | undefined> {
      return (await select(cases)).value;
    }
    const offer = <T>(ch: SendChan<T>, value: T) => winner({ sent: send(ch, value) });
    expect([await offer(chan(1), 1), await first([holding(7)])]).toEqual(["sent", 7]);
  });
});

it("infers the event of a select that is wrapped or passed as a function", async () => {
  const logged =
    <A extends unknown[], R>(f: (...args: A) => R) =>
    (...args: A) =>
      f(...args);
  const named = <const C extends Cases>(cases: C): Promise<SelectEvent<C>> => select(cases);
  const values: (number | undefined)[] = [
    (await logged(select)({ a: holding(1) })).value,
    (await Promise.resolve({ a: holding(2) }).then(select)).value,
    [{ a: holding(3) }].map(trySelect)[0]?.value,
    (await named({ a: holding(4) })).value,
  ];
  expect(values).toEqual([1, 2, 3, 4]);
});

it("does not compile a misspelt property in a send, or an array of channels", () => {
  const jobs = chan<{ id: number; urgent?: true }>();
  // @ts-expect-error The property is misspelt.
  expect(trySelect([send(jobs, { id: 1, urgnet: true })])).toBeUndefined();
  // @ts-expect-error A channel is not a case.
  expect(() => trySelect([jobs])).toThrow(TypeError);
});

it("a send case needs no value if its channel carries none", () => {
  const quit = chan<void>(1);
  expect(trySelect({ quit: send(quit) })?.case).toBe("quit");
  expect(quit.tryRecvOk()).toEqual({ value: undefined, ok: true });
  // @ts-expect-error: this channel needs a number.
  expect(trySelect([send(chan<number>())])).toBeUndefined();
  // @ts-expect-error: as with the method, `undefined` must be explicit.
  expect(trySelect([send(chan<number | undefined>())])).toBeUndefined();
});
