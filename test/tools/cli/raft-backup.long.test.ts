// `raft backup` and `raft restore`: a backup of a running cluster, or of one node's directory, becomes a new cluster.

import { once } from "node:events";
import {
  type FileHandle,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  rm,
  writeFile,
} from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { KvClient } from "../../../src/extras/kv/client/client.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { restore } from "../../../src/tools/cli/raft/restore.ts";
import { serve } from "../../../src/tools/cli/raft/serve.ts";
import { freePorts } from "../../free-ports.ts";
import { runCaptured } from "../../run-captured.ts";

let base = "";
beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), "goroutine-kit-backup-"));
});

type Command = (
  args: readonly string[],
  output: { out: (text: string) => void; err: (text: string) => void },
  environment: Record<string, string>,
) => Promise<number>;

function run(command: Command, args: readonly string[], environment = {}) {
  return runCaptured((output) => command(args, output, environment));
}

const running: { readonly stop: AbortController; readonly ended: Promise<number> }[] = [];
async function stopAll(): Promise<void> {
  for (const { stop } of running) stop.abort();
  for (const { ended } of running.splice(0)) expect(await ended).toBe(0);
}
afterEach(async () => {
  await stopAll();
  await rm(base, { recursive: true });
});

interface Cluster {
  readonly peers: string;
  readonly addresses: readonly string[];
  readonly http: string;
}

/** Starts nodes 1 to `count`, each with its own directory in `folder`. */
async function start(folder: string, count: number, token = ""): Promise<Cluster> {
  const [web, ...ports] = await freePorts(count + 1);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const peers = addresses.map((address, at) => `${at + 1}=${address}`).join(",");
  const http = `127.0.0.1:${web}`;
  const ready = addresses.map(
    (_, at) =>
      new Promise<void>((resolve, reject) => {
        const stop = new AbortController();
        const args = [
          "--id",
          `${at + 1}`,
          "--data",
          join(base, folder, `${at + 1}`),
          "--peers",
          peers,
        ];
        const output = {
          out: (text: string) => text.includes(": ready") && resolve(),
          err: (text: string) => reject(new Error(text)),
        };
        const more = at === 0 ? ["--http", http] : [];
        const ended = serve([...args, ...more], output, stop.signal, { RAFT_TOKEN: token });
        running.push({ stop, ended });
      }),
  );
  await Promise.all(ready);
  return { peers, addresses, http: `http://${http}` };
}

async function restoreAll(file: string, folder: string, count: number): Promise<void> {
  const peers = Array.from({ length: count }, (_, at) => `${at + 1}=127.0.0.1:1`).join(",");
  const ids = new Set<string>();
  for (let id = 1; id <= count; id++) {
    const data = join(base, folder, String(id));
    const args = ["--backup", file, "--id", String(id), "--data", data, "--peers", peers];
    const { status, out, err } = await run(restore, args);
    expect([status, err]).toEqual([0, ""]);
    ids.add(/cluster id (\w+)/.exec(out)?.[1] ?? "");
  }
  expect(ids.size).toBe(1);
}

/** Runs a cluster that sets "a" to "19", and returns the directory of its last node. */
async function stoppedNode(folder: string, count = 1): Promise<string> {
  const { addresses } = await start(folder, count);
  const client = new KvClient({ nodes: addresses });
  for (let n = 0; n < 20; n++) await client.set("a", String(n));
  client.close();
  // A follower on a busy machine may not have the last write yet.
  for (const address of addresses) {
    const reader = new KvClient({ nodes: [address] });
    await expect.poll(() => reader.getText("a", "local")).toBe("19");
    reader.close();
  }
  await stopAll();
  return join(base, folder, String(count));
}

/** Backs up a node's directory, and returns the file. */
async function backupOf(data: string): Promise<string> {
  const file = join(base, "node.backup");
  expect(await run(backup, ["--data", data, "--output", file])).toMatchObject({
    status: 0,
    err: "",
  });
  return file;
}

/** Starts a node and stops it immediately. */
const startAndStop: Command = (args, output) => serve(args, output, AbortSignal.abort(), {});

describe("raft backup and restore", () => {
  it("copy a running cluster to a new one, which continues with higher versions", async () => {
    const token = "secret";
    const { addresses, http } = await start("first", 1, token);
    const client = new KvClient({ nodes: addresses, token });
    for (let n = 0; n < 50; n++) await client.set(`key-${n}`, String(n));
    await client.delete("key-7");
    const before = (await client.get("key-49"))?.version ?? 0;
    client.close();
    const file = join(base, "one.backup");
    const refused = await run(backup, ["--from", http, "--output", file]);
    expect(refused).toMatchObject({ status: 1 });
    expect(refused.err).toContain("responded with status 401");
    const done = await run(backup, ["--from", http, "--output", file], { RAFT_TOKEN: token });
    expect(done.err).toBe("");
    expect(done.out).toContain(`${file}: `);
    await stopAll();

    await restoreAll(file, "second", 3);
    const again = await start("second", 3);
    const other = new KvClient({ nodes: again.addresses });
    const listed = await other.list("");
    expect(listed.length).toBe(49);
    expect(await other.getText("key-49")).toBe("49");
    expect(await other.set("key-49", "new")).toBeGreaterThan(before + 1_000_000);
    other.close();
  });

  it("rebuild a cluster that has lost its majority from the directory of one node", async () => {
    const file = await backupOf(await stoppedNode("lost", 3));
    await restoreAll(file, "rescued", 1);
    const rescued = await start("rescued", 1);
    const other = new KvClient({ nodes: rescued.addresses });
    expect(await other.getText("a")).toBe("19");
    other.close();
  });

  it("require an interrupted restore to be repeated before a node can start", async () => {
    const file = await backupOf(await stoppedNode("lost"));
    const data = join(base, "interrupted", "1");
    const args = ["--id", "1", "--data", data, "--peers", "1=127.0.0.1:1"];
    vi.spyOn(DiskStorage.prototype, "saveSnapshot").mockRejectedValueOnce(new Error("interrupted"));
    const failed = await run(restore, [...args, "--backup", file]);
    expect(failed).toMatchObject({ status: 1, err: "raft restore: interrupted\n" });
    for (const style of ["csp", "threads"]) {
      const refused = await run(startAndStop, [...args, "--style", style]);
      expect(refused).toMatchObject({ status: 1 });
      expect(refused.err).toContain("was interrupted; run it again");
    }
    await restoreAll(file, "interrupted", 1);
    const restored = await start("interrupted", 1);
    const client = new KvClient({ nodes: restored.addresses });
    expect(await client.getText("a")).toBe("19");
    client.close();
  });

  it.skipIf(process.platform === "win32")(
    "sync the file before it is renamed, and its folder afterwards",
    async () => {
      const data = await stoppedNode("lost");
      const folder = await mkdtemp(join(base, "synced-"));
      await using handle = await open(folder);
      const { ino } = await handle.stat();
      const synced: string[] = [];
      const prototype = Object.getPrototypeOf(handle) as FileHandle;
      using _ = vi.spyOn(prototype, "sync").mockImplementation(async function (this: FileHandle) {
        const stats = await this.stat();
        if (stats.isFile() || stats.ino === ino)
          synced.push(`${stats.isFile() ? "file" : "folder"}: ${(await readdir(folder)).join()}`);
      });
      await run(backup, ["--data", data, "--output", join(folder, "backup")]);
      expect(synced).toEqual([
        expect.stringMatching(/^file: backup\.[\w-]+\.tmp$/),
        "folder: backup",
      ]);
    },
  );

  it("leave no file if the node ends the connection", async () => {
    const node = createServer((_, response) => {
      response.write("a part", () => response.destroy());
    });
    await once(node.listen(0, "127.0.0.1"), "listening");
    const { port } = node.address() as { port: number };
    const folder = await mkdtemp(join(base, "cut-"));
    const from = `http://127.0.0.1:${port}`;
    const failed = await run(backup, ["--from", from, "--output", join(folder, "backup")]);
    const reason = `${from}/backup ended the connection before the backup was complete`;
    expect(failed).toMatchObject({ status: 1, err: `raft backup: ${reason}\n` });
    expect(await readdir(folder)).toEqual([]);
    node.close();
  });

  it("change nothing in a folder without a log", async () => {
    const data = await mkdtemp(join(base, "notes-"));
    await writeFile(join(data, "notes.tmp"), "mine");
    const failed = await run(backup, ["--data", data, "--output", join(base, "none.backup")]);
    expect(failed.err).toContain("contains no log of a key-value store");
    expect(await readdir(data)).toEqual(["notes.tmp"]);
  });

  it("can write a backup of a log next to it", async () => {
    const data = await stoppedNode("beside");
    const done = await run(backup, ["--data", data, "--output", join(data, "backup")]);
    expect(done).toMatchObject({ status: 0, err: "" });
  });

  it("refuse a modified backup, and a directory that already has a log", async () => {
    const file = join(base, "small.backup");
    await start("small", 1);
    await stopAll();
    const data = join(base, "small", "1");
    const empty = await run(backup, ["--data", data, "--output", file]);
    expect(empty.err).toContain("contains no log of a key-value store");
    const lost = await stoppedNode("lost");
    const rescue = await backupOf(lost);
    const args = ["--id", "1", "--peers", "1=:1", "--backup", rescue];
    const taken = await run(restore, [...args, "--data", lost]);
    expect(taken).toMatchObject({ status: 1 });
    expect(taken.err).toContain("already contains a log");
    const started = ["--id", "1", "--data", join(base, "started")];
    expect(await run(startAndStop, [...started, "--peers", "1=:0,2=:1"])).toMatchObject({
      status: 0,
    });
    const used = await run(restore, [...args, ...started]);
    expect(used.err).toContain("already contains a log");
    const bytes = await readFile(rescue);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
    await writeFile(rescue, bytes);
    await mkdir(join(base, "new"));
    const changed = await run(restore, [...args, "--data", join(base, "new")]);
    expect(changed.err).toContain("it is damaged or truncated");
  });
});

it.each([
  [backup, ["--output", "f"], "either --from or --data is required"],
  [backup, ["--from", "http://127.0.0.1:1"], "--output is missing"],
  [
    backup,
    ["--from", "nowhere", "--output", "f"],
    '--from must be a URL such as http://127.0.0.1:8001, but got "nowhere"',
  ],
  [
    restore,
    ["--backup", "f", "--id", "4", "--data", "d", "--peers", "1=:1"],
    "no address for node 4",
  ],
] as const)("refuses an invalid command line", async (command, args, reason) => {
  const { status, err } = await run(
    command,
    args.map((each) => (each === "f" ? join(base, "f") : each)),
  );
  expect(status).toBe(2);
  expect(err).toContain(reason);
  expect(err).toContain("usage: goroutine-kit raft");
});
