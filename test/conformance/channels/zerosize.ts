// Go's test/chan/zerosize.go: channels of zero-size values. Go's program only creates such a channel. Here the value is
// undefined, which a closed channel also returns, so the test checks that `ok` distinguishes the two.

import { expect } from "vitest";
import { recv, type SendChan, select } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { both, type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

const sendThrice = either(function* (ch: SendChan<undefined>) {
  for (let i = 0; i < 3; i++) yield* op.send(ch, undefined);
  ch.close();
});

const sent = { value: undefined, ok: true };
const drained = { value: undefined, ok: false };

export const zerosize: Case = {
  name: "zerosize",
  title: "a channel of undefined distinguishes values from its end",
  main: both(
    async (t) => {
      for (const capacity of [0, 1]) {
        const ch = chan<undefined>(capacity);
        t.go(sendThrice, ch);
        expect(await ch.recvOk()).toEqual(sent);
        expect(await select({ got: recv(ch) })).toMatchObject(sent);
        expect(await ch.recvOk()).toEqual(sent);
        expect(await ch.recvOk()).toEqual(drained);
        expect(await select({ got: recv(ch) })).toMatchObject(drained);
        expect(ch.tryRecvOk()).toEqual(drained);

        const ranged = chan<undefined>(capacity);
        t.go(sendThrice, ranged);
        let got = 0;
        for await (const _ of ranged) got++;
        expect(got).toBe(3);
      }
    },
    function* (t) {
      for (const capacity of [0, 1]) {
        const ch = chan<undefined>(capacity);
        t.go(sendThrice, ch);
        expect(yield* op.recvOk(ch)).toEqual(sent);
        expect(yield* op.select({ got: recv(ch) })).toMatchObject(sent);
        expect(yield* op.recvOk(ch)).toEqual(sent);
        expect(yield* op.recvOk(ch)).toEqual(drained);
        expect(yield* op.select({ got: recv(ch) })).toMatchObject(drained);
        expect(ch.tryRecvOk()).toEqual(drained);

        const ranged = chan<undefined>(capacity);
        t.go(sendThrice, ranged);
        let got = 0;
        while ((yield* op.recvOk(ranged)).ok) got++;
        expect(got).toBe(3);
      }
    },
  ),
};
