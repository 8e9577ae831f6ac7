// Go's test/chan/doubleselect.go: a select performs a single case even if several become ready at the same time. A
// sender offers each number to four channels in one select; if two cases were performed, the number would arrive twice.

import { expect } from "vitest";
import { type Chan, type RecvChan, type SendChan, send } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { both, type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

type Four = readonly [Chan<number>, Chan<number>, Chan<number>, Chan<number>];

const sender = either(function* (n: number, [c1, c2, c3, c4]: Four) {
  for (let i = 0; i < n; i++) {
    yield* op.select({ c1: send(c1, i), c2: send(c2, i), c3: send(c3, i), c4: send(c4, i) });
  }
  for (const c of [c1, c2, c3, c4]) c.close();
});

const mux = both(
  async (out: SendChan<number>, input: RecvChan<number>, done: SendChan<boolean>) => {
    for await (const v of input) await out.send(v);
    await done.send(true);
  },
  function* (out, input, done) {
    for (let r = yield* op.recvOk(input); r.ok; r = yield* op.recvOk(input))
      yield* op.send(out, r.value);
    yield* op.send(done, true);
  },
);

const closer = either(function* (done: RecvChan<boolean>, out: SendChan<number>) {
  for (let i = 0; i < 4; i++) yield* op.recv(done);
  out.close();
});

function four(): Four {
  return [chan(), chan(), chan(), chan()];
}

export const doubleselect: Case = {
  name: "doubleselect",
  title: "a blocked select performs only one case if several become ready at the same time",
  main: both(
    async (t) => {
      const n = t.short ? 200 : 100_000;
      const [channels, done, out] = [four(), chan<boolean>(), chan<number>()];
      t.go(sender, n, channels);
      for (const c of channels) t.go(mux, out, c, done);
      t.go(closer, done, out);
      const seen = new Set<number>();
      for await (const v of out) {
        if (seen.has(v)) expect.fail(`${v} arrived twice`);
        seen.add(v);
      }
      expect(seen.size).toBe(n);
    },
    function* (t) {
      const n = t.short ? 200 : 100_000;
      const [channels, done, out] = [four(), chan<boolean>(), chan<number>()];
      t.go(sender, n, channels);
      for (const c of channels) t.go(mux, out, c, done);
      t.go(closer, done, out);
      const seen = new Set<number>();
      for (let r = yield* op.recvOk(out); r.ok; r = yield* op.recvOk(out)) {
        if (seen.has(r.value)) expect.fail(`${r.value} arrived twice`);
        seen.add(r.value);
      }
      expect(seen.size).toBe(n);
    },
  ),
};
