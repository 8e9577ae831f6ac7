// Go's TestSelectStress of runtime/chan_test.go: on each of four channels, one goroutine sends N values and another
// receives N. Two more goroutines send and receive N values on each channel in selects, and disable a channel when it
// has had its share. All must end.

import { expect } from "vitest";
import { type Chan, recv, send, type WaitGroup } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan, waitGroup } from "../primitives.ts";

const sender = either(function* (c: Chan<number>, n: number, wg: WaitGroup) {
  for (let i = 0; i < n; i++) yield* op.send(c, 0);
  wg.done();
});

const receiver = either(function* (c: Chan<number>, n: number, wg: WaitGroup) {
  for (let i = 0; i < n; i++) yield* op.recv(c);
  wg.done();
});

type Four = readonly [Chan<number>, Chan<number>, Chan<number>, Chan<number>];

/** The channels of a select. Each becomes null, which disables its case, after `limit` operations. */
class LimitedChannels {
  readonly channels: (Chan<number> | null)[];
  readonly #counts = [0, 0, 0, 0];
  readonly #limit: number;

  constructor(channels: Four, limit: number) {
    this.channels = [...channels];
    this.#limit = limit;
  }

  count(index: number): void {
    const count = (this.#counts[index] ?? 0) + 1;
    this.#counts[index] = count;
    if (count === this.#limit) this.channels[index] = null;
  }
}

const selectSender = either(function* (channels: Four, n: number, wg: WaitGroup) {
  const limited = new LimitedChannels(channels, n);
  for (let i = 0; i < 4 * n; i++) {
    const [a, b, c, d] = limited.channels;
    const { case: chosen } = yield* op.select({
      c3: send(d, 0),
      c2: send(c, 0),
      c0: send(a, 0),
      c1: send(b, 0),
    });
    limited.count(Number(chosen[1]));
  }
  wg.done();
});

const selectReceiver = either(function* (channels: Four, n: number, wg: WaitGroup) {
  const limited = new LimitedChannels(channels, n);
  for (let i = 0; i < 4 * n; i++) {
    const [a, b, c, d] = limited.channels;
    const { case: chosen } = yield* op.select({
      c0: recv(a),
      c1: recv(b),
      c2: recv(c),
      c3: recv(d),
    });
    limited.count(Number(chosen[1]));
  }
  wg.done();
});

export const TestSelectStress: Case = {
  name: "TestSelectStress",
  title: "plain operations and selects on the same four channels all complete",
  main: either(function* (t) {
    const n = t.short ? 100 : 10_000;
    const channels: Four = [chan(), chan(), chan(2), chan(3)];
    const wg = waitGroup();
    wg.add(10);
    for (const c of channels) {
      t.go(sender, c, n, wg);
      t.go(receiver, c, n, wg);
    }
    t.go(selectSender, channels, n, wg);
    t.go(selectReceiver, channels, n, wg);
    yield* op.wait(wg);
    expect(channels.map((c) => c.len)).toEqual([0, 0, 0, 0]);
  }),
};
