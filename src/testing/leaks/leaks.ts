/**
 * A check for leaks around a test, like goleak (`leaks.go`). left-behind.ts says what a leak is.
 *
 * Invariants:
 * - Only goroutines and waits that began during the check can leak, and none that is known to be another test's.
 * - A loop that is older than the check begins a new wait whenever the test uses it. So a stray wait counts only if its
 *   queue has grown.
 * - The check waits, up to a limit, as long as anything but a timer of this package could still end what is left.
 */

import { warnOfAnyExtra } from "../../runtime/errors/options.ts";
import "../../runtime/platform/dispose.ts";
import {
  type FoundWait,
  parkedWaiters,
  parkedWaits,
  snapshotOf,
} from "../../runtime/diagnostics/report.ts";
import { locateWaits } from "../../runtime/diagnostics/wait-stacks.ts";
import { type Live, liveGoroutines, nextNumber } from "../../runtime/goroutines/live.ts";
import { realTimer } from "../../runtime/platform/host.ts";
import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import type { AnyGoroutine } from "../../runtime/running.ts";
import { currentGoroutine } from "../../runtime/running.ts";
import { isIdle } from "../../runtime/scheduler/scheduler.ts";
import { INTERCEPTED, type Waiter, type WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { pauseWeakening } from "../../runtime/scheduler/weak-references.ts";
import { realMs } from "../../runtime/time/time-slice.ts";
import { LeakCheckInSimulationError, LeakError } from "../errors/errors.ts";
import { platformOfCaller } from "../platform/wrappers.ts";
import { Authors } from "./authors.ts";
import { showEarlierFailureFirst } from "./first-failure.ts";
import {
  adviceFor,
  canBlockForever,
  isDaemon,
  type Leaks,
  type Parked,
  parkedOf,
  reportOf,
} from "./left-behind.ts";
import { PendingWork } from "./pending-work.ts";
import { needsPartner } from "./wait-sites.ts";

/** The time for work that can still go on. Test runners commonly give up after five seconds. */
const LONGEST_MS = 3000;

/** The iterations of the event loop that the check takes at full speed. After them, it rests between its looks. */
const QUICK_ITERATIONS = 1024;
const REST_MS = 5;

const BUSY_ADVICE = `\nGoroutines were still running after ${LONGEST_MS / 1000} s. Look for a loop that never blocks, or await their work in the test.`;

const AWAITING_ADVICE = `\nThe check has waited ${LONGEST_MS / 1000} s for a goroutine that awaits an ordinary promise. Await its work in the test, or cancel it.`;
const MOVED_ADVICE =
  "\nA wait that was older than the check has ended, so this one may be that of an older loop which has moved to another channel or lock. Start such a loop with go, before the check.";
const LATE_ADVICE =
  "\nThe wait is not known to be this test's. If a function of an earlier test has begun it late, await that function in its own test, or start it with go.";

const setTimeout = realTimer("setTimeout");

let authors: Authors<LeakCheck> | undefined;
let checks = 0;

/** A running check, made by `leakCheck`. */
export class LeakCheck implements AsyncDisposable {
  readonly #number = ++checks;
  readonly #olderGoroutines: ReadonlySet<number> = new Set(liveGoroutines().map((g) => g.id));
  /** Executors with a lower number are older than the check. */
  readonly #executorNumber = nextNumber("executor");
  readonly #pendingWork = new PendingWork();
  readonly #olderWaits: WeakSet<Waiter>;
  readonly #olderCount: number;
  readonly #olderLengths: WeakMap<WaitQueue, number>;
  /** The goroutine that runs the test, if any. The runtime may take it for the owner of the test's stray waits. */
  readonly #tester = currentGoroutine();
  readonly #authors: Authors<LeakCheck>;
  // Keeps leaked goroutines from being garbage-collected, since they would not be found then.
  readonly #releaseAll: () => void = pauseWeakening();
  #hasBegunToVerify = false;
  /** True if the test carries this check in its async context. It does not if a hook has begun the check. */
  #knowsAuthors = false;

  constructor() {
    const parked = parkedOf(parkedWaiters());
    this.#olderWaits = new WeakSet(parked.keys());
    this.#olderCount = parked.size;
    this.#olderLengths = queueLengths(parked);
    if (!authors?.running.size) authors = new Authors();
    this.#authors = authors;
    authors.begin(this);
  }

  /**
   * Waits until everything that began during the check has ended, for up to three seconds. It gives
   * up sooner if all that is left is blocked or asleep, and no other work is pending; see
   * "Pending work" in docs/api-testing.md.
   *
   * @throws {LeakError} (as a rejection) if anything is left; its `dump` lists each with its wait and source line; see
   * "Lines of leaks" in docs/api-testing.md.
   */
  async verify(): Promise<void> {
    if (!this.#hasBegunToVerify) this.#knowsAuthors = this.#authors.current() === this;
    this.#hasBegunToVerify = true;
    this.#pendingWork.watch();
    try {
      const { leaks, isBusy } = await this.#settle();
      if (leaks === null) return;
      const advice = isBusy ? BUSY_ADVICE : adviceAtRest(leaks) + this.#doubtsAbout(leaks);
      throw new LeakError(reportOf(leaks, this.#authors.sites), `\n${advice}`.trimEnd());
    } finally {
      this.#authors.end(this);
      this.#pendingWork.stop();
      this.#releaseAll();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.verify();
    } catch (error) {
      showEarlierFailureFirst();
      throw error;
    }
  }

  async #settle(): Promise<{ leaks: Leaks | null; isBusy: boolean }> {
    const endMs = realMs() + LONGEST_MS;
    for (let n = 1; ; n++) {
      const rests = n > QUICK_ITERATIONS;
      await nextLoopIteration(rests);
      const [isBusy, isLast] = [!isIdle(), realMs() >= endMs];
      // A plain function that is still running may yet block. Finding the goroutine of each wait
      // (wait-stacks.ts) is too slow to do in every iteration.
      const looks = (isPowerOfTwo(n) || rests) && !isBusy;
      if (!isLast && !looks) continue;
      const leaks = await this.#leaks();
      if (isLast || leaks === null) return { leaks, isBusy };
      // What a plain function awaits is unknown, so a stray wait always gets the quick iterations.
      const isEarly = leaks.goroutines.length === 0 && !rests;
      if (!isBusy && !isEarly && !this.#canGoOn(leaks)) return { leaks, isBusy };
    }
  }

  /** Reports whether anything is in progress that may yet end `leaks`, given that no goroutine is ready. */
  #canGoOn(leaks: Leaks): boolean {
    const awaitsEvent = ([waiter, queues]: [Waiter, readonly WaitQueue[]]) =>
      !this.#olderWaits.has(waiter) && queues.some(({ wokenBy }) => wokenBy === "event");
    if (!areAllParked(leaks)) return true;
    if (areAllAsleep(leaks)) return false;
    return [...leaks.parked].some(awaitsEvent) || this.#pendingWork.exists;
  }

  async #leaks(): Promise<Leaks | null> {
    const live = liveGoroutines();
    const goroutines = live.filter((g) => this.#hasStarted(g));
    const parked = parkedOf(parkedWaiters());
    const lengths = queueLengths(parked);
    const strays = new Set([...parked.keys()].filter((w) => this.#hasLeft(w, parked, lengths)));
    if (goroutines.length === 0 && strays.size === 0) return null;

    const all = parkedWaits();
    const recent = all
      .filter(({ waiter }) => !this.#olderWaits.has(waiter))
      .map((found) => (found.goroutine === this.#tester ? { ...found, goroutine: null } : found));
    const located = await locateWaits(live, recent);
    if (located === null && goroutines.length === 0 && this.#hasSilentBystander(live, all))
      return null;
    const [alive, leaked] = [new Set<AnyGoroutine | null>(live), new Set(goroutines)];
    const waits = (located ?? recent).filter(({ goroutine, waiter }) => {
      if (goroutine !== null && alive.has(goroutine)) return leaked.has(goroutine);
      // It may be the wait of a leaked goroutine, so the report shows it.
      return goroutines.length > 0 ? !this.#isForeign(waiter) : strays.has(waiter);
    });
    return goroutines.length > 0 || waits.length > 0 ? { goroutines, waits, parked } : null;
  }

  /** Names the ways in which a stray wait may belong to a function that is older than the check. */
  #doubtsAbout({ goroutines, waits, parked }: Leaks): string {
    const areOwn = waits.every(({ waiter }) => this.#authors.ofWait(waiter) === this);
    if (goroutines.length > 0 || areOwn) return "";
    const older = [...parked.keys()].filter((waiter) => this.#olderWaits.has(waiter));
    return `${older.length < this.#olderCount ? MOVED_ADVICE : ""}${LATE_ADVICE}`;
  }

  #hasStarted(g: AnyGoroutine): boolean {
    const { idleIn = this.#executorNumber } = g as Live;
    if (this.#olderGoroutines.has(g.id) || idleIn < this.#executorNumber) return false;
    return !isDaemon(g) && !this.#isOtherCheck(this.#authors.ofGoroutine(g));
  }

  /** Reports whether a wait has leaked, unless it turns out to belong to a goroutine. */
  #hasLeft(waiter: Waiter, parked: Parked, lengths: WeakMap<WaitQueue, number>): boolean {
    const queues = parked.get(waiter) ?? [];
    const hasGrown = (queue: WaitQueue) =>
      !needsPartner(queue) || (lengths.get(queue) ?? 0) > (this.#olderLengths.get(queue) ?? 0);
    if (this.#olderWaits.has(waiter) || this.#isForeign(waiter)) return false;
    if (!canBlockForever(waiter, queues) || !queues.every(hasGrown)) return false;
    if (this.#authors.ofWait(waiter) === this) return true;
    // A wait that may belong to several tests is left to the check that ends last.
    return !this.#concurrentChecks().some((other) => !other.#olderWaits.has(waiter));
  }

  #isForeign(waiter: Waiter): boolean {
    return isDaemon(waiter.owner) || this.#isOtherCheck(this.#authors.ofWait(waiter));
  }

  #isOtherCheck(author: LeakCheck | undefined): boolean {
    return this.#knowsAuthors && author !== undefined && author !== this;
  }

  /**
   * Returns the checks of other tests that have not ended. An older check may also be that of a test which has
   * failed before it could verify. A check that knows no authors would then see nothing, so it heeds no older one.
   */
  #concurrentChecks(): LeakCheck[] {
    return [...this.#authors.running].filter(
      (other) => other !== this && (this.#knowsAuthors || other.#number > this.#number),
    );
  }

  /** Without probes, any wait may be that of a goroutine whose wait is not known. */
  #hasSilentBystander(live: readonly AnyGoroutine[], waits: readonly FoundWait[]): boolean {
    const known = new Set([this.#tester, ...waits.map(({ goroutine }) => goroutine)]);
    return live.some((g) => !known.has(g));
  }
}

function areAllParked({ goroutines, waits }: Leaks): boolean {
  return snapshotOf(goroutines, waits, false).goroutines.every((g) => g.waits.length > 0);
}

/**
 * Reports whether only time can end the waits. Other work could cancel one that has a signal, which
 * is then intercepted.
 */
function areAllAsleep({ waits, parked }: Leaks): boolean {
  return waits.every(
    ({ waiter }) =>
      waiter.mode !== INTERCEPTED && parked.get(waiter)?.every(({ wokenBy }) => wokenBy === "time"),
  );
}

function adviceAtRest(leaks: Leaks): string {
  const awaiting = areAllParked(leaks) ? "" : AWAITING_ADVICE;
  return `${awaiting}${adviceFor(leaks, false)}`;
}

function queueLengths(parked: Parked): WeakMap<WaitQueue, number> {
  const lengths = new WeakMap<WaitQueue, number>();
  for (const queue of [...parked.values()].flat())
    lengths.set(queue, (lengths.get(queue) ?? 0) + 1);
  return lengths;
}

/**
 * Starts a check for leaks. This fails the test at the end of the block if a goroutine that was
 * started in it has not ended, or if a plain async function is left blocked on a channel, a lock or
 * a queue. Daemon threads need not end, nor the idle threads of an older executor.
 *
 * ```ts
 * await using leaks = leakCheck();
 * ```
 *
 * @throws {LeakCheckInSimulationError} in a simulation, which checks for leaks by itself.
 */
export function leakCheck(): LeakCheck {
  // Another value may be the result of a promise, as in `setUp().then(leakCheck)`.
  if (arguments.length === 1 && typeof arguments[0] === "function")
    warnOfAnyExtra("leakCheck", arguments[0], "begin the test with: await using _ = leakCheck()");
  if (platformOfCaller() !== null) throw new LeakCheckInSimulationError();
  return new LeakCheck();
}

/** Waits for one iteration of the event loop, or for as many as a rest takes, and then for all microtasks. */
function nextLoopIteration(rests: boolean): Promise<void> {
  return new Promise((resolve) => {
    const next = () => afterMicrotasks(resolve);
    if (rests) setTimeout(() => macrotask(next), REST_MS);
    else macrotask(next);
  });
}

function isPowerOfTwo(n: number): boolean {
  return (n & (n - 1)) === 0;
}
