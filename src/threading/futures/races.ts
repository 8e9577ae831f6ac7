/**
 * Decides which futures have lost a race, so that their failures are not reported.
 *
 * A race and a sliding window make the same call, `wait(futures, { returnWhen: FIRST_COMPLETED })`
 * or a loop over `asCompleted` that is left early. But a race needs one result, and a window needs
 * all. Only the next call tells them apart: after a success, a window waits again for all that were
 * left, together with new futures. A race that replaces a failed or slow future has had no success.
 *
 * Invariants:
 * - A future that `FIRST_COMPLETED` has passed over is a loser only until the program waits for it again.
 * - Once a window is recognised, futures lose only to a failure, as with `FIRST_EXCEPTION`.
 */

import { type Future, hasFailed, setLost } from "./future.ts";

type Futures = ReadonlySet<Future<unknown>>;

/** The last round of each future, and of each `notDone`. Null if that round no longer matters to the future. */
const rounds = /* @__PURE__ */ new WeakMap<object, Round | null>();

/** One call of `wait`, or one loop over `asCompleted`. */
export class Round {
  #isWindow = false;
  /** True if this round, or one that it continues, has returned a success. */
  #hasSuccess = false;
  #isLoop = false;
  /** The failed futures that it has returned. */
  #failed: readonly Future<unknown>[] = [];
  #left: readonly Future<unknown>[] = [];

  /** Begins a round for the futures `all`, which the program has passed as `given`. */
  constructor(given: object, all: Futures) {
    const returned = rounds.get(given);
    const before = new Set(returned ? [returned] : []);
    let hasNewFutures = false;
    for (const future of all) {
      const earlier = rounds.get(future);
      hasNewFutures ||= earlier === undefined;
      if (!earlier) continue;
      before.add(earlier);
      rounds.set(future, null);
      if (!earlier.#isLoop) setLost(future, false);
    }
    rounds.delete(given);
    for (const earlier of before) {
      const isContinued =
        (earlier.#left.length > 0 || earlier === returned) &&
        earlier.#left.every((future) => all.has(future));
      if (isContinued) this.#continue(earlier, hasNewFutures);
      earlier.#failed = earlier.#left = []; // or one old future would keep all later rounds alive
    }
  }

  #continue(earlier: Round, hasNewFutures: boolean): void {
    this.#isWindow ||= earlier.#isWindow || (earlier.#hasSuccess && hasNewFutures);
    this.#hasSuccess ||= earlier.#hasSuccess;
    const needsAll = this.#isWindow || (earlier.#hasSuccess && !earlier.#isLoop);
    if (needsAll)
      for (const future of [...earlier.#failed, ...earlier.#left]) setLost(future, false);
  }

  /** Ends a wait with `FIRST_COMPLETED`. */
  endAtFirst(done: Futures, notDone: Futures): void {
    const completed = [...done];
    this.#remember(completed, [...notDone]);
    rounds.set(notDone, this);
    const failure = this.#failed[0];
    const first = completed.find(hasSucceeded) ?? failure ?? completed[0];
    declareWinner(this.#isWindow ? failure : first, [...done, ...notDone]);
  }

  /** Ends a loop that was left after it had returned `last`. */
  endLoop(last: Future<unknown>, left: Futures): void {
    this.#isLoop = true;
    this.#remember([last], [...left]);
    if (!this.#isWindow || hasFailed(last)) for (const future of left) setLost(future, true);
  }

  #remember(done: Future<unknown>[], left: Future<unknown>[]): void {
    this.#failed = done.filter(hasFailed);
    this.#left = left;
    this.#hasSuccess ||= done.some(hasSucceeded);
    for (const future of done) rounds.set(future, hasFailed(future) ? this : null);
    for (const future of left) rounds.set(future, this);
  }
}

function hasSucceeded(future: Future<unknown>): boolean {
  return !hasFailed(future) && !future.cancelled();
}

/** Makes all others lose to `winner`, if there is one. */
export function declareWinner(
  winner: Future<unknown> | undefined,
  all: Iterable<Future<unknown>>,
): void {
  if (winner !== undefined) for (const future of all) setLost(future, future !== winner);
}
