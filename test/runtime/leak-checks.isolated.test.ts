// Finished work passes a test runner's check for leaks, such as Vitest's --detect-async-leaks and Deno's sanitizers.

import { createHook } from "node:async_hooks";
import { expect, it } from "vitest";
import { map } from "../../src/csp/pipeline/index.ts";
import { afterFunc, background, chan, go, WaitGroup, withDeadline } from "../../src/index.ts";
import { Thread } from "../../src/threading/index.ts";

/** Returns the types of the resources that `work` leaves open. As in Deno, even an unref'd timer counts. */
async function leaksOf(work: () => Promise<unknown>): Promise<string[]> {
  const open = new Map<number, { type: string; resource: { hasRef?(): boolean } }>();
  const hook = createHook({
    init(id, type, _, resource) {
      if (["goroutine", "Timeout"].includes(type)) open.set(id, { type, resource });
    },
    destroy: (id) => void open.delete(id),
  }).enable();
  await work();
  for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
  hook.disable();
  return [...open.values()]
    .filter(({ type, resource }) => type === "Timeout" || resource.hasRef?.() !== false)
    .map(({ type }) => type);
}

it.each(
  Object.entries({
    async goroutines() {
      const group = new WaitGroup();
      group.go(async () => {});
      group.go(function* () {});
      await group.wait();
    },
    async "many waits"() {
      const numbers = chan<number>();
      go(async () => {
        for (let n = 0; n < 200; n++) await numbers.send(n);
        numbers.close();
      });
      for await (const _ of numbers);
    },
    "a cancelled deadline": async () => withDeadline(background(), Date.now() + 60_000)[1](),
    "a stopped timer": async () => afterFunc(60_000, () => {}).stop(),
    async "a pipeline"() {
      for await (const _ of map([1, 2], async (n) => n, { limit: 2 }));
    },
    async "a thread"() {
      const thread = new Thread({ target() {} });
      thread.start();
      await thread.join();
    },
  }),
)("nothing is left of %s", async (_, work) => {
  expect(await leaksOf(work)).toEqual([]);
});
