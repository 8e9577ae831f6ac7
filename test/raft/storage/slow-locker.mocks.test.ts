// A process that is slow to lock a directory while others lock and unlock it.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { DirectoryLockedError } from "../../../src/raft/storage/errors.ts";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";

/** Blocks the next call of `link` until `opened` resolves. */
const gate = vi.hoisted(() => ({ reached: () => {}, opened: null as Promise<void> | null }));

vi.mock("node:fs/promises", async (original) => {
  const fs = await original<typeof import("node:fs/promises")>();
  const link: typeof fs.link = async (from, to) => {
    const { opened } = gate;
    gate.opened = null;
    gate.reached();
    await opened;
    await fs.link(from, to);
  };
  return { ...fs, link };
});

// Windows locks in one step.
it.skipIf(process.platform === "win32")(
  "fails if another process has locked the directory meanwhile",
  async () => {
    const path = await mkdtemp(join(tmpdir(), "goroutine-kit-slow-"));
    let open = () => {};
    gate.opened = new Promise((resolve) => {
      open = resolve;
    });
    const reached = new Promise<void>((resolve) => {
      gate.reached = resolve;
    });
    const slow = nodeDirectory(path).lock();
    await reached;
    await (await nodeDirectory(path).lock())();
    const unlock = await nodeDirectory(path).lock();
    open();
    await expect(slow).rejects.toBeInstanceOf(DirectoryLockedError);
    await expect(nodeDirectory(path).lock()).rejects.toBeInstanceOf(DirectoryLockedError);
    await unlock();
    await rm(path, { recursive: true });
  },
);
