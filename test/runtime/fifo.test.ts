/** The FIFO queue, against an array. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Fifo } from "../../src/runtime/fifo.ts";
import { collectGarbage } from "./garbage.ts";

describe("a Fifo", () => {
  it("behaves like an array", async () => {
    const step = fc.constantFrom("push", "push", "unshift", "shift", "shift");
    const agrees = fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
      const fifo = new Fifo<number>();
      const model: number[] = [];
      for (const [n, name] of steps.entries()) {
        if (name === "shift") expect(fifo.shift()).toBe(model.shift());
        else for (const queue of [fifo, model]) queue[name](n);
        expect(fifo.at(n % 5)).toBe(model[n % 5]);
      }
      expect(fifo.takeAll()).toEqual(model);
      expect(fifo.length).toBe(0);
    });
    await fc.assert(agrees);
  });

  it("does not keep a removed value alive", async () => {
    const fifo = new Fifo<object>();
    fifo.push({});
    fifo.push({});
    const removed = new WeakRef(fifo.shift() as object);
    await collectGarbage();
    expect([removed.deref(), fifo.length]).toEqual([undefined, 1]);
  });
});
