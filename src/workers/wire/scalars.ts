/**
 * Values that fit into a slot without a block of memory: numbers, booleans, null, undefined, 64-bit bigints
 * and short strings; and an array with one such value, which is what most calls take and return.
 *
 * Invariant: the first word of the slot is the type, and none of these types refers to memory.
 */

/** A 32-bit integer, in the next word. */
export const INTEGER = 1;
const DOUBLE = 2;
const UNDEFINED = 3;
const NULL = 4;
const FALSE = 5;
const TRUE = 6;
/** A 64-bit integer, in the next two words. */
const BIGINT = 7;
/**
 * A string of up to 12 characters, one byte each, in the next three words. The type is this plus the length.
 */
const SHORT_STRING = 32;
const MAX_CHARACTERS = 12;
/** Added to the type of a value that is the only element of an array. */
const IN_ARRAY = 64;

const scratch = new ArrayBuffer(16);
const double = new Float64Array(scratch, 0, 1);
const long = new BigInt64Array(scratch, 0, 1);
const scratchWords = new Int32Array(scratch);
const characters = new Uint8Array(scratch);

export function putNumber(value: number, slots: Int32Array, at: number): void {
  if ((value | 0) === value && !Object.is(value, -0)) {
    slots[at] = INTEGER;
    slots[at + 1] = value;
    return;
  }
  double[0] = value;
  putWords(DOUBLE, slots, at);
}

/** Puts `value` into the slot at `at` if it fits. Returns whether it does. */
export function putScalar(value: unknown, slots: Int32Array, at: number): boolean {
  switch (typeof value) {
    case "number":
      putNumber(value, slots, at);
      return true;
    case "string":
      return putString(value, slots, at);
    case "boolean":
      slots[at] = value ? TRUE : FALSE;
      return true;
    case "undefined":
      slots[at] = UNDEFINED;
      return true;
    case "bigint":
      long[0] = value;
      if (long[0] !== value) return false;
      putWords(BIGINT, slots, at);
      return true;
    default:
      if (value !== null) return isArrayOfOne(value) && putInArray(value[0], slots, at);
      slots[at] = NULL;
      return true;
  }
}

function isArrayOfOne(value: unknown): value is readonly unknown[] {
  if (!Array.isArray(value) || value.length !== 1) return false;
  return Object.getPrototypeOf(value) === Array.prototype && Object.keys(value).length === 1;
}

function putInArray(value: unknown, slots: Int32Array, at: number): boolean {
  if (typeof value === "object" && value !== null) return false;
  if (!putScalar(value, slots, at)) return false;
  slots[at] = (slots[at] as number) + IN_ARRAY;
  return true;
}

function putString(value: string, slots: Int32Array, at: number): boolean {
  const { length } = value;
  if (length > MAX_CHARACTERS) return false;
  for (let i = 0; i < length; i++) {
    const code = value.charCodeAt(i);
    if (code > 255) return false;
    characters[i] = code;
  }
  putWords(SHORT_STRING + length, slots, at);
  return true;
}

function putWords(type: number, slots: Int32Array, at: number): void {
  slots[at] = type;
  slots[at + 1] = scratchWords[0] as number;
  slots[at + 2] = scratchWords[1] as number;
  slots[at + 3] = scratchWords[2] as number;
}

function takeWords(slots: Int32Array, at: number): void {
  scratchWords[0] = slots[at + 1] as number;
  scratchWords[1] = slots[at + 2] as number;
  scratchWords[2] = slots[at + 3] as number;
}

/** Returns the value in the slot at `at`, which must hold one of these types. */
export function takeScalar(slots: Int32Array, at: number): unknown {
  const type = slots[at] as number;
  return type < IN_ARRAY ? valueOf(type, slots, at) : [valueOf(type - IN_ARRAY, slots, at)];
}

function valueOf(type: number, slots: Int32Array, at: number): unknown {
  switch (type) {
    case INTEGER:
      return slots[at + 1];
    case DOUBLE:
      takeWords(slots, at);
      return double[0];
    case UNDEFINED:
      return undefined;
    case NULL:
      return null;
    case FALSE:
      return false;
    case TRUE:
      return true;
    case BIGINT:
      takeWords(slots, at);
      return long[0];
    default:
      takeWords(slots, at);
      return stringOf(type - SHORT_STRING);
  }
}

function stringOf(length: number): string {
  let value = "";
  for (let i = 0; i < length; i++) value += String.fromCharCode(characters[i] as number);
  return value;
}
