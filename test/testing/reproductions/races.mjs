// Tests for reported races in npm packages. Each uses only the package and the platform, with random latencies.

import assert from "node:assert/strict";

const wait = (ms, value) => new Promise((resolve) => setTimeout(resolve, ms, value));
const latency = (value) => wait(Math.random() * 50, value);
/** Calls `client` `count` times, each at a random time. */
const clients = (count, client) =>
  Promise.all(Array.from({ length: count }, () => latency().then(client)));

export const races = [
  {
    report: "https://github.com/DirtyHairy/async-mutex/issues/27",
    broken: "async-mutex-0.2.4",
    fixed: "async-mutex-0.2.6",
    symptom: "deadlock",
    async test({ Mutex }) {
      const mutex = new Mutex();
      await clients(3, async () => {
        await mutex.acquire();
        await wait(5);
        mutex.release();
      });
    },
  },
  {
    report: "https://github.com/DirtyHairy/async-mutex/issues/52",
    broken: "async-mutex-0.3.2",
    fixed: "async-mutex-0.4.0",
    symptom: "still locked",
    async test({ Mutex }) {
      const mutex = new Mutex();
      const work = clients(2, () => mutex.runExclusive(() => wait(15)));
      await latency();
      await mutex.waitForUnlock();
      assert(!mutex.isLocked(), "still locked");
      await work;
    },
  },
  {
    report: "https://github.com/sindresorhus/p-map/issues/4",
    broken: "p-map-1.1.0",
    fixed: "p-map-1.1.1",
    symptom: "wrong results",
    async test(pMap) {
      const letters = ["a", "b", "c", "d"];
      assert.deepEqual(await pMap(letters, latency, { concurrency: 2 }), letters, "wrong results");
    },
  },
  {
    report: "https://github.com/sindresorhus/p-map/pull/88",
    broken: "p-map-7.0.4",
    fixed: "p-map-7.0.5",
    symptom: "wrong index",
    async test({ pMapIterable }) {
      const pairs = pMapIterable([0, 1, 2].map(latency), (n, index) => [n, index], {
        concurrency: 3,
      });
      for await (const [n, index] of pairs) assert.equal(index, n, "wrong index");
    },
  },
  {
    report: "https://github.com/sindresorhus/p-memoize/issues/34",
    broken: "p-memoize-6.0.1",
    fixed: "p-memoize-7.0.0",
    symptom: "computed twice",
    async test({ default: pMemoize }) {
      const stored = new Map();
      const cache = {
        has: (key) => latency().then(() => stored.has(key)),
        get: (key) => latency().then(() => stored.get(key)),
        set: (key, value) => latency().then(() => stored.set(key, value)),
      };
      let calls = 0;
      const load = pMemoize(async () => ++calls, { cache });
      await load("key");
      await load("key");
      assert.equal(calls, 1, "computed twice");
    },
  },
  {
    report: "https://github.com/sindresorhus/p-queue/issues/251",
    broken: "p-queue-9.3.2",
    fixed: "p-queue-9.3.3",
    symptom: "held back",
    async test({ default: PQueue }) {
      const queue = new PQueue({ intervalCap: 2, interval: 60 });
      const windowEnd = wait(61);
      await queue.add(() => {});
      await latency();
      await queue.add(() => {});
      await windowEnd;
      await latency();
      const addedAt = Date.now();
      assert.equal(await queue.add(() => Date.now()), addedAt, "held back");
    },
  },
];
