/**
 * Converts between strings and bytes, and copies bytes, in the fastest way that the platform has. Values that pass
 * between threads are encoded with these functions.
 *
 * It also handles the Buffer of Node, Bun and Deno. A Buffer that is sent to another thread arrives as a Buffer if that
 * thread has the class, and otherwise as a Uint8Array.
 */

import { attempt } from "../../runtime/platform/host.ts";

/** Methods of Node's Buffer, which Bun and Deno have too. They work on any byte array. */
interface BufferMethods {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, offset: number, length: number): number;
  ucs2Slice(this: Uint8Array, start: number, end: number): string;
  ucs2Write(this: Uint8Array, text: string, offset: number, length: number): number;
  fill(this: Uint8Array, source: Uint8Array): unknown;
}

// Absent in a browser.
const bufferMethods: BufferMethods | undefined = (
  globalThis as { Buffer?: { prototype: BufferMethods } }
).Buffer?.prototype;

/** The result of `exactMethods`: undefined before its first call, then the methods, or null if they are unusable. */
let triedMethods: BufferMethods | null | undefined;

/** Returns the methods if they take shared memory and keep every character, which those of a polyfill may not. */
function exactMethods(): BufferMethods | null {
  if (triedMethods !== undefined) return triedMethods;
  const areExact = attempt(() => {
    const methods = bufferMethods as BufferMethods;
    // `text` is a byte order mark, which a decoder may drop, and a lone surrogate, which it may replace.
    const [text, shared, copy] = [
      "\ufeff\ud800",
      new Uint8Array(new SharedArrayBuffer(6)),
      new Uint8Array(6),
    ];
    methods.ucs2Write.call(shared, text, 0, 4);
    // This must write the bytes E9 00, which are read back below as the single two-byte character "é".
    methods.latin1Write.call(shared, "é\0", 4, 2);
    // `fill` must copy both from and to shared memory.
    methods.fill.call(copy, shared);
    methods.fill.call(shared, copy);
    // Under Jest, Buffer belongs to another realm. `copyOf` would then return bytes whose buffer fails `instanceof
    // ArrayBuffer`.
    const isOfThisRealm = nodeBuffer?.allocUnsafeSlow(1).buffer instanceof ArrayBuffer;
    return isOfThisRealm && methods.ucs2Slice.call(shared, 0, 6) === `${text}é`;
  });
  return (triedMethods = areExact === true ? (bufferMethods as BufferMethods) : null);
}

/**
 * The number of characters, and of bytes, from which a call of the platform is faster than JavaScript. `stringOf` and
 * `writeString` need no such threshold, since their callers in wire/ handle short strings themselves.
 */
const LONG_TEXT = 24;
const MANY_BYTES = 4096;

/** A number of arguments that every engine accepts. */
const MAX_ARGUMENTS = 4096;

/** Returns the string whose character codes are the bytes from `start` to `end`. */
export function stringOf(bytes: Uint8Array, start: number, end: number): string {
  // This does not ask `exactMethods`, whose test does not cover `latin1Slice`. The result is a string, so the realm of
  // Buffer does not matter either.
  if (bufferMethods?.latin1Slice !== undefined)
    return bufferMethods.latin1Slice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; at += MAX_ARGUMENTS) {
    const chunk = bytes.subarray(at, Math.min(end, at + MAX_ARGUMENTS));
    text += String.fromCharCode.apply(null, chunk as unknown as number[]);
  }
  return text;
}

/** Writes the character codes of `text`, all below 256, to `bytes` from `at`. */
export function writeString(text: string, bytes: Uint8Array, at: number): void {
  const methods = exactMethods();
  if (methods !== null) methods.latin1Write.call(bytes, text, at, text.length);
  else for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
}

/** Like `stringOf`, for two bytes a character, the low one first. */
export function wideStringOf(bytes: Uint8Array, start: number, end: number): string {
  const methods = end - start >= 2 * LONG_TEXT ? exactMethods() : null;
  if (methods !== null) return methods.ucs2Slice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; ) {
    const codes: number[] = [];
    for (; at < end && codes.length < MAX_ARGUMENTS; at += 2)
      codes.push((bytes[at] as number) | ((bytes[at + 1] as number) << 8));
    text += String.fromCharCode.apply(null, codes);
  }
  return text;
}

/** Like `writeString`, for two bytes a character, the low one first. */
export function writeWideString(text: string, bytes: Uint8Array, at: number): void {
  const methods = text.length >= LONG_TEXT ? exactMethods() : null;
  if (methods !== null) {
    methods.ucs2Write.call(bytes, text, at, 2 * text.length);
    return;
  }
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    bytes[at + 2 * i] = code;
    bytes[at + 2 * i + 1] = code >> 8;
  }
}

/** `target.set(source, at)`. V8 copies shared memory word by word, which takes several times as long as Buffer's `fill`. */
export function copyBytes(source: Uint8Array, target: Uint8Array, at: number): void {
  const methods = source.length >= MANY_BYTES ? exactMethods() : null;
  if (methods === null) target.set(source, at);
  else methods.fill.call(target.subarray(at, at + source.length), source);
}

/** Returns a copy of `source` in a buffer of its own, which is not shared. */
export function copyOf(source: Uint8Array): Uint8Array<ArrayBuffer> {
  if (source.length < MANY_BYTES || exactMethods() === null) return new Uint8Array(source);
  // Its memory is not cleared first.
  const { buffer } = (nodeBuffer as BufferClass).allocUnsafeSlow(source.length);
  const copy = new Uint8Array(buffer);
  copyBytes(source, copy, 0);
  return copy;
}

interface BufferClass {
  readonly prototype: Uint8Array;
  allocUnsafeSlow(length: number): Uint8Array<ArrayBuffer>;
  from(buffer: ArrayBuffer, byteOffset: number, length: number): Uint8Array;
}

const nodeBuffer: BufferClass | undefined = (globalThis as { Buffer?: BufferClass }).Buffer;

/** Reports whether `value` is a Buffer. */
export function isNodeBuffer(value: object): boolean {
  return nodeBuffer !== undefined && Object.getPrototypeOf(value) === nodeBuffer.prototype;
}

/** Returns a Buffer of the same memory, or `bytes` itself if there is no Buffer. */
export function asNodeBuffer(bytes: Uint8Array<ArrayBuffer>): Uint8Array {
  return nodeBuffer?.from(bytes.buffer, bytes.byteOffset, bytes.length) ?? bytes;
}
