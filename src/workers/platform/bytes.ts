/**
 * Conversions between strings and bytes, by the fastest way that the platform has, and the Buffer of Node, Bun and Deno.
 * That arrives as a Buffer if the receiving platform has one, else as a Uint8Array.
 */

/** Methods of Node's Buffer, which Bun and Deno have too. */
interface Latin1 {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, offset: number, length: number): number;
}

// The prototype's methods work on any byte array. Absent in a browser.
const latin1: Latin1 | undefined = (globalThis as { Buffer?: { prototype: Latin1 } }).Buffer
  ?.prototype;

/** A number of arguments that every engine accepts. */
const MAX_ARGUMENTS = 4096;

/** Returns the string whose character codes are the bytes from `start` to `end`. */
export function stringOf(bytes: Uint8Array, start: number, end: number): string {
  if (latin1?.latin1Slice !== undefined) return latin1.latin1Slice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; at += MAX_ARGUMENTS) {
    const chunk = bytes.subarray(at, Math.min(end, at + MAX_ARGUMENTS));
    text += String.fromCharCode.apply(null, chunk as unknown as number[]);
  }
  return text;
}

/** Writes the character codes of `text`, all below 256, to `bytes` from `at`. */
export function writeString(text: string, bytes: Uint8Array, at: number): void {
  if (latin1?.latin1Write !== undefined) {
    latin1.latin1Write.call(bytes, text, at, text.length);
    return;
  }
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
}

interface BufferClass {
  readonly prototype: Uint8Array;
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
