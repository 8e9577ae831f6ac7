// Go's test/chan/select3.go: which operations block, proceed or throw, for sends and receives on nil, closed, full
// and empty channels, alone and in a select, with and without a default.
//
// Two things differ from Go. An async function cannot call a method of a nil channel, so it selects with one instead.
// And a select without any case, which blocks forever in Go, throws here.

import { expect } from "vitest";
import {
  type Chan,
  dump,
  NoCasesError,
  recv,
  SendOnClosedError,
  send,
  trySelect,
} from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { thrownBy } from "../../runtime/steps.ts";
import { type Both, type Case, either, letOthersRun } from "../kinds.ts";
import { chan } from "../primitives.ts";

interface Row {
  readonly operation: Both<[]>;
  /** The wait reasons that a dump may show, if the operation blocks. */
  readonly blocks?: readonly string[];
}

function closed(): Chan<number> {
  const ch = chan<number>();
  ch.close();
  return ch;
}

/** Returns a channel of capacity 1 that contains `values`. */
function buffered(...values: number[]): Chan<number> {
  const ch = chan<number>(1);
  for (const value of values) ch.trySend(value);
  return ch;
}

const rows: readonly Row[] = [
  // Outside a select.
  {
    operation: either(function* () {
      yield* op.send(null, 7);
    }),
    blocks: ["select (no cases)", "chan send (nil chan)"],
  },
  {
    operation: either(function* () {
      yield* op.recv(null);
    }),
    blocks: ["select (no cases)", "chan receive (nil chan)"],
  },
  {
    operation: either(function* () {
      yield* op.send(buffered(), 7);
    }),
  },
  {
    operation: either(function* () {
      yield* op.send(buffered(7), 7);
    }),
    blocks: ["chan send on"],
  },
  {
    operation: either(function* () {
      yield* op.send(chan<number>(), 7);
    }),
    blocks: ["chan send on"],
  },
  {
    operation: either(function* () {
      yield* op.recv(chan());
    }),
    blocks: ["chan receive on"],
  },
  {
    operation: either(function* () {
      yield* op.recvOk(chan());
    }),
    blocks: ["chan receive on"],
  },
  {
    operation: either(function* () {
      expect(yield* op.recv(buffered(7))).toBe(7);
    }),
  },
  {
    operation: either(function* () {
      expect(yield* op.recv(closed())).toBe(undefined);
      expect(yield* op.recvOk(closed())).toEqual({ value: undefined, ok: false });
    }),
  },
  {
    operation: either(function* () {
      expect(yield* thrownBy(op.send(closed(), 7))).toBeInstanceOf(SendOnClosedError);
    }),
  },
  // In a select.
  {
    operation: either(function* () {
      yield* op.select({ got: recv(null), sent: send(null, 7) });
    }),
    blocks: ["select (no cases)"],
  },
  {
    operation: either(function* () {
      yield* op.select({ got: null, sent: undefined });
    }),
    blocks: ["select (no cases)"],
  },
  {
    operation: either(function* () {
      yield* op.select({ got: recv(chan()) });
    }),
    blocks: ["select on got"],
  },
  {
    operation: either(function* () {
      yield* op.select({ sent: send(buffered(7), 7) });
    }),
    blocks: ["select on sent"],
  },
  {
    operation: either(function* () {
      expect((yield* op.select({ got: recv(buffered(7)) })).value).toBe(7);
      expect((yield* op.select({ sent: send(buffered(), 7) })).case).toBe("sent");
      expect((yield* op.select({ got: recv(closed()) })).ok).toBe(false);
    }),
  },
  {
    operation: either(function* () {
      const thrown = yield* thrownBy(op.select({ sent: send(closed(), 7) }));
      expect(thrown).toBeInstanceOf(SendOnClosedError);
    }),
  },
  {
    operation: either(function* () {
      expect(yield* thrownBy(op.select({}))).toBeInstanceOf(NoCasesError);
    }),
  },
  // A select does not match its own send and receive.
  {
    operation: either(function* () {
      const ch = chan<number>();
      yield* op.select({ sent: send(ch, 1), got: recv(ch) });
    }),
    blocks: ["select on sent"],
  },
];

/** Checks selects with a default, which never block. */
function checkDefaults(): void {
  expect(trySelect({ got: recv(null), sent: send(null, 7), off: null })).toBe(undefined);
  expect(trySelect({ got: recv(chan()) })).toBe(undefined);
  expect(trySelect({ sent: send(chan<number>(), 7) })).toBe(undefined);
  expect(trySelect({ sent: send(buffered(7), 7) })).toBe(undefined);
  const ch = chan<number>();
  expect(trySelect({ sent: send(ch, 7), got: recv(ch) })).toBe(undefined);
  expect(trySelect({ sent: send(buffered(), 7) })?.case).toBe("sent");
  expect(trySelect({ got: recv(buffered(7)) })?.value).toBe(7);
  expect(trySelect({ got: recv(closed()) })?.ok).toBe(false);
  expect(() => trySelect({ sent: send(closed(), 7) })).toThrow(SendOnClosedError);
  expect(() => trySelect({})).toThrow(NoCasesError);
}

const runOperation = either(function* (operation: Both<[]>, done: Chan<true>) {
  yield* operation();
  done.close();
});

/** Returns the number of waits in a dump that have one of these reasons. */
function countWaits(reasons: readonly string[]): number {
  const text = dump();
  return reasons.reduce((sum, reason) => sum + text.split(`[${reason}`).length - 1, 0);
}

export const select3: Case = {
  name: "select3",
  title:
    "sends and receives on nil, closed, full and empty channels block, proceed or throw as in Go",
  main: either(function* (t) {
    checkDefaults();
    for (const { operation, blocks } of rows) {
      const done = chan<true>();
      const before = blocks === undefined ? 0 : countWaits(blocks);
      t.go(runOperation, operation, done);
      if (blocks === undefined) yield* op.recv(done);
      else while (countWaits(blocks) === before) yield* letOthersRun(t);
      expect(done.tryRecvOk()?.ok).toBe(blocks === undefined ? false : undefined);
    }
  }),
};
