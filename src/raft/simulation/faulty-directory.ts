/**
 * A simulated directory that loses data in a crash as a real one can. Any part of the unsynced changes may survive:
 * any pages of a file, with zeros in place of lost pages, and any changes of file names, in any order. It can also
 * simulate a failed sync, a full disk, and a power failure before a given step.
 *
 * Invariants:
 * - Synced data survives a crash, and no data appears that was never written.
 * - A rename is atomic.
 */

import type { Directory, DiskFile } from "../storage/directory.ts";
import { DirectoryLockedError } from "../storage/errors.ts";

interface Inode {
  bytes: Uint8Array;
  synced: Uint8Array;
}

type Names = Map<string, Inode>;

/** A change of file names. A crash can lose each one separately. */
type NameChange = (names: Names) => void;

/** Small enough that a test's writes span several pages. */
const PAGE_BYTES = 32;

export class FaultyDirectory implements Directory {
  readonly path = "a faulty directory";
  /** The number of operations so far. */
  steps = 0;
  /** The number of files synced so far. */
  syncs = 0;
  /** The number of operations after which the power fails. */
  stopAt = Number.POSITIVE_INFINITY;
  failNextSync = false;
  bytesFree = Number.POSITIVE_INFINITY;
  /** Called before each sync of a file, which waits for it. */
  beforeSync: (() => Promise<void>) | null = null;
  #names: Names;
  /** The names as of the last sync of the directory, and the changes since then. */
  #syncedNames: Names;
  #changes: NameChange[] = [];
  #locked = false;

  constructor(files: ReadonlyMap<string, Uint8Array> = new Map()) {
    this.#names = new Map(
      [...files].map(([name, bytes]) => [name, { bytes: bytes.slice(), synced: bytes.slice() }]),
    );
    this.#syncedNames = new Map(this.#names);
  }

  /** Returns the current contents of all files, including unsynced changes. */
  contents(): Map<string, Uint8Array> {
    return new Map([...this.#names].map(([name, { bytes }]) => [name, bytes.slice()]));
  }

  /** Returns the directory as a crash may leave it. `draw(n)` returns a random integer from 0 to n - 1. */
  afterCrash(draw: (n: number) => number): FaultyDirectory {
    const names = new Map(this.#syncedNames);
    // Usually in order, as on a journaling file system.
    const inOrder = draw(4) > 0;
    const some = inOrder ? this.#changes.slice(0, draw(this.#changes.length + 1)) : this.#changes;
    for (const change of some) if (inOrder || draw(2) > 0) change(names);
    const files = [...names].map(([name, inode]) => [name, afterCrash(inode, draw)] as const);
    return new FaultyDirectory(new Map(files));
  }

  async lock(): Promise<() => Promise<void>> {
    if (this.#locked) throw new DirectoryLockedError(this.path);
    this.#locked = true;
    return async () => {
      this.#locked = false;
    };
  }

  async list(): Promise<readonly string[]> {
    this.#step();
    return [...this.#names.keys()];
  }

  async create(name: string): Promise<DiskFile> {
    this.#step();
    const inode = { bytes: new Uint8Array(0), synced: new Uint8Array(0) };
    this.#change((names) => names.set(name, inode));
    return this.#file(inode);
  }

  async open(name: string): Promise<DiskFile> {
    this.#step();
    return this.#file(this.#inode(name));
  }

  async rename(from: string, to: string): Promise<void> {
    this.#step();
    const inode = this.#inode(from);
    this.#change((names) => {
      names.set(to, inode);
      names.delete(from);
    });
  }

  async remove(name: string): Promise<void> {
    this.#step();
    this.#inode(name);
    this.#change((names) => names.delete(name));
  }

  async sync(): Promise<void> {
    this.#step();
    this.#syncedNames = new Map(this.#names);
    this.#changes = [];
  }

  #change(change: NameChange): void {
    change(this.#names);
    this.#changes.push(change);
  }

  #step(): void {
    if (this.steps >= this.stopAt) throw new Error("the power has failed");
    this.steps++;
  }

  #inode(name: string): Inode {
    const inode = this.#names.get(name);
    if (inode === undefined) throw new Error(`ENOENT: ${name}`);
    return inode;
  }

  #file(inode: Inode): DiskFile {
    return {
      read: async (position, length) => {
        this.#step();
        return inode.bytes.slice(position, position + length);
      },
      append: async (bytes) => {
        const written = Math.min(bytes.length, this.bytesFree);
        this.#step();
        this.bytesFree -= written;
        const whole = new Uint8Array(inode.bytes.length + written);
        whole.set(inode.bytes);
        whole.set(bytes.subarray(0, written), inode.bytes.length);
        inode.bytes = whole;
        if (written < bytes.length) throw new Error("ENOSPC: no space left on device");
      },
      truncate: async (length) => {
        this.#step();
        inode.bytes = inode.bytes.slice(0, length);
      },
      size: async () => inode.bytes.length,
      sync: async () => {
        if (this.beforeSync !== null) await this.beforeSync();
        this.#step();
        this.syncs++;
        if (this.failNextSync) {
          this.failNextSync = false;
          throw new Error("EIO: i/o error");
        }
        inode.synced = inode.bytes;
      },
      close: async () => {},
    };
  }
}

/** Returns the contents of a file after a crash: the synced bytes, with any part of the unsynced changes. */
function afterCrash({ bytes, synced }: Inode, draw: (n: number) => number): Uint8Array {
  const [shorter, longer] = bytes.length < synced.length ? [bytes, synced] : [synced, bytes];
  const kept = shorter.length + draw(longer.length - shorter.length + 1);
  const left = longer.slice(0, kept);
  if (longer === synced || draw(2) === 0) return left;
  for (let page = shorter.length; page < kept;) {
    const end = Math.min(kept, (Math.floor(page / PAGE_BYTES) + 1) * PAGE_BYTES);
    if (draw(2) === 0) left.fill(0, page, end);
    page = end;
  }
  return left;
}
