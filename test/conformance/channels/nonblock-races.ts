// Go's TestNonblockRecvRace, TestNonblockSelectRace and TestNonblockSelectRace2 of runtime/chan_test.go: a non-blocking
// operation checks its channels atomically. There is always a channel to receive from, though not always the same one,
// so the receive must succeed whenever the goroutine runs.

import { expect } from "vitest";
import { Gosched, recv, send } from "../../../src/gen.ts";
import {
  type Chan,
  Gosched as GoschedAsync,
  recv as recvCase,
  type SendChan,
  trySelect,
} from "../../../src/index.ts";
import { type Both, both, type Case } from "../kinds.ts";
import { chan } from "../primitives.ts";

const tryReceive = both(
  async (c: Chan<number>, done: SendChan<boolean>) => {
    await done.send(trySelect({ got: recvCase(c) }) !== undefined);
  },
  function* (c, done) {
    yield* send(done, trySelect({ got: recvCase(c) }) !== undefined);
  },
);

export const TestNonblockRecvRace: Case = {
  name: "TestNonblockRecvRace",
  title: "a non-blocking receive gets a channel's last value or sees that it is closed",
  main: both(
    async (t) => {
      const done = chan<boolean>(1);
      for (let i = 0; i < (t.short ? 100 : 10_000); i++) {
        const c = chan<number>(1);
        await c.send(1);
        t.go(tryReceive, c, done);
        await GoschedAsync();
        c.close();
        await GoschedAsync();
        await c.recv();
        if (!(await done.recv())) expect.fail("the channel was not ready");
      }
    },
    function* (t) {
      const done = chan<boolean>(1);
      for (let i = 0; i < (t.short ? 100 : 10_000); i++) {
        const c = chan<number>(1);
        yield* send(c, 1);
        t.go(tryReceive, c, done);
        yield* Gosched();
        c.close();
        yield* Gosched();
        yield* recv(c);
        if (!(yield* recv(done))) expect.fail("the channel was not ready");
      }
    },
  ),
};

const tryEither = both(
  async (c1: Chan<number>, c2: Chan<number>, done: SendChan<boolean>) => {
    await done.send(trySelect({ c1: recvCase(c1), c2: recvCase(c2) }) !== undefined);
  },
  function* (c1, c2, done) {
    yield* send(done, trySelect({ c1: recvCase(c1), c2: recvCase(c2) }) !== undefined);
  },
);

/** Returns the race of a non-blocking select with `makeReady`, which makes the second channel ready. */
function selectRace(makeReady: Both<[Chan<number>]>): Case["main"] {
  return both(
    async (t) => {
      const done = chan<boolean>(1);
      for (let i = 0; i < (t.short ? 100 : 20_000); i++) {
        const [c1, c2] = [chan<number>(1), chan<number>(1)];
        await c1.send(1);
        t.go(tryEither, c1, c2, done);
        await makeReady.async(c2);
        c1.tryRecv();
        if (!(await done.recv())) expect.fail("no channel was ready");
      }
    },
    function* (t) {
      const done = chan<boolean>(1);
      for (let i = 0; i < (t.short ? 100 : 20_000); i++) {
        const [c1, c2] = [chan<number>(1), chan<number>(1)];
        yield* send(c1, 1);
        t.go(tryEither, c1, c2, done);
        yield* makeReady(c2);
        c1.tryRecv();
        if (!(yield* recv(done))) expect.fail("no channel was ready");
      }
    },
  );
}

export const TestNonblockSelectRace: Case = {
  name: "TestNonblockSelectRace",
  title: "a non-blocking select succeeds if one of its channels always has a value",
  main: selectRace(
    both(
      async (c) => c.send(1),
      function* (c) {
        yield* send(c, 1);
      },
    ),
  ),
};

export const TestNonblockSelectRace2: Case = {
  name: "TestNonblockSelectRace2",
  title: "a non-blocking select succeeds if one of its channels always has a value or is closed",
  main: selectRace(
    both(
      async (c) => {
        c.close();
        await GoschedAsync();
      },
      function* (c) {
        c.close();
        yield* Gosched();
      },
    ),
  ),
};
