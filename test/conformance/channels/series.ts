// Lazy series of coefficients on channels, as in Go's test/chan/powser1.go, after Doug McIlroy's "Squinting at Power
// Series".
//
// Invariants:
// - A term is requested on one channel and delivered on another, so that terms are computed on demand.
// - A finite series ends with the term `finis`, which is delivered once.
// - A series has one reader. `split` makes two series from one, which may be read at different speeds.

import {
  type Chan,
  type RecvCase,
  type RecvChan,
  recv,
  type SelectEvent,
  type SendCase,
  send,
} from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Both, either, type T } from "../kinds.ts";
import { chan } from "../primitives.ts";

/** A request on `request` delivers the next term on `term`. */
export interface Series<C> {
  readonly request: Chan<true>;
  readonly term: Chan<C>;
}

/** Makes a series, to be filled by a goroutine. */
export function emptySeries<C>(): Series<C> {
  return { request: chan(), term: chan() };
}

/** An event of the select in `get2`. */
type TwoTerms<C> = SelectEvent<{
  askU: SendCase;
  askV: SendCase;
  termU: RecvCase<C>;
  termV: RecvCase<C>;
}>;

/** Operations on series with coefficients of type C. */
export interface SeriesOperations<C> {
  /** Returns the next term. */
  readonly get: Both<[Series<C>], C>;
  /** Returns the next term of each of two series, which may arrive in either order. */
  readonly get2: Both<[Series<C>, Series<C>], [C, C]>;
  /** Delivers the next term. */
  readonly put: Both<[C, Series<C>]>;
  /** Delivers the terms of the first series as those of the second. Never returns. */
  readonly copy: Both<[Series<C>, Series<C>]>;
  /** Returns two series that both have the terms of `u`. */
  split(u: Series<C>): [Series<C>, Series<C>];
  /** Fills both series in `out` with the terms of `u`. */
  splitInto(u: Series<C>, out: readonly [Series<C>, Series<C>]): void;
}

/** Returns the operations, whose goroutines are started by `t`. */
export function seriesOperations<C>(t: T): SeriesOperations<C> {
  const get: Both<[Series<C>], C> = either(function* (u) {
    yield* op.send(u.request, true);
    return (yield* op.recv(u.term)) as C;
  });

  const get2: Both<[Series<C>, Series<C>], [C, C]> = either(function* (u, v) {
    let askU: Chan<true> | null = u.request;
    let askV: Chan<true> | null = v.request;
    let termU: Chan<C> | null = null;
    let termV: Chan<C> | null = null;
    const terms: C[] = [];
    for (let n = 4; n > 0; n--) {
      const event: TwoTerms<C> = yield* op.select({
        askU: send(askU, true),
        askV: send(askV, true),
        termU: recv<C>(termU),
        termV: recv<C>(termV),
      });
      if (event.case === "askU") [askU, termU] = [null, u.term];
      else if (event.case === "askV") [askV, termV] = [null, v.term];
      else if (event.case === "termU") [terms[0], termU] = [event.value as C, null];
      else [terms[1], termV] = [event.value as C, null];
    }
    return terms as [C, C];
  });

  const put: Both<[C, Series<C>]> = either(function* (c, z) {
    yield* op.recv(z.request);
    yield* op.send(z.term, c);
  });

  const copy: Both<[Series<C>, Series<C>]> = either(function* (u, z) {
    for (;;) {
      yield* op.recv(z.request);
      yield* op.send(z.term, yield* get(u));
    }
  });

  // Each term has its own goroutine, which starts at the first request for the previous term and ends when both
  // readers have the term. The newest goroutine serves the reader that is ahead, `fast`. The previous goroutine
  // signals on `wait` that `slow` has received all earlier terms, and can now be served too.
  type Splitter = Both<[Series<C>, Series<C>, Series<C>, RecvChan<true>]>;
  const splitTerm: Splitter = either(function* (u, first, second, wait) {
    let [fast, slow] = [first, second];
    let level = false;
    const asked = yield* op.select({ fast: recv(fast.request), level: recv(wait) });
    if (asked.case === "level") {
      level = true;
      const { case: ahead } = yield* op.select({
        fast: recv(fast.request),
        slow: recv(slow.request),
      });
      if (ahead === "slow") [fast, slow] = [slow, fast];
    }
    yield* op.send(u.request, true);
    const release = chan<true>();
    t.go(splitTerm, u, fast, slow, release);
    const term = (yield* op.recv(u.term)) as C;
    yield* op.send(fast.term, term);
    if (!level) yield* op.recv(wait);
    yield* op.recv(slow.request);
    yield* op.send(slow.term, term);
    yield* op.send(release, true);
  });

  const splitInto: SeriesOperations<C>["splitInto"] = (u, [first, second]) => {
    const level = chan<true>(1);
    level.trySend(true);
    t.go(splitTerm, u, first, second, level);
  };

  const split: SeriesOperations<C>["split"] = (u) => {
    const out: [Series<C>, Series<C>] = [emptySeries(), emptySeries()];
    splitInto(u, out);
    return out;
  };

  return { get, get2, put, copy, split, splitInto };
}
