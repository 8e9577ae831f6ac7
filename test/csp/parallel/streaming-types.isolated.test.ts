// The types of async generator functions on workers, and that other functions keep theirs. The compiler checks them.

import { expectTypeOf, it } from "vitest";
import {
  type ParallelFunction,
  type ParallelGeneratorFunction,
  type ParallelResult,
  parallel,
  type SharedChan,
  sharedChan,
} from "../../../src/csp/parallel/index.ts";
import { go } from "../../../src/index.ts";

const { url } = import.meta;

it("a generator keeps the types of its values, all of which must be able to cross", () => {
  const ask = parallel(url, async function* (n: number) {
    const answer: boolean = yield n;
    return String(answer);
  });
  expectTypeOf(ask).toEqualTypeOf<
    ParallelGeneratorFunction<[n: number], number, string, boolean>
  >();
  // @ts-expect-error A generator is not a goroutine.
  expectTypeOf(() => go(ask, 1)).toBeFunction();

  type Gives<Y, R = void, N = unknown> = () => AsyncGenerator<Y, R, N>;
  const any = async function* () {} as never;
  // @ts-expect-error An argument cannot cross.
  parallel(url, any as (callback: () => void) => AsyncGenerator<number>);
  // @ts-expect-error A yielded value cannot cross.
  parallel(url, any as Gives<symbol>);
  // @ts-expect-error The result cannot cross.
  parallel(url, any as Gives<unknown, symbol>);
  // @ts-expect-error The argument of `next` cannot cross.
  parallel(url, any as Gives<number, void, symbol>);
});

it("other functions are not taken for generators", () => {
  expectTypeOf(parallel(url, () => sharedChan<number>())).toEqualTypeOf<
    ParallelFunction<[], SharedChan<number>>
  >();
  expectTypeOf(parallel(url, () => JSON.parse("1")))
    .toHaveProperty("until")
    .returns.toEqualTypeOf<Promise<ReturnType<typeof JSON.parse>>>();
  expectTypeOf(parallel(url, (): never => process.exit())).toEqualTypeOf<
    ParallelFunction<[], never>
  >();
  const fromContext: ParallelFunction<[number], { kind: "a"; n: number }> = parallel(url, (n) => ({
    kind: "a",
    n,
  }));
  expectTypeOf(fromContext).toBeFunction();
});

it("generic code sees an ordinary parallel function", () => {
  expectTypeOf<Parameters<typeof parallel>>().toEqualTypeOf<
    [module: string, fn: (...args: unknown[]) => unknown]
  >();
  expectTypeOf<ReturnType<typeof parallel>>().toEqualTypeOf<ParallelFunction<unknown[], unknown>>();
  const wrap = <A extends unknown[], R>(
    fn: Parameters<typeof parallel<A, R>>[1],
  ): ParallelFunction<A, ParallelResult<R>> => parallel(url, fn);
  const replacement: typeof parallel = (module, fn) => parallel(module, fn);
  expectTypeOf([wrap, replacement]).items.toBeFunction();
});
