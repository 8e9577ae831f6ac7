/** The test for byte arrays. */

/**
 * Reports whether `value` is a Uint8Array, also one of another realm. In Jest's jsdom, `instanceof`
 * is false for Buffers and for the results of TextEncoder.
 */
export function isBytes(value: unknown): value is Uint8Array {
  if (value instanceof Uint8Array) return true;
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
}
