// A future that nobody refers to does not keep its result alive, although a thread has waited for it.

import { expect, it } from "vitest";
import { FIRST_COMPLETED, Future, wait } from "../../src/threading/index.ts";
import { collectGarbage } from "../runtime/garbage.ts";

async function awaitedResult(): Promise<WeakRef<object>> {
  const future = new Future<object>();
  const result = future.result();
  future.setResult({});
  return new WeakRef(await result);
}

it("an awaited result is collected with its future", async () => {
  const result = await awaitedResult();
  await collectGarbage();
  expect(result.deref()).toBeUndefined();
});

it("an old future of a sliding window does not keep later results alive", async () => {
  const oldest = new Future<object>();
  let running = oldest;
  const results: WeakRef<object>[] = [];
  const slide = async () => {
    const [next, result] = [new Future<object>(), {}];
    results.push(new WeakRef(result));
    running.setException(result);
    await wait([running, next], { returnWhen: FIRST_COMPLETED });
    await running.exception();
    running = next;
  };
  for (let row = 0; row < 5; row++) await slide();
  await collectGarbage();
  expect([oldest.done(), results[2]?.deref()]).toEqual([true, undefined]);
});
