// Arithmetic of power series, after Go's test/chan/powser1.go. Each operation starts goroutines that read its operands,
// and returns at once with the series that they fill. The goroutines of a product form a tree that grows with each
// term.
//
// In the comments, U = u + x*UU, where u is the first coefficient of the series U.

import { op } from "../../runtime/kinds.ts";
import { type Both, either, type T } from "../kinds.ts";
import { emptySeries, type Series, type SeriesOperations, seriesOperations } from "./series.ts";

/** Arithmetic of coefficients. */
export interface Coefficients<C> {
  /** The end of a series; a valid argument only for isFinis. */
  readonly finis: C;
  isFinis(c: C): boolean;
  isZero(c: C): boolean;
  of(numerator: number, denominator?: number): C;
  add(a: C, b: C): C;
  multiply(a: C, b: C): C;
  negate(a: C): C;
  invert(a: C): C;
}

export interface PowerSeries<C> extends Pick<SeriesOperations<C>, "get" | "split"> {
  /** c + c*x + c*x^2 ... */
  repeat(c: C): Series<C>;
  /** c + x*U */
  shift(c: C, u: Series<C>): Series<C>;
  add(u: Series<C>, v: Series<C>): Series<C>;
  scale(c: C, u: Series<C>): Series<C>;
  subtract(u: Series<C>, v: Series<C>): Series<C>;
  multiply(u: Series<C>, v: Series<C>): Series<C>;
  differentiate(u: Series<C>): Series<C>;
  integrate(constant: C, u: Series<C>): Series<C>;
  /** (1 + x)^c */
  binomial(c: C): Series<C>;
  /** 1 / U */
  reciprocal(u: Series<C>): Series<C>;
  /** exp(U), where the constant term of U is treated as zero. */
  exponential(u: Series<C>): Series<C>;
  /** U(V), where the constant term of V is treated as zero. */
  substitute(u: Series<C>, v: Series<C>): Series<C>;
  /** U(c * x^n) */
  substituteMonomial(u: Series<C>, c: C, n: number): Series<C>;
}

export function powerSeries<C>(t: T, k: Coefficients<C>): PowerSeries<C> {
  const { get, get2, put, copy, split, splitInto } = seriesOperations<C>(t);
  const { finis } = k;
  const [zero, one] = [k.of(0), k.of(1)];

  function filledBy(filler: Both<[Series<C>]>): Series<C> {
    const z = emptySeries<C>();
    t.go(filler, z);
    return z;
  }

  const repeat = (c: C) =>
    filledBy(
      either(function* (z) {
        for (;;) yield* put(c, z);
      }),
    );

  const shift = (c: C, u: Series<C>) =>
    filledBy(
      either(function* (z) {
        yield* put(c, z);
        yield* copy(u, z);
      }),
    );

  const add = (u: Series<C>, v: Series<C>) =>
    filledBy(
      either(function* (z) {
        for (;;) {
          yield* op.recv(z.request);
          const [a, b] = yield* get2(u, v);
          const [endA, endB] = [k.isFinis(a), k.isFinis(b)];
          yield* op.send(z.term, endA ? b : endB ? a : k.add(a, b));
          if (endA || endB) return yield* copy(endA ? v : u, z);
        }
      }),
    );

  const scale = (c: C, u: Series<C>) =>
    filledBy(
      either(function* (z) {
        for (;;) {
          yield* op.recv(z.request);
          const a = yield* get(u);
          if (k.isFinis(a)) break;
          yield* op.send(z.term, k.multiply(c, a));
        }
        yield* op.send(z.term, finis);
      }),
    );

  const subtract = (u: Series<C>, v: Series<C>) => add(u, scale(k.negate(one), v));

  // U*V = u*v + x*(u*VV + v*UU) + x*x*UU*VV
  function rest(a: C, b: C, u: Series<C>, v: Series<C>) {
    const [u1, u2] = split(u);
    const [v1, v2] = split(v);
    return { cross: add(scale(a, v1), scale(b, u1)), product: () => multiply(u2, v2) };
  }
  const multiply = (u: Series<C>, v: Series<C>): Series<C> =>
    filledBy(
      either(function* (z) {
        yield* op.recv(z.request);
        const [a, b] = yield* get2(u, v);
        if (k.isFinis(a) || k.isFinis(b)) return yield* op.send(z.term, finis);
        yield* op.send(z.term, k.multiply(a, b));
        const { cross, product } = rest(a, b, u, v);
        yield* op.recv(z.request);
        yield* op.send(z.term, yield* get(cross));
        yield* copy(add(cross, product()), z);
      }),
    );

  const differentiate = (u: Series<C>) =>
    filledBy(
      either(function* (z) {
        yield* op.recv(z.request);
        let a = yield* get(u);
        for (let i = 1; !k.isFinis(a); i++) {
          a = yield* get(u);
          if (k.isFinis(a)) break;
          yield* op.send(z.term, k.multiply(k.of(i), a));
          yield* op.recv(z.request);
        }
        yield* op.send(z.term, finis);
      }),
    );

  const integrate = (constant: C, u: Series<C>) =>
    filledBy(
      either(function* (z) {
        yield* put(constant, z);
        for (let i = 1; ; i++) {
          yield* op.recv(z.request);
          const a = yield* get(u);
          if (k.isFinis(a)) break;
          yield* op.send(z.term, k.multiply(k.of(1, i), a));
        }
        yield* op.send(z.term, finis);
      }),
    );

  function* binomialTerms(c: C): Generator<C, void> {
    let [term, exponent] = [one, c];
    for (let n = 1; !k.isZero(term); n++) {
      yield term;
      term = k.multiply(k.multiply(term, exponent), k.of(1, n));
      exponent = k.add(exponent, k.negate(one));
    }
    yield finis;
  }
  const binomial = (c: C) =>
    filledBy(
      either(function* (z) {
        for (const term of binomialTerms(c)) yield* put(term, z);
      }),
    );

  // Z = 1/U: z = 1/u, and ZZ = -UU*(z + x*ZZ)/u, which is defined in terms of itself.
  function restOfReciprocal(z0: C, u: Series<C>): Series<C> {
    const [fed, out] = [emptySeries<C>(), emptySeries<C>()];
    splitInto(multiply(scale(k.negate(z0), u), shift(z0, fed)), [fed, out]);
    return out;
  }
  const reciprocal = (u: Series<C>) =>
    filledBy(
      either(function* (z) {
        yield* op.recv(z.request);
        const z0 = k.invert(yield* get(u));
        yield* op.send(z.term, z0);
        yield* copy(restOfReciprocal(z0, u), z);
      }),
    );

  // Z = exp(U) is the integral of Z*U', which is defined in terms of itself.
  const exponential = (u: Series<C>) => {
    const [fed, out] = [emptySeries<C>(), emptySeries<C>()];
    splitInto(integrate(one, multiply(fed, differentiate(u))), [fed, out]);
    return out;
  };

  // U(V) = u + VV*UU(V), times x
  const substitute = (u: Series<C>, v: Series<C>): Series<C> => {
    const [head, tail] = split(v);
    return filledBy(
      either(function* (z) {
        yield* op.recv(z.request);
        const a = yield* get(u);
        yield* op.send(z.term, a);
        if (k.isFinis(a)) return;
        if (k.isFinis(yield* get(head))) return yield* put(finis, z);
        yield* copy(multiply(head, substitute(u, tail)), z);
      }),
    );
  };

  const substituteMonomial = (u: Series<C>, c: C, n: number) =>
    filledBy(
      either(function* (z) {
        for (let power = one; ; power = k.multiply(power, c)) {
          yield* op.recv(z.request);
          const a = yield* get(u);
          if (k.isFinis(a)) return yield* op.send(z.term, finis);
          yield* op.send(z.term, k.multiply(a, power));
          for (let i = 1; i < n; i++) yield* put(zero, z);
        }
      }),
    );

  return {
    ...{ get, split, repeat, shift, add, scale, subtract, multiply, differentiate, integrate },
    ...{ binomial, reciprocal, exponential, substitute, substituteMonomial },
  };
}
