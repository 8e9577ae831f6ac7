// Stores that are larger than one array or one page: nothing reads a whole snapshot or backup, and lists are complete.
// @module-tag slow-platform

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { type KvServerOptions } from "../../../src/extras/kv/index.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { decodeBackup, encodeBackup } from "../../../src/extras/kv/store/image.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { Application } from "../../../src/raft/node/application.ts";
import { configurationOf } from "../../../src/raft/rules/index.ts";
import { crc32c } from "../../../src/raft/storage/checksum.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { ServerCluster } from "./servers.ts";

function storeWith(count: number, bytes: number): KvStore {
  const store = new KvStore({ maxKeptChanges: 1 });
  for (let index = 1; index <= count; index++) {
    const value = new Uint8Array(bytes).fill(index);
    const operation = { kind: "set", key: `${index}`, value, condition: null } as const;
    store.apply(encodeCommand({ kind: "change", session: null, operation }), index);
  }
  return store;
}

async function start(options: Partial<KvServerOptions>): Promise<ServerCluster> {
  const cluster = await ServerCluster.start(newNode, 1, options);
  onTestFinished(() => cluster.stopAll());
  return cluster;
}

it("a node reads its snapshot in pieces, and begins again if a later one replaces it", async () => {
  const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-pieces-"));
  const storage = new DiskStorage(nodeDirectory(folder));
  onTestFinished(() => storage.close().then(() => rm(folder, { recursive: true })));
  await storage.load();
  const save = (index: number) =>
    storage.saveSnapshot(
      { index, term: 1, configuration: configurationOf([1]), configurationIndex: 0 },
      storeWith(index, 400_000).copy().state,
    );
  await save(20);
  const read = storage.readChunk.bind(storage);
  const reads = vi.spyOn(storage, "readChunk").mockImplementation(async (offset, maxBytes) => {
    if (offset > 0) await save(21);
    return read(offset, maxBytes);
  });
  const store = new KvStore();
  await new Application(store, storage, {
    snapshotEveryEntries: 99,
    snapshotEveryBytes: 99,
  }).restore();
  expect([store.version, store.size, store.get("9")?.value.at(-1)]).toEqual([21, 21, 9]);
  expect(Math.max(...reads.mock.calls.map(([, maxBytes]) => maxBytes))).toBeLessThan(5e6);
});

it.each([1, 3, 4, 5, 64, 9_999])(
  "a backup is read, or refused, in pieces of %i bytes",
  async (size) => {
    const whole = await buffer(
      encodeBackup({ nonce: "n", version: 2 }, storeWith(2, 600).copy().state),
    );
    const store = new KvStore();
    const decode = (bytes: Uint8Array) => {
      const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
        bytes.subarray(at * size, (at + 1) * size),
      );
      return decodeBackup(Readable.from(pieces), (state) => store.restoreFrom(state));
    };
    expect(await decode(whole)).toEqual({ nonce: "n", version: 2 });
    expect(store.get("2")?.value).toEqual(new Uint8Array(600).fill(2));
    for (const bytes of [
      whole.subarray(0, -1),
      whole.subarray(0, 300),
      whole.with(500, 7),
      Buffer.concat([whole, whole]),
    ])
      await expect(decode(bytes)).rejects.toThrow("it is damaged or truncated");
  },
);

it("the checksum of many bytes is that of one byte after another", () => {
  const bytes = Uint8Array.from(
    { length: 1_003 },
    (_, at) => Math.imul(at, 0x9e3779b1) >>> 24,
  ).subarray(1);
  expect(crc32c(bytes, 5)).toBe(bytes.reduce((crc, byte) => crc32c(Uint8Array.of(byte), crc), 5));
});

it("a list has every key, or says where it was cut short", async () => {
  const client = (await start({})).client();
  await Promise.all(Array.from({ length: 1_200 }, (_, at) => client.set(`k${1_000 + at}`, "")));
  const [all, some] = [await client.list("k"), await client.list("k", { limit: 1_100 })];
  expect([all.length, all.next, some.length, some.next]).toEqual([1_200, null, 1_100, "k2100"]);
});

it("a low limit on unsaved changes brings snapshots forward, instead of refusing changes for ever", async () => {
  const client = (await start({ limits: { maxUnsavedBytes: 5_000 } })).client({
    timeoutMs: 10_000,
  });
  for (let n = 0; n < 20; n++) await client.set(`${n}`, new Uint8Array(1_000));
  expect(await client.list("")).toHaveLength(20);
});
