// Values to send, with their transfer lists. Nothing here says what should happen to them: a plain Worker decides.

import { createSecretKey, subtle, X509Certificate } from "node:crypto";
import { openAsBlob } from "node:fs";
import { open } from "node:fs/promises";
import { BlockList } from "node:net";
import { createHistogram } from "node:perf_hooks";
import { rootCertificates } from "node:tls";
import { fileURLToPath } from "node:url";
import util from "node:util";
import { runInNewContext } from "node:vm";

export interface Sample {
  readonly value: unknown;
  readonly list?: readonly unknown[];
}

const FILE = fileURLToPath(import.meta.url);
const LARGE = 100_000;

const bytes = (length: number) => Uint8Array.from({ length }, (_, at) => at);
const copied = (make: () => unknown) => async (): Promise<Sample> => ({ value: await make() });
const foreign = (source: string) => copied(() => runInNewContext(source));

/** Makes a sample whose list is derived from its value, by default the value itself. */
function moved<T>(make: () => T | Promise<T>, listOf = (value: T): unknown[] => [value]) {
  return async (): Promise<Sample> => {
    const value = await make();
    return { value, list: listOf(value) };
  };
}

const itsBuffer = ({ buffer }: ArrayBufferView) => [buffer];

/** Returns `object` after `change`. */
async function after<T>(object: T | Promise<T>, change: (object: T) => unknown): Promise<T> {
  await change(await object);
  return object;
}

const moveAway = (object: unknown) =>
  structuredClone(object, { transfer: [object as ArrayBuffer] });

/** A port on which a message waits. */
function port(): MessagePort {
  const { port1, port2 } = new MessageChannel();
  port1.postMessage("hello");
  return port2;
}

function stream(): ReadableStream {
  return new ReadableStream({
    start(controller) {
      controller.enqueue("chunk");
      controller.close();
    },
  });
}

const wasmBytes = () => new Uint8Array(new WebAssembly.Memory({ initial: 2 }).buffer, 8, 4).fill(7);

function nested(depth: number): object {
  let value = {};
  for (let n = 0; n < depth; n++) value = { value };
  return value;
}

class Tagged {
  readonly [Symbol.toStringTag] = "Tagged";
  readonly inner: unknown;

  constructor(inner: unknown) {
    this.inner = inner;
  }
}

class Backwards extends Array<number> {
  override [Symbol.iterator]() {
    return [9].values();
  }
}

export const samples: Readonly<Record<string, () => Promise<Sample>>> = {
  "plain data": copied(() => ({ a: [1, -0, 2n, "é", null, undefined], b: new Date(5) })),
  "deep nesting": copied(() => nested(500)),
  "an array without a prototype": copied(() => Object.setPrototypeOf([1, 2], null)),
  "an array with its own iterator": copied(() => Backwards.of(1, 2)),
  "an object that only inherits from Map": copied(() =>
    Object.assign(Object.create(Map.prototype), { a: 1 }),
  ),
  "an object that only inherits from Date": copied(() => Object.create(Date.prototype)),
  "a Map of another realm": foreign("new Map([[new Date(1), new Set([/a/g, Object(1)])]])"),
  "a Map of another realm with a function": foreign("new Map([[1, () => {}]])"),
  "an error of another realm": foreign("new RangeError('far', { cause: 1 })"),
  "a typed array of another realm": foreign("Float64Array.of(1, 2)"),
  "a promise of another realm": foreign("({ later: Promise.resolve() })"),
  "a function": copied(() => ({ done() {} })),
  "a Blob": copied(() => new Blob(["text"])),
  "the Blob of a file": copied(() => openAsBlob(FILE)),
  "a KeyObject": copied(() => createSecretKey(bytes(16))),
  "a certificate": copied(() => new X509Certificate(rootCertificates[0] as string)),
  "a CryptoKey": copied(() => subtle.importKey("raw", bytes(16), "AES-GCM", true, ["encrypt"])),
  "a BlockList": copied(() => new BlockList()),
  "a histogram": copied(() => createHistogram()),
  "a DOMException": copied(() => [new DOMException("late", "TimeoutError")].map(String)),
  "a URL": copied(() => new URL("file:///a")),
  "a WebAssembly module": copied(
    () => new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)),
  ),
  "shared WebAssembly memory": copied(
    () => new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true }),
  ),
  "a view of shared memory": copied(() => new Uint8Array(new SharedArrayBuffer(4)).fill(3)),
  "a view of shared memory of another realm": copied(
    () => new Uint8Array(runInNewContext("new SharedArrayBuffer(4)") as ArrayBuffer),
  ),
  "a detached buffer": copied(() => after(new ArrayBuffer(8), moveAway)),
  "a view of a detached buffer": copied(() => after(bytes(8), (view) => moveAway(view.buffer))),
  "a port without a list": copied(() => ({ port: port() })),
  "a stream without a list": copied(stream),

  "an empty list": moved(
    () => bytes(4),
    () => [],
  ),
  "an empty buffer": moved(() => new ArrayBuffer(0)),
  "a small buffer": moved(() => bytes(8), itsBuffer),
  "a large buffer": moved(() => bytes(LARGE).subarray(5, 9), itsBuffer),
  "a large array of floats": moved(() => Float64Array.from(bytes(LARGE)), itsBuffer),
  "a large DataView": moved(() => new DataView(bytes(LARGE).buffer), itsBuffer),
  "a large WebAssembly memory": moved(
    () => new Uint8Array(new WebAssembly.Memory({ initial: 2 }).buffer),
    itsBuffer,
  ),
  "a large array that is not in its list": moved(
    () => bytes(3 * LARGE),
    () => [],
  ),
  "a pooled Buffer": moved(() => Buffer.from("text"), itsBuffer),
  "a pooled Buffer beside a port": moved(
    () => ({ text: Buffer.from("text"), port: port() }),
    (value) => [value.text.buffer, value.port],
  ),
  "WebAssembly memory in the list": moved(wasmBytes, itsBuffer),
  "shared memory in the list": moved(() => new Uint8Array(new SharedArrayBuffer(4)), itsBuffer),
  "a buffer of another realm": moved<Uint8Array>(
    () => runInNewContext(`new Uint8Array(${LARGE}).fill(1)`),
    itsBuffer,
  ),
  "a buffer that is listed twice": moved(
    () => bytes(LARGE),
    ({ buffer }) => [buffer, buffer],
  ),
  "a listed buffer that the value does not have": moved(
    () => ({ a: 1 }),
    () => [new ArrayBuffer(LARGE)],
  ),
  "a listed buffer that is detached": moved(
    () => after(bytes(8), (view) => moveAway(view.buffer)),
    itsBuffer,
  ),
  "a typed array in the list": moved(() => bytes(8)),
  "a plain object in the list": moved(() => ({ a: 1 })),
  "a number in the list": moved(
    () => ({ a: 1 }),
    () => [1],
  ),
  "a Blob in the list": moved(() => new Blob(["text"])),
  "a port": moved(port),
  "a port in an object with a tag": moved(
    () => new Tagged(port()),
    ({ inner }) => [inner],
  ),
  "a port in a Map of another realm": moved<Map<number, unknown>>(
    () => runInNewContext("new Map([[1, port]])", { port: port() }),
    (map) => [map.get(1)],
  ),
  "a port that was transferred earlier": moved(() => after(port(), moveAway)),
  "a readable stream": moved(stream),
  "a writable stream": moved(() => new WritableStream()),
  "a transform stream": moved(() => new TransformStream()),
  "a locked stream": moved(() => after(stream(), (each) => each.getReader())),
  "a transform stream with a writer": moved(() =>
    after(new TransformStream(), (each) => each.writable.getWriter()),
  ),
  "a FileHandle": moved(() => open(FILE)),
  "a closed FileHandle": moved(() => after(open(FILE), (file) => file.close())),
  "a transferable AbortSignal": moved(() =>
    util.transferableAbortSignal(new AbortController().signal),
  ),
};
