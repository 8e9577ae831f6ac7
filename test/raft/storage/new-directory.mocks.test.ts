// A new directory survives a crash only if its parent directory has been synced.

import { mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";

const synced: string[] = vi.hoisted(() => []);

vi.mock("node:fs/promises", async (original) => {
  const fs = await original<typeof import("node:fs/promises")>();
  const open: typeof fs.open = async (path, flags, mode) => {
    const handle = await fs.open(path, flags, mode);
    const sync = handle.sync.bind(handle);
    handle.sync = async () => {
      synced.push(String(path));
      await sync();
    };
    return handle;
  };
  return { ...fs, open };
});

let base = "";
beforeEach(async () => {
  base = await realpath(await mkdtemp(join(tmpdir(), "goroutine-kit-new-")));
  synced.length = 0;
});
afterEach(() => rm(base, { recursive: true }));

it.skipIf(process.platform === "win32")(
  "syncs the parent of each directory that it creates",
  async () => {
    const unlock = await nodeDirectory(join(base, "one/two/three")).lock();
    expect(synced.sort()).toEqual([base, join(base, "one"), join(base, "one/two")]);
    await unlock();
  },
);

it("syncs nothing if the directory exists", async () => {
  await (await nodeDirectory(join(base, "one")).lock())();
  synced.length = 0;
  await (await nodeDirectory(join(base, "one")).lock())();
  expect(synced).toEqual([]);
});
