// The state machine of the key-value store, compared with a Map under random commands; its snapshots, sessions and
// watches.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  HistoryGoneError,
  SnapshotFormatError,
  WatchLaggedError,
} from "../../../src/extras/kv/errors.ts";
import type { Change } from "../../../src/extras/kv/store/change-feed.ts";
import {
  type Condition,
  encodeCommand,
  entryBytes,
  type KvAnswer,
  type Operation,
} from "../../../src/extras/kv/store/commands.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { commands, keys, operations } from "./random-commands.ts";

interface Held {
  readonly value: Uint8Array;
  readonly version: number;
}

/** Applies the operation to the map and returns the expected answer. */
function applyToMap(map: Map<string, Held>, operation: Operation, index: number): KvAnswer {
  const held = map.get(operation.key);
  const former = held?.version ?? 0;
  if (!isMet(operation.condition, held)) return { kind: "unmet", version: former };
  if (operation.kind === "set") map.set(operation.key, { value: operation.value, version: index });
  else map.delete(operation.key);
  return { kind: "done", version: index, former };
}

function isMet(condition: Condition | null, held: Held | undefined): boolean {
  if (condition === null) return true;
  if (condition.kind === "absent") return held === undefined;
  if (condition.kind === "version") return condition.version === (held?.version ?? 0);
  return held !== undefined && Buffer.from(held.value).equals(condition.value);
}

const change = (operation: Operation) =>
  encodeCommand({ kind: "change", session: null, operation });

const set = (key: string, text: string): Operation => ({
  kind: "set",
  key,
  value: new TextEncoder().encode(text),
  condition: null,
});

function contents(store: KvStore): unknown {
  return store.list("", 1_000).entries.map(({ key, value, version }) => [key, [...value], version]);
}

async function joined(pieces: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const all: Uint8Array[] = [];
  for await (const piece of pieces) all.push(piece);
  return new Uint8Array(Buffer.concat(all));
}

async function copyOf(store: KvStore): Promise<KvStore> {
  const copy = new KvStore();
  await copy.restore(await joined(store.capture()()));
  return copy;
}

/** Returns the next `count` changes of a feed. */
async function take(feed: AsyncIterator<Change>, count: number): Promise<readonly Change[]> {
  const changes: Change[] = [];
  while (changes.length < count) changes.push((await feed.next()).value as Change);
  return changes;
}

describe("a key-value store", () => {
  it("has the same contents and answers as a map", async () => {
    await fc.assert(
      fc.property(fc.array(operations, { maxLength: 40 }), (sequence) => {
        const store = new KvStore();
        const map = new Map<string, Held>();
        sequence.forEach((operation, at) => {
          const answer = store.apply(change(operation), at + 1);
          expect(answer).toEqual(applyToMap(map, operation, at + 1));
          expect(store.size).toBe(map.size);
        });
        for (const [key, held] of map) expect(store.get(key)).toEqual({ key, ...held });
        expect(store.list("", 1_000).entries.map(({ key }) => key)).toEqual([...map.keys()].sort());
      }),
    );
  });

  it("never throws, and is deterministic for any sequence of commands", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.oneof(commands.map(encodeCommand), fc.uint8Array({ maxLength: 40, max: 4 }))),
        (log) => {
          const [one, other] = [new KvStore(), new KvStore()];
          log.forEach((bytes, at) => {
            expect(other.apply(bytes, at + 1)).toEqual(one.apply(bytes, at + 1));
          });
          expect(contents(other)).toEqual(contents(one));
        },
      ),
    );
  });

  it("behaves the same after it was restored from a snapshot", async () => {
    await fc.assert(
      fc.property(
        fc.array(commands, { maxLength: 30 }),
        fc.array(commands, { maxLength: 30 }),
        async (before, after) => {
          const store = new KvStore();
          before.forEach((command, at) => {
            store.apply(encodeCommand(command), at + 1);
          });
          const copy = await copyOf(store);
          expect(contents(copy)).toEqual(contents(store));
          expect([...copy.members]).toEqual([...store.members]);
          expect(copy.clusterId).toBe(store.clusterId);
          expect(copy.bytes).toBe(store.bytes);
          after.forEach((command, at) => {
            const index = before.length + at + 1;
            const bytes = encodeCommand(command);
            expect(copy.apply(bytes, index)).toEqual(store.apply(bytes, index));
          });
          expect(contents(copy)).toEqual(contents(store));
        },
      ),
    );
  });

  it("does not change a captured snapshot when it changes", async () => {
    const store = new KvStore();
    store.apply(change(set("a", "1")), 1);
    const encode = store.capture();
    store.apply(change(set("a", "2")), 2);
    store.apply(change(set("b", "3")), 3);
    const copy = new KvStore();
    await copy.restore(await joined(encode()));
    expect(contents(copy)).toEqual([["a", [49], 1]]);
    expect(copy.version).toBe(1);
  });

  it("takes snapshots of thousands of keys and sessions", { tags: "slow" }, async () => {
    const store = new KvStore();
    for (let index = 1; index <= 3_000; index++) {
      store.apply(change(set(`key-${index}`, "v")), 2 * index);
      store.apply(encodeCommand({ kind: "open" }), 2 * index + 1);
    }
    const copy = await copyOf(store);
    expect([copy.size, copy.sessions]).toEqual([3_000, 3_000]);
    expect(contents(copy)).toEqual(contents(store));
  });

  it("answers from its previous state while it restores a large snapshot", {
    tags: "slow",
  }, async () => {
    const large = new KvStore();
    for (let index = 1; index <= 50_000; index++) large.apply(change(set(`${index}`, "v")), index);
    const image = await joined(large.capture()());
    const store = new KvStore();
    store.apply(change(set("a", "1")), 1);
    const sizes: number[] = [];
    const asking = setInterval(() => sizes.push(store.size), 0);
    await store.restore(image);
    clearInterval(asking);
    expect(new Set(sizes)).toEqual(new Set([1]));
    expect(store.size).toBe(50_000);
  });

  it("rejects a truncated snapshot", async () => {
    const store = new KvStore();
    for (let index = 1; index <= 10; index++) store.apply(change(set(`k${index}`, "v")), index);
    const whole = await joined(store.capture()());
    for (let length = 0; length < whole.length; length++)
      await expect(new KvStore().restore(whole.slice(0, length))).rejects.toBeInstanceOf(
        SnapshotFormatError,
      );
  });

  it("lists the keys with a prefix in order, in pages", () => {
    const store = new KvStore();
    ["b", "a/2", "a/10", "a/1", "ab"].forEach((key, at) => {
      store.apply(change(set(key, "v")), at + 1);
    });
    const names = (...args: Parameters<KvStore["list"]>) =>
      store.list(...args).entries.map(({ key }) => key);
    expect(names("a/", 10)).toEqual(["a/1", "a/10", "a/2"]);
    expect(names("a/", 2)).toEqual(["a/1", "a/10"]);
    expect(names("a/", 2, "a/10\0")).toEqual(["a/2"]);
    expect(names("c", 10)).toEqual([]);
  });

  it("limits a page by size, but to at least one entry, and returns the start of the next one", () => {
    const store = new KvStore();
    for (const [at, key] of ["a", "b", "c", "d"].entries())
      store.apply(change(set(key, "v".repeat(1_000))), at + 1);
    const pageOf = (maxBytes: number, from?: string) => {
      const { entries, next } = store.list("", 10, from, maxBytes);
      return [entries.map(({ key }) => key).join(""), next];
    };
    expect(pageOf(3_000)).toEqual(["ab", "c"]);
    expect(pageOf(3_000, "c")).toEqual(["cd", null]);
    expect(pageOf(1)).toEqual(["a", "b"]);
  });

  it("counts the bytes of its entries", async () => {
    await fc.assert(
      fc.property(fc.array(operations, { maxLength: 40 }), (sequence) => {
        const store = new KvStore();
        sequence.forEach((operation, at) => {
          store.apply(change(operation), at + 1);
        });
        const { entries } = store.list("", 1_000);
        const bytes = entries.reduce((sum, each) => sum + entryBytes(each), 0);
        expect(store.bytes).toBe(bytes);
      }),
    );
  });

  it("adopts the first cluster id, and reports it once", async () => {
    const reported: string[] = [];
    const store = new KvStore({ onClusterId: (id) => reported.push(id) });
    store.apply(encodeCommand({ kind: "cluster", id: "aa" }), 1);
    store.apply(encodeCommand({ kind: "cluster", id: "bb" }), 2);
    expect([store.clusterId, reported]).toEqual(["aa", ["aa"]]);
    expect((await copyOf(store)).clusterId).toBe("aa");
  });

  it("reports the addresses of members, including those from a snapshot", async () => {
    const reported: unknown[] = [];
    const store = new KvStore({ onMember: (node, address) => reported.push([node, address]) });
    store.apply(encodeCommand({ kind: "member", node: 4, address: "four:1" }), 1);
    store.apply(encodeCommand({ kind: "member", node: 5, address: "five:1" }), 2);
    store.apply(encodeCommand({ kind: "member", node: 4, address: null }), 3);
    const image = await joined(store.capture()());
    expect(reported.splice(0)).toEqual([
      [4, "four:1"],
      [5, "five:1"],
      [4, null],
    ]);
    store.apply(encodeCommand({ kind: "member", node: 6, address: "six:1" }), 4);
    await store.restore(image);
    expect(reported.slice(1)).toEqual([
      [6, null],
      [5, "five:1"],
    ]);
  });
});

describe("sessions", () => {
  const inSession = (serial: number, firstUnacknowledged: number, operation: Operation) =>
    encodeCommand({
      kind: "change",
      session: { session: 1, serial, firstUnacknowledged },
      operation,
    });

  it("make each change once, in any order and with any number of repetitions", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.integer({ min: 1, max: 6 }), keys), { maxLength: 40 }),
        (sequence) => {
          const store = new KvStore();
          store.apply(encodeCommand({ kind: "open" }), 1);
          const first = new Map<number, unknown>();
          sequence.forEach(([serial, key], at) => {
            const answer = store.apply(inSession(serial, 1, set(key, "v")), at + 2);
            if (!first.has(serial)) first.set(serial, { answer, version: at + 2 });
            expect(answer).toEqual((first.get(serial) as { answer: unknown }).answer);
          });
          const made = new Set(
            [...first.values()].map((each) => (each as { version: number }).version),
          );
          for (const { version } of store.list("", 100).entries) expect(made).toContain(version);
        },
      ),
    );
  });

  it("change nothing if they are unknown", () => {
    const store = new KvStore();
    expect(store.apply(inSession(1, 1, set("a", "1")), 1)).toEqual({ kind: "expired" });
    expect(store.size).toBe(0);
  });
});

describe("a watch", () => {
  it("gets each change of its keys once and in order, after any version", async () => {
    await fc.assert(
      fc.property(
        fc.array(operations, { minLength: 1, maxLength: 30 }),
        fc.nat(30),
        fc.constantFrom("", "a", "ab"),
        async (sequence, late, prefix) => {
          const store = new KvStore();
          const all: Change[] = [];
          const feeds = [store.watch({ prefix }, 0)];
          sequence.forEach((operation, at) => {
            const held = store.get(operation.key) !== null;
            const answer = store.apply(change(operation), at + 1);
            const changes = answer.kind === "done" && (operation.kind === "set" || held);
            if (changes && operation.key.startsWith(prefix)) {
              const value = operation.kind === "set" ? operation.value : null;
              all.push({ key: operation.key, version: at + 1, value });
            }
            if (at === late) feeds.push(store.watch({ prefix }, 0));
          });
          for (const feed of feeds) expect(await take(feed, all.length)).toEqual(all);
          const after = Math.min(late, sequence.length);
          const rest = all.filter(({ version }) => version > after);
          expect(await take(store.watch({ prefix }, after), rest.length)).toEqual(rest);
        },
      ),
    );
  });

  it("gets only the changes of its key, and ends when the loop ends", async () => {
    const store = new KvStore();
    const seen: number[] = [];
    const feed = store.watch({ key: "a" });
    store.apply(change(set("ab", "1")), 1);
    store.apply(change(set("a", "2")), 2);
    store.apply(change({ kind: "delete", key: "a", condition: null }), 3);
    for await (const { version } of feed) {
      seen.push(version);
      if (version === 3) break;
    }
    expect(seen).toEqual([2, 3]);
    expect(store.watchers).toBe(0);
  });

  it("waits for the next change", async () => {
    const store = new KvStore();
    const next = store.watch({ prefix: "" }).next();
    store.apply(change(set("a", "1")), 1);
    expect((await next).value).toMatchObject({ key: "a", version: 1 });
  });

  it("answers several calls of next in order, also when it ends", async () => {
    const store = new KvStore();
    const feed = store.watch({ key: "a" });
    const results = Promise.all([feed.next(), feed.next(), feed.next(), feed.next()]);
    for (const version of [1, 2]) store.apply(change(set("a", "v")), version);
    feed.end();
    expect((await results).map(({ value }) => value?.version)).toEqual([
      1,
      2,
      undefined,
      undefined,
    ]);
  });

  it("is rejected if its version is too old", () => {
    const store = new KvStore({ maxKeptChanges: 3 });
    for (let index = 1; index <= 10; index++) store.apply(change(set("a", "v")), index);
    expect(() => store.watch({ key: "a" }, 6)).toThrow(HistoryGoneError);
    expect(() => store.watch({ key: "a" }, 7)).not.toThrow();
  });

  it("ends with an error if its reader is too slow", async () => {
    const store = new KvStore({ maxQueuedChanges: 3 });
    const feed = store.watch({ key: "a" });
    for (let index = 1; index <= 4; index++) store.apply(change(set("a", "v")), index);
    await expect(feed.next()).rejects.toBeInstanceOf(WatchLaggedError);
    expect(await feed.next()).toEqual({ done: true, value: undefined });
    expect(store.watchers).toBe(0);
  });

  it("gets all kept changes, even more than maxQueuedChanges", async () => {
    const store = new KvStore({ maxQueuedChanges: 3 });
    for (let index = 1; index <= 10; index++) store.apply(change(set("a", "v")), index);
    const feed = store.watch({ key: "a" }, 0);
    store.apply(change(set("a", "v")), 11);
    expect((await take(feed, 11)).map(({ version }) => version)).toEqual(
      Array.from({ length: 11 }, (_, at) => at + 1),
    );
  });

  it("gets the changes in between when the store restores a later snapshot", async () => {
    const [ahead, behind] = [new KvStore(), new KvStore()];
    const feed = behind.watch({ prefix: "" });
    for (let index = 1; index <= 5; index++) {
      ahead.apply(change(set("a", "v")), index);
      if (index <= 2) behind.apply(change(set("a", "v")), index);
    }
    await behind.restore(await joined(ahead.capture()()));
    behind.apply(change(set("a", "v")), 6);
    const versions = (await take(feed, 6)).map(({ version }) => version);
    expect(versions).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it("goes on after a restored snapshot that lacks only changes from before the store's own version", async () => {
    const ahead = new KvStore({ maxKeptChanges: 4 });
    const store = new KvStore();
    const feed = store.watch({ key: "quiet" });
    for (let version = 1; version <= 9; version++) {
      const command = change(set(version === 1 || version === 9 ? "quiet" : "loud", "v"));
      ahead.apply(command, version);
      if (version <= 6) store.apply(command, version);
    }
    await store.restore(await joined(ahead.capture()()));
    expect((await take(feed, 2)).map(({ version }) => version)).toEqual([1, 9]);
  });

  it("is never behind the store's version while a snapshot is restored", {
    tags: "slow",
  }, async () => {
    const ahead = new KvStore();
    const last = 30_000;
    for (let version = 1; version < last; version++) ahead.apply(change(set("loud", "v")), version);
    ahead.apply(change(set("quiet", "v")), last);
    const store = new KvStore();
    const feeds = Array.from({ length: 300 }, () => store.watch({ prefix: "quiet" }));
    const missing: number[] = [];
    const asking = setInterval(() => {
      if (feeds[0]?.version !== last) missing.push(store.version);
    }, 0);
    await store.restore(await joined(ahead.capture()()));
    clearInterval(asking);
    expect(new Set(missing)).toEqual(new Set([0]));
    expect(store.version).toBe(last);
  });

  it("ends with an error if the restored snapshot lacks some of the changes", async () => {
    const [ahead, behind] = [new KvStore({ maxKeptChanges: 3 }), new KvStore()];
    const feed = behind.watch({ key: "a" });
    const ended = feed.next().catch((error: unknown) => error);
    for (let index = 1; index <= 5; index++) ahead.apply(change(set("a", "v")), index);
    await behind.restore(await joined(ahead.capture()()));
    expect(await ended).toBeInstanceOf(HistoryGoneError);
  });

  it("gets no change again when the log is replayed after a restart", async () => {
    const before = new KvStore();
    for (let index = 1; index <= 3; index++) before.apply(change(set("a", "v")), index);
    const restarted = await copyOf(before);
    const feed = restarted.watch({ key: "a" }, 5);
    for (let index = 4; index <= 7; index++) restarted.apply(change(set("a", "v")), index);
    expect((await take(feed, 2)).map(({ version }) => version)).toEqual([6, 7]);
  });

  it("is rejected if its changes were discarded because of maxKeptBytes", () => {
    const store = new KvStore({ maxKeptBytes: 5_000 });
    for (let index = 1; index <= 10; index++)
      store.apply(change(set("a", "v".repeat(1_000))), index);
    expect(() => store.watch({ key: "a" }, 5)).toThrow(HistoryGoneError);
    expect(() => store.watch({ key: "a" }, 6)).not.toThrow();
  });
});
