// What the context of a call of `map` or `retry` does depends neither on when it is first used, nor on how the function is declared.

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { keyOf, outcomeOf, programs, uses } from "./call-programs.ts";

const plain = { declaration: "plain" } as const;

it("touching every context early changes no outcome", () =>
  fc.assert(
    fc.property(programs, keyOf(uses), async (program, touch) => {
      const untouched = await outcomeOf(program, plain);
      expect(await outcomeOf(program, { ...plain, touch })).toEqual(untouched);
    }),
    { numRuns: 300 },
  ));

it("declaring the function differently changes no outcome", () =>
  fc.assert(
    fc.property(programs, keyOf(uses), async (program, touch) => {
      const expected = await outcomeOf(program, { ...plain, touch });
      for (const declaration of ["default", "rest"] as const)
        expect(await outcomeOf(program, { declaration, touch })).toEqual(expected);
    }),
    { numRuns: 100 },
  ));

it("a context ends with its parent or a failed attempt, and after delivery only with its parent", () =>
  fc.assert(
    fc.property(programs, async (program) => {
      const { calls } = await outcomeOf(program, plain);
      for (const { fate, end, parentEnd } of calls) {
        if (fate === "delivered") expect(end).toBe(parentEnd);
        else if (fate === "failed" || parentEnd !== "open") expect(end).not.toBe("open");
      }
    }),
    { numRuns: 150 },
  ));
