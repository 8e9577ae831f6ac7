/**
 * The file format of a snapshot: the state, followed by its description. The state comes first because a
 * snapshot from the leader arrives in chunks, and its length and checksums are known only at the end.
 *
 *     magic u32 | version u32 | state | description as JSON | crc of each block of the state u32 ... |
 *     state length f64 | description length u32 | crc of all that follows the state u32
 *
 * Numbers are little-endian.
 *
 * Invariants:
 * - A snapshot has a temporary name until it is complete and synced.
 * - Each block of a state is verified every time it is read, since disks can also corrupt data while the node
 *   runs.
 */

import {
  decodeConfiguration,
  encodeConfiguration,
  type SnapshotDescription,
} from "../rules/index.ts";
import { crc32c } from "./checksum.ts";
import type { Directory, DiskFile } from "./directory.ts";
import { DamagedFileError } from "./errors.ts";
import { viewOf } from "./record.ts";

const HEADER_BYTES = 8;
const TRAILER_BYTES = 16;
const MAGIC = 0x4e534b47;
const VERSION = 2;
/** The size of the blocks that have a checksum each. */
const BLOCK_BYTES = 1 << 16;
/** The maximum size that is read and verified at once, so that the event loop is not blocked for long. */
const CHUNK_BYTES = 64 * BLOCK_BYTES;

export const snapshotName = (number: number): string =>
  `snapshot-${String(number).padStart(16, "0")}`;

/** Writes a snapshot file. Calls must not overlap. */
export class SnapshotWriter {
  readonly temporary: string;
  readonly #directory: Directory;
  readonly #file: DiskFile;
  #stateBytes = 0;
  /** The checksums of the complete blocks, and of the incomplete one so far. */
  readonly #crcs: number[] = [];
  #open = true;

  private constructor(directory: Directory, temporary: string, file: DiskFile) {
    this.#directory = directory;
    this.temporary = temporary;
    this.#file = file;
  }

  static async begin(directory: Directory, temporary: string): Promise<SnapshotWriter> {
    const file = await directory.create(temporary);
    const writer = new SnapshotWriter(directory, temporary, file);
    const header = new DataView(new ArrayBuffer(HEADER_BYTES));
    header.setUint32(0, MAGIC, true);
    header.setUint32(4, VERSION, true);
    await writer.#orRelease(() => file.append(new Uint8Array(header.buffer)));
    return writer;
  }

  get stateBytes(): number {
    return this.#stateBytes;
  }

  async add(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length;) {
      const block = Math.floor(this.#stateBytes / BLOCK_BYTES);
      const room = (block + 1) * BLOCK_BYTES - this.#stateBytes;
      const part = chunk.subarray(at, at + room);
      this.#crcs[block] = crc32c(part, this.#crcs[block] ?? 0);
      this.#stateBytes += part.length;
      at += part.length;
    }
    await this.#orRelease(() => this.#file.append(chunk));
  }

  /** Completes and syncs the file, which keeps its temporary name. */
  async finish(description: SnapshotDescription): Promise<void> {
    const configuration = Array.from(encodeConfiguration(description.configuration));
    const text = new TextEncoder().encode(JSON.stringify({ ...description, configuration }));
    const end = new Uint8Array(text.length + 4 * this.#crcs.length + TRAILER_BYTES);
    end.set(text);
    const view = new DataView(end.buffer, text.length);
    this.#crcs.forEach((crc, block) => {
      view.setUint32(4 * block, crc, true);
    });
    const trailer = 4 * this.#crcs.length;
    view.setFloat64(trailer, this.#stateBytes, true);
    view.setUint32(trailer + 8, text.length, true);
    view.setUint32(trailer + 12, crc32c(end.subarray(0, -4)), true);
    await this.#orRelease(async () => {
      await this.#file.append(end);
      await this.#file.sync();
    });
    await this.release();
  }

  /** Closes the file and removes it. */
  async abandon(): Promise<void> {
    await this.release();
    await this.#directory.remove(this.temporary);
  }

  /** Closes the file. */
  async release(): Promise<void> {
    if (!this.#open) return;
    this.#open = false;
    await this.#file.close();
  }

  async #orRelease(body: () => Promise<void>): Promise<void> {
    try {
      await body();
    } catch (error) {
      await this.release();
      throw error;
    }
  }
}

export interface SnapshotFile {
  readonly number: number;
  readonly description: SnapshotDescription;
  readonly stateBytes: number;
}

/**
 * Verifies the whole file.
 *
 * @throws {DamagedFileError} if it is damaged.
 */
export async function checkSnapshot(directory: Directory, number: number): Promise<SnapshotFile> {
  return reading(directory, number, async (snapshot) => {
    const { stateBytes, description } = snapshot;
    for (let at = 0; at < stateBytes; at += CHUNK_BYTES)
      await readBlocks(snapshot, at, CHUNK_BYTES);
    return { number, description, stateBytes };
  });
}

/**
 * Reads up to `maxBytes` of the state from `offset`.
 *
 * @throws {DamagedFileError} if they are damaged.
 */
export async function readState(
  directory: Directory,
  { number }: SnapshotFile,
  offset: number,
  maxBytes: number,
): Promise<Uint8Array> {
  return reading(directory, number, async (snapshot) => {
    if (maxBytes <= CHUNK_BYTES) return readBlocks(snapshot, offset, maxBytes);
    const length = Math.max(0, Math.min(maxBytes, snapshot.stateBytes - offset));
    const whole = new Uint8Array(length);
    for (let at = 0; at < length; at += CHUNK_BYTES)
      whole.set(await readBlocks(snapshot, offset + at, Math.min(CHUNK_BYTES, length - at)), at);
    return whole;
  });
}

interface OpenSnapshot {
  readonly name: string;
  readonly file: DiskFile;
  readonly description: SnapshotDescription;
  readonly stateBytes: number;
  readonly crcs: DataView;
}

async function reading<T>(
  directory: Directory,
  number: number,
  body: (snapshot: OpenSnapshot) => Promise<T>,
): Promise<T> {
  const name = snapshotName(number);
  const file = await directory.open(name);
  try {
    return await body(await openSnapshot(name, file));
  } finally {
    await file.close();
  }
}

async function openSnapshot(name: string, file: DiskFile): Promise<OpenSnapshot> {
  const size = await file.size();
  if (size < HEADER_BYTES + TRAILER_BYTES)
    throw new DamagedFileError(name, size, "it ends too early");
  const head = viewOf(await file.read(0, HEADER_BYTES));
  if (head.getUint32(0, true) !== MAGIC)
    throw new DamagedFileError(name, 0, "it is not a snapshot");
  if (head.getUint32(4, true) !== VERSION)
    throw new DamagedFileError(name, 4, `its version is ${head.getUint32(4, true)}`);
  const trailer = viewOf(await file.read(size - TRAILER_BYTES, TRAILER_BYTES));
  const stateBytes = trailer.getFloat64(0, true);
  const textBytes = trailer.getUint32(8, true);
  const blocks = Math.ceil(stateBytes / BLOCK_BYTES);
  if (HEADER_BYTES + stateBytes + textBytes + 4 * blocks + TRAILER_BYTES !== size)
    throw new DamagedFileError(name, size - TRAILER_BYTES, "its trailer is invalid");
  const end = await file.read(HEADER_BYTES + stateBytes, size);
  if (crc32c(end.subarray(0, -4)) !== trailer.getUint32(12, true))
    throw new DamagedFileError(
      name,
      HEADER_BYTES + stateBytes,
      "the checksum of its description does not match",
    );
  const read = JSON.parse(new TextDecoder().decode(end.subarray(0, textBytes)));
  const configuration = decodeConfiguration(Uint8Array.from(read.configuration));
  const crcs = viewOf(end.subarray(textBytes, textBytes + 4 * blocks));
  return { name, file, description: { ...read, configuration }, stateBytes, crcs };
}

/** Reads and verifies the blocks that contain the requested range, and returns the range. */
async function readBlocks(
  { name, file, stateBytes, crcs }: OpenSnapshot,
  offset: number,
  maxBytes: number,
): Promise<Uint8Array> {
  const end = Math.min(stateBytes, offset + maxBytes);
  if (offset >= end) return new Uint8Array(0);
  const first = Math.floor(offset / BLOCK_BYTES);
  const start = first * BLOCK_BYTES;
  const whole = Math.min(stateBytes, Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES);
  const bytes = await file.read(HEADER_BYTES + start, whole - start);
  for (let block = first; block * BLOCK_BYTES < whole; block++) {
    const at = block * BLOCK_BYTES - start;
    if (crc32c(bytes.subarray(at, at + BLOCK_BYTES)) !== crcs.getUint32(4 * block, true))
      throw new DamagedFileError(
        name,
        HEADER_BYTES + start + at,
        "the checksum of its state does not match",
      );
  }
  return bytes.subarray(offset - start, end - start);
}
