// A future that nobody refers to does not keep its result alive, although a thread has waited for it.

import { expect, it } from "vitest";
import { Future } from "../../src/threading/index.ts";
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
