/**
 * Checks and copies of a captured state, for the built-in storages. A custom storage may accept other values.
 *
 * Invariant: the results share no memory with the arguments.
 */

import { describe } from "../../runtime/errors/describe.ts";
import { isBytes } from "../rules/index.ts";
import type { StateBytes } from "./storage.ts";

/**
 * Yields a copy of each chunk of a state, as a plain Uint8Array.
 *
 * @throws {TypeError} if the state is not iterable, or at the first chunk that is not bytes.
 */
export async function* copiedChunks(
  state: Exclude<StateBytes, Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const iterable = Object(state);
  const hasChunks = iterable[Symbol.asyncIterator] || iterable[Symbol.iterator];
  if (!hasChunks || typeof state === "string" || ArrayBuffer.isView(state))
    throw new TypeError(notBytes(typeOf(state)));
  for await (const chunk of state) {
    if (!holdsBytes(chunk)) throw new TypeError(notBytes(`a piece that is ${typeOf(chunk)}`));
    yield new Uint8Array(chunk);
  }
}

/**
 * Copies a range of a state and keeps its class, since `restore` may rely on getting a Buffer back. `slice` would not
 * copy a Buffer, and would call the constructor of a subclass.
 */
export function copyOfState(state: Uint8Array, start = 0, end: number = state.length): Uint8Array {
  // A subclass of MemoryStorage may keep other values on its disk.
  if (!isBytes(state)) return state;
  const copy = new Uint8Array(state.buffer, state.byteOffset, state.length).slice(start, end);
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(state));
}

/** Reports whether `new Uint8Array(chunk)` loses nothing. */
function holdsBytes(chunk: unknown): boolean {
  if (ArrayBuffer.isView(chunk)) return Reflect.get(chunk, "length") === chunk.byteLength;
  return Array.isArray(chunk) && chunk.every(isByte);
}

function isByte(value: unknown): boolean {
  return typeof value === "number" && value === (value & 0xff);
}

function notBytes(found: string): string {
  return `the state machine's capture produced ${found}, not a Uint8Array; encode it first, for example with TextEncoder`;
}

/** Names only the type of a value, since a state may be long or confidential. */
export function typeOf(value: unknown): string {
  return typeof value === "object" || value === undefined ? describe(value) : `a ${typeof value}`;
}
