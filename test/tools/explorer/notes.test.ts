// The notes on the functions that preemption leaves atomic.

import { expect, it } from "vitest";
import { withoutTypes } from "../../../src/tools/compiler/sucrase.ts";
import { atomicNote, loopingAt } from "../../../src/tools/explorer/notes.ts";
import { plainFunctionsIn } from "../../../src/tools/explorer/plain-functions.ts";

it.for([
  ["function visit() { count++; }", 1],
  ["wg.go(() => (count += 1));", 1],
  ["const add = (k) => seen.set(k, seen.get(k) + 1);", 1],
  ["function wait() { while (flag); }", 1],
  ["function* work() { for (const job of jobs) yield* send(c, job); }", 1],
  ["class Account { pay(n) { this.balance -= n; } }", 1],
  ["class Seat { constructor() { this.id = nextId++; } }", 1],
  ["async function outer() { return () => count--; }", 1],
  ["function outer() { return async () => count++; }", 0],
  ["async function* work() { for (;;) count++; }", 0],
  ["function read(n = 1) { const sum = count + n; console.log(a.b); return sum; }", 0],
  ["class Seat { constructor(readonly id: number) { this.isFree = true; } }", 0],
  ["export enum State { Thinking, Eating }", 0],
] as const)("%s has %i plain functions that assign or loop", ([source, count]) => {
  expect(plainFunctionsIn(withoutTypes(source))).toHaveLength(count);
});

it("finds the innermost plain function around a loop", () => {
  const functions = plainFunctionsIn(`function outer() {
      for (;;) {
        const inner = () => {
          while (flag) [1].map(() => count++);
        };
      }
    }
    while (flag);`);
  expect([2, 4, 8].map((line) => loopingAt(functions, line)?.line)).toEqual([1, 3, undefined]);
});

it("lists at most five places, each once, and counts the others", () => {
  const listed = (places: string) => atomicNote(places.split("")).split("\n  ").slice(1);
  expect(atomicNote([])).toBe("");
  expect(listed("aabcde")).toEqual("abcde".split(""));
  expect(listed("abcdefg")).toEqual([..."abcde".split(""), "(and 2 more)"]);
});

it("puts the functions that write to outer variables first", () => {
  const functions = plainFunctionsIn(`function sum(all) { let n = 0; for (const x of all) n += x; }
    function pad(text) { text += " "; }
    wg.go(() => count++);
    class Account { pay(n) { this.balance -= n; } }`);
  expect(functions.map(({ line }) => line)).toEqual([3, 4, 1, 2]);
});
