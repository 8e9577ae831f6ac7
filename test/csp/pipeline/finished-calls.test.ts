// The bookkeeping that lets a context cancel finished calls of `retry` and `map`.

import { addAbortListener } from "node:events";
import { expect, it, vi } from "vitest";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import { background, type Context, WaitGroup, withCancel } from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const CALLS = 1001;

it.each(["retry", "map"])("running calls of %s do not evict a finished call", async (helper) => {
  const [parent, cancel] = withCancel(background());
  let isHeard = false;
  await retry(
    (_, { signal }) => signal.addEventListener("abort", () => (isHeard = true)),
    {},
    parent,
  );
  const running = new WaitGroup();
  running.add(CALLS);
  const call = async (_value: unknown, { signal }: Context) => {
    using _ = addAbortListener(signal, () => {});
    running.done();
    await running.wait();
  };
  if (helper === "map") await map(Array(CALLS), call, { limit: CALLS }, parent);
  else await Promise.all(Array.from({ length: CALLS }, () => retry(call, {}, parent)));
  await collectGarbage();
  cancel();
  expect(isHeard).toBe(true);
});

it("retry searches a large result for streams only once", async () => {
  const [parent, cancel] = withCancel(background());
  using _ = cancel;
  const traps = {
    ownKeys: vi.fn<typeof Reflect.ownKeys>(Reflect.ownKeys),
    getOwnPropertyDescriptor: vi.fn<() => undefined>(),
  };
  const table = new Proxy(Object.fromEntries(Array(100).entries()), traps);
  const load = (_attempt: number, { signal }: Context) => (
    signal.addEventListener("abort", () => {}), table
  );
  for (let n = 0; n < 3; n++) await retry(load, {}, parent);
  expect(traps.ownKeys).toHaveBeenCalledOnce();
  expect(traps.getOwnPropertyDescriptor).toHaveBeenCalledTimes(100);
});
