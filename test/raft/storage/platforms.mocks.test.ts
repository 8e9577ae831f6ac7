// The branches of a node's directory for each system, forced on a POSIX system. For Windows, the file system refuses
// what Windows refuses, and the named pipe becomes a socket in the working directory.

import { appendFile, mkdtemp, readdir, rm, stat, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  DirectoryLockedError,
  DiskStorage,
  nodeDirectory,
} from "../../../src/raft/storage/index.ts";

const scanner = vi.hoisted(() => ({ refusals: 0 }));

vi.mock("node:fs/promises", async (original) => {
  const fs = await original<typeof import("node:fs/promises")>();
  const refuse = () => Promise.reject(Object.assign(new Error("EPERM"), { code: "EPERM" }));
  const open: typeof fs.open = async (path, flags, mode) => {
    const handle = await fs.open(path, flags, mode);
    if (process.platform !== "win32") return handle;
    if (flags === "r") handle.sync = handle.datasync = refuse;
    if (String(flags).startsWith("a")) handle.truncate = refuse;
    return handle;
  };
  const link: typeof fs.link = (from, to) =>
    process.platform === "win32" ? refuse() : fs.link(from, to);
  const rename: typeof fs.rename = (from, to) =>
    scanner.refusals-- > 0 ? refuse() : fs.rename(from, to);
  return { ...fs, open, link, rename };
});

const [real, home] = [process.platform, process.cwd()];
const platforms = new Set(real === "win32" ? [real] : [real, "darwin", "win32"]);

describe.each([...platforms])("on %s", (platform) => {
  let base = "";
  let path = "";
  beforeEach(async () => {
    base = await mkdtemp(join(tmpdir(), "goroutine-kit-platform-"));
    path = join(base, "é ".repeat(40).trim(), "node");
    process.chdir(base);
    Object.defineProperty(process, "platform", { value: platform });
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    Object.defineProperty(process, "platform", { value: real });
    process.chdir(home);
    await rm(base, { recursive: true });
  });

  /** Opens the log, raises its term by one, and returns the former term. */
  async function raiseTerm(): Promise<number> {
    const storage = new DiskStorage(nodeDirectory(path), { node: 1 });
    const { term } = (await storage.load()).hardState;
    await storage.write([
      { number: 1, hardState: { term: term + 1, votedFor: null }, chunks: [], entries: [] },
    ]);
    await storage.close();
    return term;
  }

  it("a long path has one holder under any name, also if the temporary folder's is long", async () => {
    const unlock = await nodeDirectory(path).lock();
    await symlink(path, join(base, "alias"), "junction");
    vi.stubEnv("TMPDIR", path);
    for (const name of [path, join(base, "alias")])
      await expect(nodeDirectory(name).lock()).rejects.toBeInstanceOf(DirectoryLockedError);
    await (await nodeDirectory(`${path}-2`).lock())();
    await unlock();
    await (await nodeDirectory(path).lock())();
  });

  it("a log continues after its torn tail is cut", async () => {
    await raiseTerm();
    await appendFile(join(path, "segment-0000000000000001"), "torn");
    expect([await raiseTerm(), await raiseTerm()]).toEqual([1, 2]);
  });

  it("a refused rename is repeated only on Windows", async () => {
    scanner.refusals = 1;
    expect(await raiseTerm().catch(String)).toBe(platform === "win32" ? 0 : "Error: EPERM");
  });

  if (platform === "win32") return; // it has no permission bits

  it("only the owner can read the data", async () => {
    await raiseTerm();
    for (const name of [".", ...(await readdir(path))])
      expect((await stat(join(path, name))).mode & 0o077, name).toBe(0);
  });
});
