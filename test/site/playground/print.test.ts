// The playground's console prints as Node's does, unless it raises a doubt.

import { Console } from "node:console";
import { PassThrough } from "node:stream";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { consoleOf } from "../../../site/playground/print.ts";
import { background, chan, Mutex, WaitGroup } from "../../../src/index.ts";

type Method = "log" | "table" | "dir" | "assert" | "group";

/** Returns whether the playground vouches for the output of this call. */
function check(method: Method, values: readonly unknown[]): boolean {
  let [text, isSure] = ["", true];
  const ours = consoleOf({ print: (line) => (text += `${line}\n`), doubt: () => (isSure = false) });
  Reflect.apply((ours as Console)[method], ours, values);
  if (!isSure) return false;
  const stdout = new PassThrough({ encoding: "utf8" });
  Reflect.apply(new Console({ stdout })[method], undefined, values);
  expect(text).toBe(stdout.read() ?? "");
  return true;
}

const value = fc.anything({
  maxKeys: 7,
  maxDepth: 4,
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withNullPrototype: true,
  withSparseArray: true,
  withTypedArray: true,
});

it.for(["log", "table", "dir", "group"] as const)("console.%s of any value", async (method) => {
  let sure = 0;
  await fc.assert(
    fc.property(value, (each) => void (sure += Number(check(method, [each])))),
    { numRuns: 1000 },
  );
  expect(sure).toBeGreaterThan(50);
});

it("fills placeholders", async () => {
  const format = fc.constantFrom(..."sdifoOc%x".split("").map((letter) => `a %${letter} b`));
  const primitive = fc.oneof(
    fc.double(),
    fc.string(),
    fc.bigInt(),
    fc.constantFrom(null, undefined, true, -0),
  );
  await fc.assert(
    fc.property(format, primitive, (...values) => void check("log", values)),
    { numRuns: 500 },
  );
});

it("vouches for a value only while it fits on Node's line", () => {
  const texts = Array.from({ length: 30 }, (_, n) => "x".repeat(50 + n));
  const values = texts.flatMap((text) => [[text], { a: text }, [[text, 1]], new Map([[1, text]])]);
  expect(new Set(values.map((each) => check("log", [each])))).toEqual(new Set([true, false]));
});

class Point {
  x = 1;
}

it.for([
  [[1, 2, 3], { a: [{ b: 1 }] }, new Point(), new Date(0), Symbol("a")],
  [chan(1), new Mutex(), { group: new WaitGroup() }, background()],
])("vouches for everyday values: %s", (values) => {
  expect(check("log", values)).toBe(true);
});

it.for([
  [new Error("a")],
  [Promise.resolve(1)],
  [Point],
  [new Uint8Array(1)],
  [Object.assign([1], { a: 1 })],
  [
    {
      get a(): number {
        return 1;
      },
    },
  ],
])("doubts %s", (values) => {
  expect(check("log", values)).toBe(false);
});
