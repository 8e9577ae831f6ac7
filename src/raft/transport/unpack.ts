/**
 * The decoder for the part of MessagePack that frames use. The library's decoder does not serve here: it drops a
 * leading U+FEFF from strings of more than 200 bytes, and allocates a list as soon as it has read its length, up to
 * 264 MB for an input of five bytes.
 *
 * Invariants:
 * - A string is returned exactly, or refused if it is not UTF-8.
 * - Decoding takes time and memory in proportion to the size of the input, whatever lengths that claims.
 */

import { mustBeInteger } from "../../runtime/errors/arguments.ts";
import { isBytes } from "../rules/index.ts";
import { FrameError } from "./errors.ts";

/** The maximum nesting of lists. The deepest in use are the members of a snapshot, at level 4. */
const MAX_DEPTH = 8;
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const scratch = new DataView(new ArrayBuffer(8));

/**
 * Decodes a value. Byte arrays in it are views of the input.
 *
 * @throws {FrameError} if the bytes are not a valid value.
 */
export function valueOf(bytes: Uint8Array): unknown {
  const reader = new Reader(bytes);
  const value = reader.value(MAX_DEPTH);
  if (reader.at < bytes.length) throw reader.invalid("more bytes follow it");
  return value;
}

class Reader {
  readonly #bytes: Uint8Array;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  value(depth: number): unknown {
    if (depth === 0) throw new FrameError(`lists are nested more than ${MAX_DEPTH} deep`);
    const type = this.#unsigned(1);
    if (type < 0x80) return type;
    if (type >= 0xe0) return type - 0x100;
    if (type >= 0x90 && type < 0xa0) return this.#list(type - 0x90, depth);
    if (type >= 0xa0 && type < 0xc0) return this.#text(type - 0xa0);
    return this.#long(type, depth);
  }

  /** Reads a value that its type byte does not contain. Each range of types doubles the size of its field. */
  #long(type: number, depth: number): unknown {
    if (type >= 0xcc && type <= 0xcf) return this.#unsigned(1 << (type - 0xcc));
    if (type >= 0xc4 && type <= 0xc6) return this.#take(this.#unsigned(1 << (type - 0xc4)));
    if (type >= 0xd0 && type <= 0xd3) return this.#signed(1 << (type - 0xd0));
    if (type >= 0xd9 && type <= 0xdb) return this.#text(this.#unsigned(1 << (type - 0xd9)));
    if (type === 0xdc || type === 0xdd)
      return this.#list(this.#unsigned(2 << (type - 0xdc)), depth);
    if (type === 0xca || type === 0xcb) return this.#float(4 << (type - 0xca));
    if (type === 0xc2 || type === 0xc3) return type === 0xc3;
    if (type === 0xc0) return null;
    throw this.invalid(`type 0x${type.toString(16)} is not allowed`);
  }

  invalid(reason: string): FrameError {
    return new FrameError(`${this.#bytes.length} bytes are not a valid value: ${reason}`);
  }

  /** Skips `length` bytes, and returns the position of the first. */
  #skip(length: number): number {
    const start = this.at;
    this.at += length;
    if (this.at > this.#bytes.length)
      throw new FrameError(`a value is longer than its ${this.#bytes.length} bytes`);
    return start;
  }

  #take(length: number): Uint8Array {
    return this.#bytes.subarray(this.#skip(length), this.at);
  }

  /** Reads a big-endian number. `high` is the value of the bytes before it. */
  #unsigned(length: number, high = 0): number {
    let number = high;
    for (let at = this.#skip(length); at < this.at; at++)
      number = number * 256 + (this.#bytes[at] as number);
    return number;
  }

  #signed(length: number): number {
    return this.#unsigned(length - 1, (this.#unsigned(1) << 24) >> 24);
  }

  #float(length: number): number {
    for (let at = 0; at < length; at += 4) scratch.setUint32(at, this.#unsigned(4));
    return length === 4 ? scratch.getFloat32(0) : scratch.getFloat64(0);
  }

  #text(length: number): string {
    const bytes = this.#take(length);
    try {
      return utf8.decode(bytes);
    } catch {
      throw this.invalid("a string is not UTF-8");
    }
  }

  #list(length: number, depth: number): unknown[] {
    const list: unknown[] = [];
    while (list.length < length) list.push(this.value(depth - 1));
    return list;
  }
}

// -------------------------------------------------------------------------------------------- fields
//
// Checked fields of frames. Each function throws FrameError for another type.

export function listOf(value: unknown, what: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new FrameError(`the ${what} is not a list`);
  return value;
}

export function wholeOf(value: unknown, what: string): number {
  if (!Number.isSafeInteger(value) || (value as number) < 0)
    throw new FrameError(mustBeInteger(what, value, 0));
  return value as number;
}

export function textOf(value: unknown): string {
  if (typeof value !== "string")
    throw new FrameError(`a field is of type ${typeof value}, not a string`);
  return value;
}

export function bytesOf(value: unknown): Uint8Array {
  if (!isBytes(value)) throw new FrameError(`a field is of type ${typeof value}, not bytes`);
  return value;
}
