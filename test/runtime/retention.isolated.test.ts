// The lists for reports keep no channel alive on which nobody waits any more.

import { expect, it } from "vitest";
import { chan } from "../../src/index.ts";
import { collectGarbage } from "./garbage.ts";

it("a dropped channel that once had a waiter is collected with its buffer", async () => {
  const buffered = await (async () => {
    const [ch, value] = [chan<object>(1), {}];
    await Promise.all([ch.recv(), ch.send({}), ch.send(value)]);
    return new WeakRef(value);
  })();
  for (let i = 0; i < 20 && buffered.deref() !== undefined; i++) await collectGarbage();
  expect(buffered.deref()).toBeUndefined();
});
