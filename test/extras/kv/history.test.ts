// Watches that start in the past or fall behind, compared with a list of all changes; and the work that they cost.

import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Change, type Keys, WatchLaggedError } from "../../../src/extras/kv/index.ts";
import { Changes } from "../../../src/extras/kv/store/changes.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";

function set(store: KvStore, key: string, bytes = 1): void {
  const operation = { kind: "set", key, value: new Uint8Array(bytes), condition: null } as const;
  store.apply(encodeCommand({ kind: "change", session: null, operation }), store.version + 1);
}

const keyOf = (version: number) => (version % 3 === 0 ? "a" : `a/${(version * 7_919) % 1_000}`);

const step = fc.record({
  kind: fc.constantFrom("write", "read", "snapshot"),
  count: fc.constantFrom(1, 300, 1_024, 5_000),
});
const someKeys = fc.constantFrom<Keys>(
  { key: "a" },
  { key: "a/7" },
  { prefix: "a/1" },
  { prefix: "a/77" },
  { prefix: "" },
);

it("a watch returns every kept change once, however its reads fall between writes and snapshots", {
  tags: "slow",
}, async () => {
  const property = fc.property(
    someKeys,
    fc.nat(3_000),
    fc.array(step, { maxLength: 5 }),
    async (keys, after, steps) => {
      const [store, leader] = [new KvStore(), new KvStore()];
      const expected: number[] = [];
      const write = (count: number, stores: readonly KvStore[]) => {
        for (let n = 0; n < count; n++) {
          const key = keyOf(leader.version + 1);
          for (const each of stores) set(each, key);
          const matches = "key" in keys ? key === keys.key : key.startsWith(keys.prefix);
          if (matches && leader.version > after) expected.push(leader.version);
        }
      };
      write(3_000, [leader, store]);
      const feed = store.watch(keys, after);
      const seen: number[] = [];
      const read = async (count: number) => {
        for (let n = 0; n < count && seen.length < expected.length; n++)
          seen.push((await feed.next()).value.version);
      };
      for (const { kind, count } of steps) {
        if (kind === "read") await read(count);
        else write(count, kind === "write" ? [leader, store] : [leader]);
        if (kind === "snapshot") await store.restoreFrom(leader.copy().state);
      }
      await read(expected.length);
      expect(seen.join()).toBe(expected.join());
      const next = feed.next();
      expect(feed.isCaughtUp).toBe(true);
      feed.end();
      await next;
    },
  );
  await fc.assert(property, { numRuns: 25 });
});

it("calls of next that wait get the changes of a snapshot in order", async () => {
  const [store, leader] = [new KvStore(), new KvStore()];
  const feed = store.watch({ prefix: "" });
  const results = Array.from({ length: 3_000 }, () => feed.next());
  for (const _ of results) set(leader, "a");
  await store.restore(await buffer(leader.copy().state));
  const versions = (await Promise.all(results)).map(({ value }) => value.version);
  expect(versions).toEqual(results.map((_, at) => at + 1));
});

it.each([4_000, 6_000])(
  "a watch that is not read fails once it is behind the %i kept changes",
  async (maxKeptChanges) => {
    const store = new KvStore({ maxKeptChanges });
    const feed = store.watch({ key: "a" });
    for (let n = 0; n < 7_000; n++) set(store, "a");
    expect(store.watchers).toBe(0);
    await expect(feed.next()).rejects.toBeInstanceOf(WatchLaggedError);
  },
);

it("a reader that modifies a large value changes nothing in the store", async () => {
  const store = new KvStore();
  set(store, "a", 5_000);
  (await store.watch({ key: "a" }, 0).next()).value.value.fill(1);
  expect(store.get("a")?.value[0]).toBe(0);
});

it.each([100, 5_000])(
  "the store keeps no view of a command or a snapshot with a value of %s bytes",
  async (bytes) => {
    const value = new Uint8Array(bytes).fill(7);
    const operation = { kind: "set", key: "a", value, condition: null } as const;
    const command = encodeCommand({ kind: "change", session: null, operation });
    const [applied, restored] = [new KvStore(), new KvStore()];
    applied.apply(command, 1);
    const image = await buffer(applied.copy().state);
    await restored.restore(image);
    command.fill(0);
    image.fill(0);
    for (const store of [applied, restored]) {
      expect(store.get("a")?.value).toEqual(value);
      expect((await store.watch({ key: "a" }, 0).next()).value.value).toEqual(value);
    }
  },
);

it("the start of a watch, and a change among many watches, look at few keys", {
  tags: "slow",
}, () => {
  const changes = new Changes({ maxKept: 65_536, maxKeptBytes: 1 << 30, maxQueued: 10 });
  let looks = 0;
  const counted = (version: number): Change => ({
    get key() {
      looks++;
      return keyOf(version);
    },
    version,
    value: null,
  });
  const looksOf = (action: () => unknown) => {
    looks = 0;
    action();
    return looks;
  };
  for (let version = 1; version <= 65_536; version++) changes.add(counted(version));
  expect(looksOf(() => changes.follow({ key: "b" }, 65_536))).toBe(0);
  changes.follow({ key: "b" }, 0);
  for (let n = 0; n < 300; n++)
    expect(looksOf(() => changes.follow({ prefix: `b/${n}` }, n))).toBeLessThan(2_500);
  expect(looksOf(() => changes.add(counted(65_537)))).toBeLessThan(10);
});

it.each([
  { limit: "number", count: 4_200, bytes: 1 },
  { limit: "size", count: 34, bytes: 1 << 20 },
])("a watch whose queue exceeds its $limit skips no change", async ({ count, bytes }) => {
  const store = new KvStore({ maxKeptBytes: 1 << 30 });
  const feed = store.watch({ key: "a" });
  // The second time, the feed has caught up before.
  for (const first of [1, count + 1]) {
    for (let n = 0; n < count; n++) set(store, "a", bytes);
    for (let n = 0; n < count; n++) expect((await feed.next()).value.version).toBe(first + n);
  }
});
