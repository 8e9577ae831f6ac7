// The contract of a channel, one rule a test. laws.test.ts and test/conformance check these rules in depth.

import { describe, expect, it } from "vitest";
import {
  background,
  Canceled,
  CapacityError,
  CloseOfClosedError,
  go,
  SendOnClosedError,
  withCancel,
} from "../../src/index.ts";
import { settled, variants } from "./contract.ts";

describe.each(variants)("%s: an unbuffered channel", (_, chan, run) => {
  it("makes a send wait for a receiver", () =>
    run(async () => {
      const ch = chan<string>();
      const sending = ch.send("ping");
      expect(await settled(sending)).toBe(false);
      expect(await ch.recv()).toBe("ping");
      expect(await settled(sending)).toBe(true);
    }));

  it("makes a receive wait for a sender", () =>
    run(async () => {
      const ch = chan<string>();
      const receiving = ch.recv();
      expect(await settled(receiving)).toBe(false);
      await ch.send("ping");
      expect(await receiving).toBe("ping");
    }));

  it("gives each value to one receiver, the one that has waited longest", () =>
    run(async () => {
      const ch = chan<number>();
      const receivers = [ch.recv(), ch.recv(), ch.recv()];
      for (const n of [1, 2, 3]) await ch.send(n);
      expect(await Promise.all(receivers)).toEqual([1, 2, 3]);
    }));
});

describe.each(variants)("%s: a buffered channel", (_, chan, run) => {
  it("makes a send wait only while the buffer is full", () =>
    run(async () => {
      const ch = chan<number>(2);
      await ch.send(1);
      await ch.send(2);
      const third = ch.send(3);
      expect([ch.len, ch.cap, await settled(third)]).toEqual([2, 2, false]);
      await ch.recv();
      expect([await settled(third), ch.len]).toEqual([true, 2]);
    }));

  it("delivers buffered values and those of waiting senders in order", () =>
    run(async () => {
      const ch = chan<number>(2);
      const sending = [1, 2, 3, 4].map((n) => ch.send(n));
      for (const n of [1, 2, 3, 4]) expect(await ch.recv()).toBe(n);
      await Promise.all(sending);
    }));

  it.each([-1, 1.5, Number.POSITIVE_INFINITY])("refuses a capacity of %d", (capacity) => {
    expect(() => chan(capacity)).toThrow(CapacityError);
  });
});

describe.each(variants)("%s: close", (_, chan, run) => {
  it("lets receivers drain the buffer, after which they get undefined", () =>
    run(async () => {
      const ch = chan<string>(2);
      await ch.send("last");
      ch.close();
      expect(await ch.recvOk()).toEqual({ value: "last", ok: true });
      expect(await ch.recvOk()).toEqual({ value: undefined, ok: false });
      expect(await ch.recv()).toBeUndefined();
    }));

  it("wakes all waiting receivers", () =>
    run(async () => {
      const ch = chan<string>();
      const receivers = [ch.recv(), ch.recv()];
      ch.close();
      expect(await Promise.all(receivers)).toEqual([undefined, undefined]);
    }));

  it("ends a for await loop", () =>
    run(async () => {
      const ch = chan<number>();
      go(async () => {
        for (const n of [1, 2]) await ch.send(n);
        ch.close();
      });
      const received: number[] = [];
      for await (const n of ch) received.push(n);
      expect(received).toEqual([1, 2]);
    }));

  it("makes waiting and later sends throw", () =>
    run(async () => {
      const ch = chan<number>();
      const waiting = ch.send(1);
      ch.close();
      await expect(waiting).rejects.toThrow(SendOnClosedError);
      await expect(ch.send(2)).rejects.toThrow(SendOnClosedError);
      expect(() => ch.trySend(3)).toThrow(SendOnClosedError);
    }));

  it("throws the second time", () => {
    const ch = chan();
    ch.close();
    expect(() => ch.close()).toThrow(CloseOfClosedError);
  });
});

describe.each(variants)("%s: trySend and tryRecv", (_, chan) => {
  it("never wait, and report whether they succeeded", () => {
    const ch = chan<number>(1);
    expect([ch.trySend(1), ch.trySend(2)]).toEqual([true, false]);
    expect([ch.tryRecv(), ch.tryRecv()]).toEqual([1, undefined]);
  });
});

describe.each(variants)("%s: a cancelled operation", (_, chan, run) => {
  it("has sent nothing", () =>
    run(async () => {
      const ch = chan<number>();
      const [ctx, cancel] = withCancel(background());
      const sending = ch.send(1, ctx);
      cancel();
      await expect(sending).rejects.toBe(Canceled);
      expect(ch.tryRecv()).toBeUndefined();
    }));

  it("has received nothing", () =>
    run(async () => {
      const ch = chan<number>(1);
      const controller = new AbortController();
      const receiving = ch.recv(controller.signal);
      controller.abort("enough");
      await expect(receiving).rejects.toBe("enough");
      await ch.send(1);
      expect(ch.tryRecv()).toBe(1);
    }));
});
