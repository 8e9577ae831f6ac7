// KeyedSemaphore: each key is a semaphore of its own, which exists only while it is in use.

import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Context,
  errgroup,
  go,
  KeyedSemaphore,
  now,
  ReleasedMoreThanHeldError,
  Semaphore,
  sleep,
  withLock,
  withTimeout,
} from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";

const keysIn = (keyed: object) => Number(/keys: (\d+)/.exec(inspect(keyed))?.[1]);

const requests = fc.array(
  fc.record({
    key: fc.constantFrom("a", "b", "c"),
    way: fc.constantFrom("acquire", "try", "withLock", "generator"),
    weight: fc.integer({ min: 1, max: 2 }),
    priority: fc.integer({ min: 0, max: 1 }),
    holdMs: fc.nat(3),
    patienceMs: fc.constantFrom(0, 1, 3, Infinity),
  }),
  { maxLength: 12 },
);
type Request = (typeof requests extends fc.Arbitrary<infer All> ? All : never)[number];

/** The same calls on a KeyedSemaphore, or on plain Semaphores that are never dropped. */
function subject(kind: "keyed" | "plain") {
  const keyed = new KeyedSemaphore<string>(2);
  const plain = new Map<string, Semaphore>();
  const of = (key: string) => plain.getOrInsert(key, new Semaphore(2));
  const model = {
    acquire: (key: string, ctx: Context) => of(key).acquire(1, ctx),
    tryAcquire: (key: string) => of(key).tryAcquire(),
    release: (key: string) => of(key).release(),
    held: (key: string) => of(key).held,
    waiting: (key: string) => of(key).waiting,
    forKey: of,
  };
  return { keyed, slots: kind === "keyed" ? keyed : model };
}

function historyOf(kind: "keyed" | "plain", all: Request[]) {
  return simulate(1, async () => {
    const [{ keyed, slots }, began, history] = [subject(kind), now(), [] as string[]];
    async function serve({ key, way, weight, priority, holdMs, patienceMs }: Request, n: number) {
      await sleep(n + 1);
      // No two events coincide, so that both subjects have one history.
      const [ctx] = withTimeout(background(), patienceMs && patienceMs + 1 / 3 + n / 1000);
      const hold = () => {
        history.push(
          `${n} at ${(now() - began).toFixed(3)}: ${slots.held(key)}, ${slots.waiting(key)}`,
        );
        return sleep(holdMs + 1 / 7 + n / 997);
      };
      if (way === "withLock")
        return withLock(slots.forKey(key), hold, { ...ctx, weight, priority });
      if (way === "generator") {
        const group = new errgroup.Group();
        await group.go(function* () {
          using _ = yield* gen.acquire(slots.forKey(key), weight, ctx);
          yield* gen.awaiting(hold());
        });
        return group.wait();
      }
      if (way === "try") return slots.tryAcquire(key) && hold().then(() => slots.release(key));
      using _ = await slots.acquire(key, ctx);
      await hold();
    }
    const outcomes = await Promise.allSettled(all.map(serve));
    expect(keysIn(keyed)).toBe(0);
    return { history, outcomes: outcomes.map(({ status }) => status) };
  });
}

it("acts like a Semaphore for each key, and keeps no idle key", () =>
  fc.assert(
    fc.asyncProperty(requests, async (all) => {
      expect(await historyOf("keyed", all)).toEqual(await historyOf("plain", all));
    }),
  ));

it("keeps nothing for a key that was only asked about, or refused", async () => {
  const keyed = new KeyedSemaphore<number>(2);
  const never = gen.withLock(keyed.forKey(1), () => {}, { priority: 1 });
  expect([never, keyed.held(2), keyed.waiting(3)]).toEqual([expect.anything(), 0, 0]);
  await expect(keyed.acquire(4, AbortSignal.abort("no"))).rejects.toBe("no");
  await expect(keyed.acquire(5, 7 as never)).rejects.toThrow(TypeError);
  for (const weight of [0, 3])
    await expect(withLock(keyed.forKey(6), () => {}, { weight })).rejects.toThrow(
      `KeyedSemaphore: weight must be an integer from 1 to 2, but got ${weight}`,
    );
  expect(() => keyed.release(7)).toThrow(ReleasedMoreThanHeldError);
  expect(keysIn(keyed)).toBe(0);
});

it.each(["acquire", "tryAcquire", "release", "held", "waiting", "forKey"] as const)(
  "%s refuses an array as a key",
  async (method) => {
    const keyed = new KeyedSemaphore<string[]>(1);
    const call = () => keyed[method](["ann", "bo"]);
    const error = new TypeError(
      `KeyedSemaphore.${method}: key must be a single key, but got an array; acquire each key in sorted order, or join the parts of one key into a string`,
    );
    if (method === "acquire") await expect(call()).rejects.toThrow(error);
    else expect(call).toThrow(error);
    expect(keysIn(keyed)).toBe(0);
  },
);

it.each(["acquire", "tryAcquire", "release", "forKey"] as const)(
  "%s refuses a weight that it would ignore, and changes nothing",
  async (method) => {
    const keyed = new KeyedSemaphore<string>(4);
    await keyed.acquire("a");
    const ctx = background();
    const likeIndexes = method === "forKey" ? [] : [[3], [0], [3, ctx]];
    for (const rest of [...likeIndexes, [ctx, 3], [undefined, 3], [{ ...ctx, weight: 3 }]])
      await expect(async () => Reflect.apply(keyed[method], keyed, ["a", ...rest])).rejects.toThrow(
        new RegExp(`^KeyedSemaphore.${method} takes no weight, but got [03]; .*forKey`),
      );
    expect(keyed.held("a")).toBe(1);
  },
);

it("forKey serves as the callback of Array.from and of an iterator's map", async () => {
  const [keyed, keys] = [new KeyedSemaphore<string>(1), new Set(["a", "b", "c"])];
  const forKey = keyed.forKey.bind(keyed);
  for (const slots of [Array.from(keys, forKey), keys.values().map(forKey)])
    for (const slot of slots) expect(await withLock(slot, () => keysIn(keyed))).toBe(1);
  expect(() => Array.from([["a"]] as never[], forKey)).toThrow("a single key");
});

it("takes neither an index nor a weight of 1 for a mistake", () => {
  const keyed = new KeyedSemaphore<number>(2);
  expect([5, 6, 7].map(keyed.tryAcquire, keyed)).toEqual([true, true, true]);
  new Set([5, 6]).forEach(keyed.release, keyed);
  Reflect.apply(keyed.release, keyed, [7, 1]);
  expect(keysIn(keyed)).toBe(0);
});

it.each<[string, (keyed: never) => unknown]>([
  ["withLock", (keyed) => withLock(keyed, () => {})],
  ["gen.withLock", (keyed) => gen.withLock(keyed, () => {})],
  ["gen.acquire", (keyed) => gen.acquire(keyed, "a" as never)],
  ["gen.lock", (keyed) => gen.lock(keyed)],
])("%s of the whole KeyedSemaphore names forKey", async (_name, use) => {
  await expect(async () => use(new KeyedSemaphore(1) as never)).rejects.toThrow(
    "pass its forKey(key) to withLock or acquire",
  );
});

it.each([0, 1.5, Infinity, undefined])("refuses the size %s", (size) => {
  expect(() => new KeyedSemaphore(size as number)).toThrow(
    `KeyedSemaphore: size must be a positive integer, but got ${size}`,
  );
});

it.each([
  ["acme", '"acme"'],
  [7, "7"],
])("reports of deadlocks and leaks name the key %s", async (key, text) => {
  const expected = `(1 of 1 held) for the key ${text}`;
  const twice = async (keyed = new KeyedSemaphore(1)) => {
    await keyed.acquire(key);
    await keyed.acquire(key);
  };
  await expect(simulate(1, () => twice())).rejects.toThrow(expected);
  await expect(simulate(1, async () => go(() => twice()))).rejects.toThrow(expected);
});
