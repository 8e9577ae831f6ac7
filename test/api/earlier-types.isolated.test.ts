// Uses of the types that compiled with earlier releases, and that the tests of those releases lack. The compiler checks them.

import { expect, expectTypeOf, it } from "vitest";
import { type Attempt, merge, retry, type Stream } from "../../src/csp/pipeline/index.ts";
import { type Chan, type Context, chan } from "../../src/index.ts";
import { SharedBarrier } from "../../src/threading/os/index.ts";

it("an Attempt gets a context, and can be called without one", async () => {
  const plain: Attempt<number> = (attempt) => attempt;
  const wrapped: Attempt<number> = (attempt) => plain(attempt);
  const withContext: Attempt<number> = (attempt, ctx) => {
    expectTypeOf(ctx).toEqualTypeOf<Context>();
    return wrapped(attempt, ctx);
  };
  expectTypeOf<(attempt: number, ctx: Context) => number>().toExtend<Attempt<number>>();
  expect(await retry(withContext)).toBe(1);
});

it("merge takes the type of its values, or those of its sources", async () => {
  const mergeNumbers: typeof merge<number> = merge;
  expectTypeOf<ReturnType<typeof merge<number>>>().toEqualTypeOf<Stream<number>>();
  expect(await mergeNumbers([[1]])).toEqual([1]);

  const [numbers, texts] = [chan<number>(), chan<string>()];
  await using inferred = merge([numbers, texts]);
  await using explicit = merge<Chan<number> | Chan<string>>([numbers, texts]);
  expectTypeOf(inferred).toEqualTypeOf<Stream<number | string>>();
  expectTypeOf(explicit).toEqualTypeOf<Stream<number | string>>();
  // @ts-expect-error A number is not a source.
  expect(() => merge([1])).toThrow("merge");
});

it("the inferred arguments of SharedBarrier have a timeout in second or in third place", () => {
  const forms: ConstructorParameters<typeof SharedBarrier>[] = [[2], [2, 100], [2, undefined, 100]];
  expect(forms.map((args) => new SharedBarrier(...args).parties)).toEqual([2, 2, 2]);
});
