// The default codec refuses bytes and what JSON would empty, and is JSON otherwise.

import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { json } from "../../../src/extras/nats/codec.ts";

const decoded = (value: unknown) => json.decode(json.encode(value));

class Money {
  readonly #cents = 5;
  get cents() {
    return this.#cents;
  }
}

class Cache extends Map<number, number> {
  readonly limit = 5;
  override get [Symbol.toStringTag]() {
    return "Cache";
  }
}

it.each<[string, unknown]>([
  ["a Set", new Set([1])],
  ["a Map with a property", Object.assign(new Map([[1, 2]]), { name: "sizes" })],
  ["an Error with a code", Object.assign(new Error("why"), { code: 7 })],
  ["a DOMException", new DOMException("why")],
  ["a subclass of Map with a tag and a field", new Cache([[1, 2]])],
  ["an instance with only private fields and getters", new Money()],
  ["an object with only inherited properties", Object.create({ a: 1 })],
  ["a WeakMap", new WeakMap()],
  ["an iterator", [1].values()],
  ["Headers", new Headers({ a: "1" })],
  ["a RegExp", /a/],
  ["a promise", Promise.resolve(1)],
  ["URLSearchParams", new URLSearchParams("a=1")],
  ["NaN", Number.NaN],
  ["a boxed NaN", Object(Number.NaN)],
  ["an infinity", -Infinity],
  ["an invalid Date", new Date(Number.NaN)],
  ["a Set from toJSON", { toJSON: () => new Set([1]) }],
])("refuses %s at any depth", (_name, part) => {
  expect(() => json.encode(part)).toThrow(/^json.encode: the value is .*without its content/);
  expect(() => json.encode([{ tags: part }])).toThrow('the part "tags" of the value');
  expect(() => json.encode({ list: [1, part] })).toThrow(TypeError);
});

it.each<[string, unknown]>([
  ["a Uint8Array", Uint8Array.of(7)],
  ["an empty Uint8Array", new Uint8Array(0)],
  ["a Float16Array", Float16Array.of(0.5)],
  ["a BigInt64Array", BigInt64Array.of(7n)],
  ["a Buffer", Buffer.from("a")],
  ["an ArrayBuffer", new ArrayBuffer(1)],
  ["a SharedArrayBuffer", new SharedArrayBuffer(1)],
  ["a DataView", new DataView(new ArrayBuffer(1))],
  ["an ArrayBuffer with a property", Object.assign(new ArrayBuffer(1), { name: "a" })],
  ["a typed array of another realm", runInNewContext("Int32Array.of(7)")],
  ["a Buffer from toJSON", { toJSON: () => Buffer.from("a") }],
])("refuses %s at any depth, and says how to send bytes", (_name, part) => {
  expect(() => json.encode(part)).toThrow(/^json.encode: the value is .*base64.*codec: bytes/);
  expect(() => json.encode([{ file: part }])).toThrow(/the part "file" of the value.*base64/);
  expect(() => json.encode({ list: [1, part] })).toThrow(TypeError);
});

it("names the bytes that a toJSON method has returned", () => {
  expect(() => json.encode({ a: { toJSON: () => new Uint8Array(1) } })).toThrow(
    /value is [^,]*Uint8Array/,
  );
});

it("calls a getter once", () => {
  let calls = 0;
  expect(
    decoded([
      {
        get type() {
          return ++calls;
        },
      },
    ]),
  ).toEqual([{ type: 1 }]);
  expect(calls).toBe(1);
});

it("reads no property that JSON does not read", () => {
  const get = (target: object, key: string) =>
    key === "type" ? expect.unreachable() : Reflect.get(target, key);
  expect(decoded([new Proxy({ a: 1 }, { get })])).toEqual([{ a: 1 }]);
});

it("accepts bytes that have a toJSON method of the program's", () => {
  const withJson = (data: Uint8Array) => Object.assign(data, { toJSON: () => data.toBase64() });
  expect(decoded([Uint8Array.of(7), Buffer.of(7)].map(withJson))).toEqual(["Bw==", "Bw=="]);
});

it("decodes the bytes that earlier releases have stored, and can send them on", () => {
  const stored = '[{"0":7},{"type":"Buffer","data":[7]}]';
  const value = json.decode(Buffer.from(stored));
  expect(value).toEqual([{ 0: 7 }, { type: "Buffer", data: [7] }]);
  expect(new TextDecoder().decode(json.encode(value))).toBe(stored);
});

it("keeps every JSON value", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(new TextDecoder().decode(json.encode(value))).toBe(JSON.stringify(value));
    }),
  );
});

it("calls toJSON, and accepts instances and optional properties", () => {
  class Ping {}
  const tags = Object.assign(new Set(["a"]), { toJSON: () => ["a"] });
  const value = { at: new Date(0), url: new URL("a:b"), tags, ping: new Ping(), note: undefined };
  expect(decoded(value)).toEqual({
    at: "1970-01-01T00:00:00.000Z",
    url: "a:b",
    tags: ["a"],
    ping: {},
  });
});

it("accepts empty objects that have nothing to lose", () => {
  class Ping {
    get [Symbol.toStringTag]() {
      return "Ping";
    }
  }
  const values = [new Ping(), Object.create(null)];
  expect(decoded(values)).toEqual([{}, {}]);
});
