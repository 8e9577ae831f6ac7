// Keys and values that the store accepts come back exactly, by every way out. The rest is refused and changes nothing.
// @module-tag slow-platform

import { deepStrictEqual } from "node:assert";
import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, it } from "vitest";
import {
  type Change,
  HistoryGoneError,
  KvInputError,
  type Operation,
} from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { restore } from "../../../src/tools/cli/raft/restore.ts";
import { runCaptured } from "../../run-captured.ts";
import { ServerCluster } from "./servers.ts";

let base = "";
let cluster: ServerCluster;
const on = (folder: string) => ({
  storage: new DiskStorage(nodeDirectory(join(base, folder)), { node: 1 }),
  snapshotEveryEntries: 25,
  electionTimeoutMs: 100,
});
const http = () => `http://127.0.0.1:${cluster.servers.get(1)?.httpAddress?.port}`;

beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), "goroutine-kit-exact-"));
  cluster = await ServerCluster.start(newNode, 1, on("first"));
  await cluster.leader();
});
afterEach(async () => {
  await cluster.stopAll();
  await rm(base, { recursive: true });
});

async function restartOn(folder: string): Promise<void> {
  await cluster.stop(1);
  await cluster.start(1, on(folder));
}

/** Makes the directory "restored" from a backup of this moment. */
async function backUp(): Promise<void> {
  const file = join(base, "backup");
  const from = ["--from", http(), "--output", file];
  expect(await runCaptured((output) => backup(from, output, {}))).toMatchObject({ status: 0 });
  if (process.platform !== "win32") expect((await stat(file)).mode & 0o077).toBe(0);
  const to = ["--backup", file, "--id", "1", "--data", join(base, "restored"), "--peers", "1=:1"];
  expect(await runCaptured((output) => restore(to, output, {}))).toMatchObject({ status: 0 });
}

const unit = fc.oneof(
  fc.constantFrom(
    "\uFEFF",
    "\uFEFF",
    "\uFEFF",
    "\ud800",
    "\udc00",
    "\uFFFD",
    "\0",
    "\r\n",
    " ",
    "%41",
    "+",
    "/",
    "?",
    "é",
  ),
  fc.string({ unit: "binary", minLength: 1, maxLength: 1 }),
);

/** Returns texts that are padded to within one byte of the given sizes. */
function textsAround(...sizes: readonly number[]): fc.Arbitrary<string> {
  return fc
    .tuple(
      fc.string({ unit, maxLength: 3 }),
      fc.constantFrom(...sizes),
      fc.integer({ min: -1, max: 1 }),
    )
    .map(
      ([start, size, more]) =>
        start + "x".repeat(Math.max(0, size + more - Buffer.byteLength(start))),
    );
}

const writes = fc.record({
  key: textsAround(0, 0, 0, 32, 200, 256, 1_024, 1_024, 65_536, 65_538),
  value: fc.oneof(textsAround(0, 0, 200, 256, 32_768, 65_536, 480 << 10), fc.uint8Array()),
  overHttp: fc.boolean(),
});

const isText = (text: string) => Buffer.from(text).toString() === text;

/** Returns the new version, or null if the write is refused. */
async function put(key: string, value: string | Uint8Array): Promise<number | null> {
  const response = await fetch(`${http()}/kv/${encodeURIComponent(key)}`, {
    method: "PUT",
    body: Buffer.from(value),
  });
  const { version = null } = (await response.json()) as { version?: number };
  return version;
}

function fromJson({
  key,
  version,
  value,
  base64,
}: {
  key: string;
  version: number;
  value?: string;
  base64?: string;
}): Change {
  return {
    key,
    version,
    value: new Uint8Array(
      Buffer.from(value ?? base64 ?? "", value === undefined ? "base64" : "utf8"),
    ),
  };
}

async function watchOverHttp(count: number): Promise<Change[]> {
  const { body } = await fetch(`${http()}/watch?after=0`);
  const changes: Change[] = [];
  let rest = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines)
      if (line.startsWith("data: ")) changes.push(fromJson(JSON.parse(line.slice(6))));
    if (changes.length === count) break;
  }
  return changes;
}

async function expectContent(history: readonly Change[]): Promise<void> {
  const entries = [...new Map(history.map((each) => [each.key, each])).values()].sort((a, b) =>
    a.key < b.key ? -1 : 1,
  );
  const client = cluster.client();
  deepStrictEqual(await client.list(""), entries);
  for (const entry of entries) {
    deepStrictEqual(await client.get(entry.key), entry);
    const page = await fetch(`${http()}/kv?limit=1&from=${encodeURIComponent(entry.key)}`);
    deepStrictEqual(JSON.parse(await page.text()).entries.map(fromJson), [entry]);
  }
  const watch = client.watch({ prefix: "" }, 0);
  for (const change of history) deepStrictEqual((await watch.next()).value, change);
  deepStrictEqual(await watchOverHttp(history.length), history);
  client.close();
}

it("arbitrary writes survive the log, snapshots, a restart and a restore, or are refused", async () => {
  const client = cluster.client();
  const history: Change[] = [];
  for (const { key, value, overHttp } of await fc.sample(writes, { numRuns: 150 })) {
    const bytes = new Uint8Array(Buffer.from(value));
    const canBeSent =
      isText(key) && (typeof value !== "string" || isText(value)) && bytes.length <= 480 << 10;
    const version =
      overHttp && canBeSent && key.length < 4_000
        ? await put(key, value)
        : await client.set(key, value).catch((error: unknown) => {
            expect(error).toBeInstanceOf(KvInputError);
            return null;
          });
    const isValid = canBeSent && /^[^\uFEFF]/.test(key) && Buffer.byteLength(key) <= 1_024;
    expect(version !== null, JSON.stringify(key.slice(0, 20))).toBe(isValid);
    if (version === null) continue;
    history.push({ key, value: bytes, version });
    if (typeof value === "string") expect(await client.getText(key)).toBe(value);
  }
  expect(history.length).toBeGreaterThan(50);
  await expectContent(history);
  await backUp();
  for (const folder of ["first", "restored"]) {
    await restartOn(folder);
    await expectContent(history);
  }
});

it("no request changes another key than the one it names, or in another way", async () => {
  const client = cluster.client();
  const { service, store } = await cluster.leader();
  await client.set("a", "1");
  const value = new Uint8Array(1);
  for (const operation of [
    { kind: "delete", key: `a${"x".repeat(65_536)}`, condition: null },
    { kind: "delete", key: `\uFEFF${"x".repeat(65_532)}`, condition: null },
    { kind: "put", key: "a", value, condition: null },
    { kind: "set", key: "a", value, condition: { version: 1 } },
    { kind: "set", key: "a", value },
  ])
    await expect(client.change(operation as Operation)).rejects.toBeInstanceOf(KvInputError);
  expect(await client.delete("\uFEFFa")).toBe(false);
  // As clients of version 0.1 encode a key with a mark, and one whose length has wrapped.
  for (const command of ["\x02\0\0\x04\0\uFEFFa2", `\x02\x01\0\x01\0a${"x".repeat(65_536)}`])
    await expect(service.command(Buffer.from(command))).rejects.toBeInstanceOf(KvInputError);
  store.get("a")?.value.fill(0);
  expect(await client.getText("a")).toBe("1");
});

it("a value within a raised limit is refused if no command can hold it", async () => {
  await cluster.stop(1);
  await cluster.start(1, { limits: { maxValueBytes: 2 << 20 } });
  await expect(cluster.client().set("a", new Uint8Array(1 << 20))).rejects.toBeInstanceOf(
    KvInputError,
  );
});

it("a caller may reuse its buffer at once", async () => {
  const client = cluster.client();
  const buffer = Buffer.alloc(1);
  await Promise.all([1, 2, 3].map((n) => client.set(`${n}`, buffer.fill(n))));
  expect((await client.list("")).map(({ value }) => value[0])).toEqual([1, 2, 3]);
});

it("a watch fails if a restore has undone its version, and continues from that of a list", async () => {
  const client = cluster.client();
  await client.set("mode", "A");
  await backUp();
  const undone = await client.set("mode", "B");
  const watch = client.watch({ key: "mode" }, undone - 1);
  await watch.next();
  await restartOn("restored");
  await expect(watch.next()).rejects.toBeInstanceOf(HistoryGoneError);
  const { version } = await client.list("");
  expect(await (await fetch(`${http()}/kv`)).json()).toMatchObject({ version });
  const later = await cluster.client().set("mode", "C");
  expect((await client.watch({ key: "mode" }, version).next()).value.version).toBe(later);
  for (const after of [undone, later + 100])
    expect((await fetch(`${http()}/watch?after=${after}`)).status).toBe(410);
});

it("a watch fails on another cluster at the same address, even one that has its version", async () => {
  for (const value of "123") await cluster.client().set("mode", value);
  await restartOn("second");
  await cluster.client().set("mode", "A");
  const watch = cluster.client().watch({ key: "mode" }, 0);
  await watch.next();
  await restartOn("first");
  await expect(watch.next()).rejects.toThrow("is not in the history of this cluster");
});
