/** Codecs, which convert the values of a queue to bytes, and schemas, which validate them. */

import { requireThat } from "../../runtime/errors/argument-kinds.ts";
import { mustBe } from "../../runtime/errors/arguments.ts";
import { describe } from "../../runtime/errors/describe.ts";
import { hidesContent } from "../../runtime/errors/hidden-content.ts";
import { InvalidValueError } from "./errors.ts";

/** Converts values to bytes and back. Errors of either function are passed on to the caller. */
export interface Codec {
  /** The bytes to store for a value. */
  encode(value: unknown): Uint8Array;
  /** The value that the bytes stand for. */
  decode(bytes: Uint8Array): unknown;
}

/**
 * JSON in UTF-8, the default: readable by clients in every language. `encode` throws a TypeError
 * for a value that holds binary data (a typed array, a Buffer, an ArrayBuffer or a DataView), or a
 * part that JSON would empty, such as a Map, a Set, an Error, NaN, or an instance with private
 * fields or getters and no public field. Otherwise it works like `JSON.stringify`: it calls
 * `toJSON`, so a Date arrives as a string. It leaves out private fields, and properties that are
 * functions or `undefined`; in an array, these become `null`.
 */
export const json: Codec = {
  encode(value) {
    const text = JSON.stringify(value, refuseLosses) as string | undefined;
    if (text === undefined) throw new TypeError(`${describe(value)} has no JSON form`);
    return new TextEncoder().encode(text);
  },
  decode(bytes) {
    return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  },
};

const BINARY_ADVICE =
  "which JSON would turn into a plain object; convert it to base64 or to an array first, or open the queue with codec: bytes if each value is a Uint8Array";
const EMPTIED_ADVICE =
  "which JSON would store without its content; convert it first, give it a toJSON method, or use another codec";

/** A replacer for `JSON.stringify`, which has called `toJSON` already. */
function refuseLosses(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // The `toJSON` of a Buffer returns `{ type: "Buffer", data }`, and that of an invalid Date returns null.
  const mayBeBuffer = Object.getOwnPropertyDescriptor(value ?? {}, "type")?.value === "Buffer";
  const bytes = mayBeBuffer ? this[key] : value;
  if (isBinary(bytes)) throw refusal(key, bytes, BINARY_ADVICE);
  const part = value === null && tagOf(this[key]) === "Date" ? Number.NaN : value;
  if (isEmptied(part)) throw refusal(key, this[key], EMPTIED_ADVICE);
  return value;
}

function refusal(key: string, part: unknown, advice: string): TypeError {
  const place = key === "" ? "the value" : `the part ${JSON.stringify(key)} of the value`;
  return new TypeError(`json.encode: ${place} is ${describe(part)}, ${advice}`);
}

function isBinary(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return ArrayBuffer.isView(value) || ["ArrayBuffer", "SharedArrayBuffer"].includes(tagOf(value));
}

function isEmptied(value: unknown): boolean {
  if (typeof value === "number") return !Number.isFinite(value);
  if (typeof value !== "object" || value === null) return false;
  const tag = tagOf(value);
  if (tag === "Number") return isEmptied(value.valueOf());
  if ([Map, Set, Error].some((kind) => value instanceof kind || tag === kind.name)) return true;
  if (Array.isArray(value)) return false;
  return Object.keys(value).length === 0 && hidesContent(value);
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

/** Bytes as they are, for queues of `Uint8Array`. */
export const bytes: Codec = {
  encode(value) {
    if (!(value instanceof Uint8Array))
      throw new TypeError(mustBe("bytes.encode: value", "a Uint8Array", value));
    // The client may keep the payload until it has reconnected, while the caller may reuse its buffer at once.
    // `slice` of a Buffer would not copy.
    return new Uint8Array(value);
  },
  decode: (data) => new Uint8Array(data),
};

/**
 * A validator with the Standard Schema interface (standardschema.dev), as in zod, valibot and arktype. `In` is the
 * type that it accepts, `Out` the type that it returns.
 */
export interface Schema<In, Out = In> {
  /** The interface as the standard defines it. */
  readonly "~standard": {
    readonly validate: (value: unknown) => Checked<Out> | Promise<Checked<Out>>;
    readonly types?: { readonly input: In; readonly output: Out } | undefined;
  };
}

/** The result of a validation: a value, or the reasons for its rejection. */
type Checked<Out> =
  { readonly value: Out; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

export interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/**
 * Returns the value that `schema` returns for `value`.
 *
 * @throws {InvalidValueError} if the schema rejects it.
 */
export async function validate<In, Out>(schema: Schema<In, Out>, value: unknown): Promise<Out> {
  requireThat(
    schema?.["~standard"] !== undefined,
    "NatsQueue: schema",
    "a Standard Schema",
    schema,
  );
  const checked = await schema["~standard"].validate(value);
  if (checked.issues === undefined) return checked.value;
  throw new InvalidValueError(checked.issues.map(describeIssue));
}

function describeIssue({ message, path = [] }: Issue): string {
  const keys = path.map((step) => String(typeof step === "object" ? step.key : step));
  return keys.length === 0 ? message : `${keys.join(".")}: ${message}`;
}

/** A value that could not be processed. */
export interface FailedValue {
  /** The reason. */
  readonly error: string;
  /** The number of deliveries. */
  readonly attempts: number;
  /** The value as it was sent, for the codec of its queue. */
  readonly data: Uint8Array;
}

/** Returns the beginning of a reason: at most 1,000 characters, and at most `maxBytes` in a failed value. */
export function shortened(reason: string, maxBytes: number): string {
  let text = reason.slice(0, 1000);
  while (text !== "" && new TextEncoder().encode(JSON.stringify(text)).length > maxBytes)
    text = text.slice(0, Math.floor(text.length * 0.9));
  return text;
}

const NEWLINE = 10;

/** Encodes failed values: a line of JSON with the reason, then the bytes of the value. */
export const failedValues: Codec = {
  encode(value) {
    const { error, attempts, data } = value as FailedValue;
    const head = new TextEncoder().encode(`${JSON.stringify({ error, attempts })}\n`);
    const bytes = new Uint8Array(head.length + data.length);
    bytes.set(head);
    bytes.set(data, head.length);
    return bytes;
  },
  decode(bytes): FailedValue {
    const end = bytes.indexOf(NEWLINE);
    const head = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end)));
    return { ...head, data: new Uint8Array(bytes.subarray(end + 1)) };
  },
};
