// A select leaves nothing behind for the selects after it, which reuse its waiters, and none of them in a channel.

import { expect, it } from "vitest";
import { chan, recv, select, send } from "../../src/index.ts";

it("a send that had to wait gives the same event after a select that a close has ended", async () => {
  const sending = async () => {
    const ch = chan<number>();
    const sent = select({ sent: send(ch, 1) });
    ch.tryRecv();
    return sent;
  };
  const before = await sending();
  const ch = chan<number>();
  const received = select({ got: recv(ch) });
  ch.close();
  expect(await received).toEqual({ case: "got", value: undefined, ok: false });
  expect(await sending()).toEqual(before);
});

it("a select whose cases throw while it starts to wait takes no value", async () => {
  const [first, second] = [chan<number>(), chan<number>()];
  let reads = 0;
  const cases = {
    first: recv(first),
    get second() {
      if (++reads === 2) throw new Error("no");
      return recv(second);
    },
  };
  await expect(select(cases)).rejects.toThrow("no");
  expect(first.trySend(1)).toBe(false);
});
