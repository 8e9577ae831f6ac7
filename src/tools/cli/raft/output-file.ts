/**
 * Writes a command's output file so that a failure never leaves a partial file or damages an earlier one. The data goes
 * to a temporary file in the same folder, which is renamed when complete.
 *
 * Invariants:
 * - Only a regular file is replaced, and never one of a node's data files. A symbolic link stays, and the file that it
 *   leads to is written.
 * - Each run has a temporary file of its own, so the result is that of one run, however many there are at once.
 */

import { createHash, randomBytes } from "node:crypto";
import { lstatSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { open, readdir, rename, rm, unlink } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, sep } from "node:path";
import process from "node:process";
import { nodeDirectory } from "../../../raft/storage/node-directory.ts";

/**
 * Writes the chunks durably. `check` gets the path of the complete temporary file. If it throws, any existing file at
 * `path` stays as it is.
 */
export async function writeAtomically<T>(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  check: (path: string) => Promise<T>,
): Promise<{ readonly bytes: number; readonly checked: T }> {
  const file = placeOf(path);
  if (await isOfNode(file)) throw new Error(`${path} is a file of a node; name another one`);
  const stem = stemOf(file);
  await removeLeftovers(stem);
  const temporary = `${stem}.${process.pid}-${randomBytes(4).toString("hex")}.tmp`;
  const handle = await open(temporary, "wx", 0o600);
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      await handle.writeFile(chunk);
      bytes += chunk.length;
    }
    await handle.sync();
    const checked = await check(temporary);
    await rename(temporary, file);
    // Makes the new name durable.
    await nodeDirectory(dirname(file)).sync();
    return { bytes, checked };
  } finally {
    await handle.close();
    await rm(temporary, { force: true });
  }
}

/** Follows links, also to a file that does not exist yet. Throws if they lead to anything but a regular file. */
function placeOf(path: string): string {
  if (/[/\\]$/.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw new Error(`${path} is a folder, a pipe or a device; name a regular file`);
  const folder = realpathSync.native(dirname(path));
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink())
    return join(folder, basename(path));
  const target = readlinkSync(path);
  // `join` would wrongly remove a ".." that follows another link.
  return placeOf(isAbsolute(target) ? target : folder + sep + target);
}

/** Reports whether a file is in the directory of a node, under a name that the node uses. */
async function isOfNode(file: string): Promise<boolean> {
  if (!/^(identity|lock-\d+|(segment|snapshot)-\d{16})$/i.test(basename(file))) return false;
  return (await readdir(dirname(file))).some((name) => /^segment-\d{16}$/.test(name));
}

/** Returns the start of the paths of a file's temporary files, whose names must fit into 255 bytes. */
function stemOf(file: string): string {
  const name = basename(file);
  if (Buffer.byteLength(name) <= 200) return file;
  return join(dirname(file), createHash("sha256").update(name).digest("hex"));
}

/**
 * Removes the temporary files of runs that were killed. A run in another container may look like one of those; it then
 * fails, and leaves the result to this one.
 */
async function removeLeftovers(stem: string): Promise<void> {
  for (const name of await readdir(dirname(stem))) {
    const [, of, pid] = /^(.*)\.(\d+)-[\da-f]{8}\.tmp$/.exec(name) ?? [];
    if (of !== basename(stem) || isAnotherProcess(Number(pid))) continue;
    // It may be gone already, or belong to another user.
    await unlink(join(dirname(stem), name)).catch(() => {});
  }
}

function isAnotherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
