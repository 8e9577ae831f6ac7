/**
 * Simulated disks, which survive the crashes of their nodes. A power failure keeps a random part of the writes in
 * progress. There are two kinds: a disk in memory that keeps or loses complete writes, and the real log files in a
 * simulated directory, which can also keep parts of a write and lose changes of file names.
 *
 * Invariants:
 * - Data that was durable before a power failure survives it.
 * - Only one storage is open on a disk at a time. A storage that has crashed never touches the disk again.
 */

import { randomBelow } from "../../runtime/scheduler/random.ts";
import type { Chunk, Recovered, SnapshotDescription, Write } from "../rules/index.ts";
import { DiskStorage } from "../storage/disk.ts";
import { StorageGoneError } from "../storage/errors.ts";
import { MemoryDisk, MemoryStorage } from "../storage/memory.ts";
import type { StateBytes, Storage, StorageOwner, StoredSnapshot } from "../storage/storage.ts";
import { FaultyDirectory } from "./faulty-directory.ts";
import type { WatchedDisk } from "./invariants.ts";

/** Functions that wait for as long as a sync or the reading of a snapshot takes; null for no delay. */
export interface DiskDelays {
  readonly sync: (() => Promise<void>) | null;
  readonly read: (() => Promise<void>) | null;
}

export interface SimulatedDisk {
  /** The state that the node knows to be durable. */
  readonly watched: WatchedDisk;
  /** Opens a storage for a new start of the node. */
  open(delays: DiskDelays): Storage;
  /**
   * Simulates a power failure. All operations of the storage, including those in progress, reject with
   * StorageGoneError.
   */
  crash(): void;
  /** Returns a copy of the disk, which must have crashed. */
  copy(): SimulatedDisk;
}

/** A disk that keeps or loses complete writes. `corrupt` damages it at each restart. */
export class WholeWriteDisk implements SimulatedDisk {
  readonly watched: MemoryDisk = new MemoryDisk();
  readonly #corrupt: ((disk: MemoryDisk) => void) | null;
  readonly #isVolatile: boolean;
  #storage: MemoryStorage | null = null;

  constructor(corrupt: ((disk: MemoryDisk) => void) | null = null, isVolatile = false) {
    this.#isVolatile = isVolatile;
    this.#corrupt = corrupt;
  }

  open(delays: DiskDelays): Storage {
    const corrupt = this.#corrupt;
    if (this.#storage !== null) corrupt?.(this.watched);
    this.#storage = new SlowMemoryStorage(this.watched, delays, this.#isVolatile);
    return this.#storage;
  }

  crash(): void {
    this.#storage?.crash(randomBelow(this.#storage.writesUnderWay + 1));
  }

  copy(): SimulatedDisk {
    const copy = new WholeWriteDisk(this.#corrupt, this.#isVolatile);
    const { hardState, entries } = this.watched.recovered();
    copy.watched.snapshot = this.watched.snapshot;
    copy.watched.write({ number: 0, hardState, chunks: [], entries });
    return copy;
  }
}

class SlowMemoryStorage extends MemoryStorage {
  readonly #read: DiskDelays["read"];
  readonly #isVolatile: boolean;

  constructor(disk: MemoryDisk, { sync, read }: DiskDelays, isVolatile: boolean) {
    super(disk, sync);
    this.#read = read;
    this.#isVolatile = isVolatile;
  }

  override get isVolatile(): boolean {
    return this.#isVolatile;
  }

  override async readSnapshot(): Promise<StoredSnapshot | null> {
    await this.#read?.();
    return super.readSnapshot();
  }
}

/** Small enough that a log of a few hundred entries has several segments. */
const SEGMENT_BYTES = 4096;

/** A disk on which a power failure can leave incomplete writes: the real log files in a simulated directory. */
export class TornWriteDisk implements SimulatedDisk {
  watched: MemoryDisk = new MemoryDisk();
  #directory: FaultyDirectory = new FaultyDirectory();
  #storage: MirroredStorage | null = null;

  open({ sync, read }: DiskDelays): Storage {
    this.#directory.beforeSync = sync;
    this.watched = new MemoryDisk();
    const disk = new DiskStorage(this.#directory, { segmentBytes: SEGMENT_BYTES });
    this.#storage = new MirroredStorage(disk, this.watched, read);
    return this.#storage;
  }

  crash(): void {
    this.#storage?.crash();
    this.#directory.stopAt = 0;
    this.#directory = this.#directory.afterCrash(randomBelow);
  }

  copy(): SimulatedDisk {
    const copy = new TornWriteDisk();
    copy.#directory = this.#directory.afterCrash(randomBelow);
    return copy;
  }
}

/** A storage that mirrors its durable state in memory, for the safety checks. */
class MirroredStorage implements Storage {
  readonly #storage: Storage;
  readonly #mirror: MemoryDisk;
  readonly #read: DiskDelays["read"];
  #hasCrashed = false;

  constructor(storage: Storage, mirror: MemoryDisk, read: DiskDelays["read"]) {
    this.#read = read;
    this.#storage = storage;
    this.#mirror = mirror;
  }

  crash(): void {
    this.#hasCrashed = true;
  }

  async load(owner?: StorageOwner): Promise<Recovered> {
    const recovered = await this.#ask("load", () => this.#storage.load(owner));
    const { hardState, snapshot, entries } = recovered;
    if (snapshot !== null) this.#mirror.save(snapshot, new Uint8Array());
    this.#mirror.write({ number: 0, hardState, chunks: [], entries });
    return recovered;
  }

  async write(writes: readonly Write[]): Promise<void> {
    await this.#ask("write", () => this.#storage.write(writes));
    for (const write of writes) this.#mirror.write(write);
  }

  async saveSnapshot(description: SnapshotDescription, state: StateBytes): Promise<void> {
    await this.#ask("saveSnapshot", () => this.#storage.saveSnapshot(description, state));
    this.#mirror.save(description, new Uint8Array());
  }

  async readSnapshot(): Promise<StoredSnapshot | null> {
    await this.#read?.();
    return this.#ask("readSnapshot", () => this.#storage.readSnapshot());
  }

  readChunk(offset: number, maxBytes: number): Promise<Chunk | null> {
    return this.#ask("readChunk", () => this.#storage.readChunk(offset, maxBytes));
  }

  async purge(index: number): Promise<void> {
    await this.#ask("purge", () => this.#storage.purge(index));
    this.#mirror.purge(index);
  }

  async close(): Promise<void> {
    if (!this.#hasCrashed) await this.#storage.close();
  }

  async #ask<T>(operation: string, ask: () => Promise<T>): Promise<T> {
    try {
      if (!this.#hasCrashed) {
        const answer = await ask();
        if (!this.#hasCrashed) return answer;
      }
    } catch (error) {
      if (!this.#hasCrashed) throw error;
    }
    throw new StorageGoneError(operation, "crashed");
  }
}
