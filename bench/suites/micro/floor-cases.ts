/**
 * The lower limit for plain `await`: the same programs on a minimal channel and on `chan`. The minimal
 * channel has only its queues. It cannot be closed, cancelled, selected or reported on, and never yields to
 * the event loop. Its cost is that of the engine's promises and awaits; the difference is the cost of a real
 * channel.
 *
 * Invariant: both channels run identical programs.
 */

import { chan, go } from "goroutine-kit";
import type { Case } from "./case.ts";

interface Line {
  send(value: number): Promise<void>;
  recv(): Promise<number | undefined>;
}

const SENT: Promise<void> = Promise.resolve();

/** Waiting receivers and senders, as the functions that resolve their promises. */
class BareChannel implements Line {
  readonly #capacity: number;
  readonly #buffer: number[] = [];
  readonly #receivers: ((value: number) => void)[] = [];
  readonly #senders: { readonly value: number; readonly sent: () => void }[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  send(value: number): Promise<void> {
    const receive = this.#receivers.shift();
    if (receive !== undefined) {
      receive(value);
      return SENT;
    }
    if (this.#buffer.length < this.#capacity) {
      this.#buffer.push(value);
      return SENT;
    }
    return new Promise((sent) => {
      this.#senders.push({ value, sent });
    });
  }

  recv(): Promise<number> {
    const sender = this.#senders.shift();
    if (sender !== undefined) {
      sender.sent();
      if (this.#capacity === 0) return Promise.resolve(sender.value);
      this.#buffer.push(sender.value);
    }
    const value = this.#buffer.shift();
    if (value !== undefined) return Promise.resolve(value);
    return new Promise((receive) => {
      this.#receivers.push(receive);
    });
  }
}

/** Two functions send each other `count` numbers, one at a time. */
function pingPong(make: (capacity: number) => Line): Case {
  return async (count) => {
    const [ping, pong] = [make(0), make(0)];
    const echo = async () => {
      for (let i = 0; i < count; i++) await pong.send((await ping.recv()) ?? -1);
    };
    const echoed = echo();
    let done = 0;
    for (let i = 0; i < count; i++) {
      await ping.send(i);
      if ((await pong.recv()) === i) done++;
    }
    await echoed;
    return done;
  };
}

/** One function sends `count` numbers to another through a buffer of 128. */
function stream(make: (capacity: number) => Line): Case {
  return async (count) => {
    const line = make(128);
    const produce = async () => {
      for (let i = 0; i < count; i++) await line.send(i);
    };
    const produced = produce();
    let done = 0;
    for (let i = 0; i < count; i++) if ((await line.recv()) === i) done++;
    await produced;
    return done;
  };
}

/** Starts `count` functions that run after their caller yields, and resolves when the last has run. */
function starting(start: (fn: () => Promise<void>) => void): Case {
  return (count) =>
    new Promise((resolve) => {
      let done = 0;
      const run = async () => {
        if (++done === count) resolve(done);
      };
      for (let i = 0; i < count; i++) start(run);
    });
}

export const floorCases: Record<string, Case> = {
  "ping-pong, bare channel": pingPong((capacity) => new BareChannel(capacity)),
  "ping-pong, chan": pingPong((capacity) => chan<number>(capacity)),
  "buffered value, bare channel": stream((capacity) => new BareChannel(capacity)),
  "buffered value, chan": stream((capacity) => chan<number>(capacity)),
  async "buffered value, no channel: its two awaits"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) {
      await SENT;
      if ((await Promise.resolve(i)) === i) done++;
    }
    return done;
  },
  // oxlint-disable-next-line typescript/no-floating-promises -- the bare job is what is measured.
  "start, a promise job for each": starting((fn) => void SENT.then(fn)),
  "start, go": starting((fn) => go(fn)),
};
