// The contract of select, one rule a test. laws.test.ts and test/conformance check these rules in depth.

import { describe, expect, it } from "vitest";
import {
  after,
  background,
  Canceled,
  NoCasesError,
  now,
  recv,
  SendOnClosedError,
  select,
  send,
  since,
  trySelect,
  withCancel,
} from "../../src/index.ts";
import { settled, simulated, variants } from "./contract.ts";

describe.each(variants)("%s: select", (_, chan, run) => {
  it("waits until a case can proceed, and returns its name and value", () =>
    run(async () => {
      const [a, b] = [chan<string>(), chan<number>()];
      const selecting = select({ a: recv(a), b: recv(b) });
      expect(await settled(selecting)).toBe(false);
      await b.send(7);
      expect(await selecting).toEqual({ case: "b", value: 7, ok: true });
    }));

  it("sends as well as receives", () =>
    run(async () => {
      const [incoming, outgoing] = [chan<string>(), chan<string>()];
      const selecting = select({ got: recv(incoming), sent: send(outgoing, "ping") });
      expect(await outgoing.recv()).toBe("ping");
      expect((await selecting).case).toBe("sent");
    }));

  it("performs exactly one of several ready cases, and not always the same", () =>
    run(async () => {
      const winners = new Set<string>();
      for (let round = 0; round < 50; round++) {
        const [a, b] = [chan<number>(1), chan<number>(1)];
        winners.add((await select({ a: send(a, 1), b: send(b, 1) })).case);
        expect(a.len + b.len).toBe(1);
      }
      expect(winners).toEqual(new Set(["a", "b"]));
    }));

  it("stops waiting for the other cases once one has fired", () =>
    run(async () => {
      const [a, b] = [chan<number>(), chan<number>()];
      const selecting = select({ a: recv(a), b: recv(b) });
      expect([a.trySend(1), b.trySend(2)]).toEqual([true, false]);
      expect((await selecting).case).toBe("a");
    }));

  it("times out with a case of after", () =>
    run(async () => {
      const start = now();
      const event = await select({ value: recv(chan()), timeout: recv(after(1000)) });
      expect([event.case, since(start)]).toEqual(["timeout", 1000]);
    }));

  it("never chooses a null case", () =>
    run(async () => {
      expect((await select({ off: null, on: recv(after(1)) })).case).toBe("on");
    }));

  it("has performed no case if it is cancelled", () =>
    run(async () => {
      const ch = chan<number>();
      const [ctx, cancel] = withCancel(background());
      const selecting = select({ sent: send(ch, 1) }, ctx);
      cancel();
      await expect(selecting).rejects.toBe(Canceled);
      expect(ch.tryRecv()).toBeUndefined();
    }));

  it("refuses to wait for no cases", () =>
    run(async () => {
      await expect(async () => select({})).rejects.toThrow(NoCasesError);
    }));
});

describe.each(variants)("%s: a case on a closed channel", (_, chan, run) => {
  it("receives at once, with ok false", () =>
    run(async () => {
      const ch = chan<number>();
      ch.close();
      expect(await select({ ch: recv(ch) })).toEqual({ case: "ch", value: undefined, ok: false });
    }));

  it("throws if it sends", () =>
    run(async () => {
      const ch = chan<number>();
      ch.close();
      await expect(async () => select({ ch: send(ch, 1) })).rejects.toThrow(SendOnClosedError);
    }));
});

describe("recv makes a case", () => {
  it("of a promise, whose rejection select throws", () =>
    simulated(async () => {
      expect(await select({ done: recv(Promise.resolve(7)) })).toMatchObject({ value: 7 });
      await expect(select({ done: recv(Promise.reject(new Error("no"))) })).rejects.toThrow("no");
    }));

  it("of an AbortSignal, whose reason is its value", () =>
    simulated(async () => {
      const controller = new AbortController();
      const selecting = select({ stop: recv(controller.signal) });
      controller.abort("enough");
      expect(await selecting).toMatchObject({ case: "stop", value: "enough" });
    }));
});

describe.each(variants)("%s: trySelect", (_, chan) => {
  it("performs a ready case, and returns undefined instead of waiting", () => {
    const ch = chan<number>(1);
    expect(trySelect({ got: recv(ch) })).toBeUndefined();
    ch.trySend(7);
    expect(trySelect({ got: recv(ch) })).toEqual({ case: "got", value: 7, ok: true });
  });
});
