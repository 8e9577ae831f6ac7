/**
 * The format of packed values: tags and lengths, like MessagePack's, for exactly the values that JavaScript
 * distinguishes. This file is its complete description.
 *
 * Invariants:
 * - A value begins with its tag. Lengths and indices are 32-bit varints.
 * - In a graph, objects are numbered in the order in which they begin, and `visited` refers to an earlier one by
 *   its number. Outside a graph, no object occurs twice.
 */

export const TAG = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  /** A 32-bit zigzag varint. */
  integer: 4,
  /** Eight bytes. */
  double: 5,
  /** The length, then hexadecimal digits. */
  bigint: 6,
  negativeBigint: 7,
  /** The length, then one byte per character. */
  latin1: 8,
  /** The length, a byte of padding if the position is odd, then two bytes per character, the low one first. */
  utf16: 9,
  /** A Uint8Array outside a graph: the length, then the bytes. */
  bytes: 10,
  /** The length, then the values. */
  array: 11,
  /** The number of keys, then alternating keys and values. */
  object: 12,
  /** A shared object: its index among the attachments. */
  shared: 13,
  /** A graph follows. */
  graph: 14,
  /** A repeated reference: the number of the object. */
  visited: 15,
  /**
   * An array with gaps or other properties: its length, the number of keys, then alternating keys and values.
   */
  sparse: 16,
  /** The size, then alternating keys and values. */
  map: 17,
  /** The size, then the values. */
  set: 18,
  /** The time, as a value. */
  date: 19,
  /** The source and the flags, as values. */
  regexp: 20,
  /**
   * The index of the kind in ERRORS; the name, the message and the key of the class, as values; and the number of
   * other parts. Then, for each: its key, its value, and whether it is enumerable.
   */
  error: 21,
  /** The primitive value of a Number, String, Boolean or BigInt object. */
  boxed: 22,
  /** An ArrayBuffer: the length, then the bytes. */
  buffer: 23,
  /** A resizable ArrayBuffer: its maximum length, its length, then the bytes. */
  resizable: 24,
  /** The index of the class in VIEWS, the byte offset, the length in elements, and the buffer, as a value. */
  view: 25,
  /** An object that only the platform can carry: its index among the attachments. */
  platform: 26,
  /** A Buffer: the length, then the bytes. */
  nodeBuffer: 27,
  /** An object whose keys later objects can refer to: the number of keys, the keys, then the values. */
  newShape: 28,
  /** An object with the keys of an earlier `newShape`: the number of that, then the values. */
  shaped: 29,
  /** A bigint of 64 bits: eight bytes. */
  int64: 30,
} as const;

/** The kinds of errors: standard classes, then errors that exist once. */
export const ERRORS: readonly string[] = [
  "Error",
  "EvalError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
  "TypeError",
  "URIError",
  "AggregateError",
  "SuppressedError",
  "DOMException",
  "Canceled",
  "DeadlineExceeded",
];

/** The classes of views of an ArrayBuffer. */
export const VIEWS: readonly string[] = [
  "DataView",
  "Int8Array",
  "Uint8Array",
  "Uint8ClampedArray",
  "Int16Array",
  "Uint16Array",
  "Int32Array",
  "Uint32Array",
  "Float16Array",
  "Float32Array",
  "Float64Array",
  "BigInt64Array",
  "BigUint64Array",
  "Buffer",
];
