// Data directories and frames of older versions, which used msgpackr instead of @msgpack/msgpack.

import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";
import { FrameReader } from "../../../src/raft/transport/frames.ts";
import { ServerCluster } from "./servers.ts";

it("a server opens the snapshot and log of an older version", async () => {
  const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-older-"));
  // 45 times `set("key <i % 30>", "value <i> é")`, then `delete("key 3")`, with snapshots between.
  await cp(new URL("fixtures/written-with-msgpackr", import.meta.url), folder, { recursive: true });
  const storage = new DiskStorage(nodeDirectory(folder));
  const cluster = await ServerCluster.start(newNode, 1, { storage });
  try {
    const found = new Map<string, string>();
    for (const { key, value } of await cluster.client().list("key ")) {
      found.set(key, new TextDecoder().decode(value));
    }
    const expected = new Map<string, string>();
    for (let i = 0; i < 45; i++) expected.set(`key ${i % 30}`, `value ${i} é`);
    expected.delete("key 3");
    expect(found).toEqual(expected);
  } finally {
    await cluster.stopAll();
    await rm(folder, { recursive: true });
  }
});

it("a FrameReader reads the frames of an older version", () => {
  const value = [4, 2 ** 40, -3, [2 ** 53 - 1, new Uint8Array([1, 2])], 1.5, true, null, "é"];
  const hex = "9804cb4270000000000000fd92cb433fffffffffffffc4020102cb3ff8000000000000c3c0a2c3a9";
  const sent = Buffer.from(hex, "hex");
  const frame = new Uint8Array([0, 0, 0, sent.length, ...sent]);
  expect([...new FrameReader(100).read(frame)]).toEqual([value]);
});
