/**
 * Outsiders are the waits of the program around a simulation. If a run ends one, for instance by sending to a module's
 * logger, the function that waited goes on inside the run, and is abandoned with it. So such a run fails.
 *
 * Invariants:
 * - During a run, an outsider is known by its `since`. Generators and selects use their waiters again, but `park`
 *   overwrites that mark.
 * - The goroutine of an outsider is identified before the run, since a probe (wait-stacks.ts) needs a pending wait.
 */

import { type FoundWait, parkedWaiters, parkedWaits } from "../../runtime/diagnostics/report.ts";
import { locateWaits } from "../../runtime/diagnostics/wait-stacks.ts";
import { Goroutine } from "../../runtime/goroutines/goroutine.ts";
import { liveGoroutines, lives } from "../../runtime/goroutines/live.ts";
import type { AnyGoroutine } from "../../runtime/running.ts";
import type { Waiter, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { OlderGoroutineError } from "../errors/errors.ts";
import type { Origin } from "../errors/origin.ts";
import { afterOutside } from "../platform/host.ts";
import { canBlockForever, type Parked, parkedOf, reportOf, wholeOf } from "./left-behind.ts";

/** A second that never comes, and that V8 still stores as a small integer. */
const MARK = 2 ** 30 - 1;

/** The waits that have been probed. */
const identified = new WeakMap<Waiter, FoundWait>();

/**
 * An older goroutine with the wait that a run has ended, or the wait in which a run has left an
 * older plain function.
 */
export type Woken = FoundWait;

export function isOutsider(w: Waiter): boolean {
  return w.since === MARK;
}

/** The waits that the current run has begun. */
export function parkedInRun(): Parked {
  return parkedOf(parkedWaiters().filter((w) => !isOutsider(w)));
}

/** Calls `begin` like `afterOutside`, once the goroutines of the parked waits are known. */
export function afterIdentifyingOutsiders(begin: () => void): void {
  afterOutside(() => {
    const unknown = parkedWaiters().filter((w) => !isIdentified(wholeOf(w)));
    if (unknown.length === 0) return begin();
    const waits = [...parkedOf(unknown)].map(([waiter, queues]) => foundOf(waiter, queues));
    const goOn = (located: FoundWait[] | null) => {
      for (const found of located ?? waits) identified.set(found.waiter, found);
      afterOutside(begin);
    };
    locateWaits(liveGoroutines(), waits).then(goOn, () => goOn(null));
  });
}

function isIdentified(waiter: Waiter): boolean {
  return waiter instanceof Goroutine || identified.has(waiter);
}

/** Names no channel, since that would give it a number. */
function foundOf(waiter: Waiter, [queue, ...others]: readonly WaitQueue[]): FoundWait {
  const reason = others.length === 0 && queue !== undefined ? queue.reason : "select";
  return {
    waiter,
    goroutine: waiter.owner,
    wait: { reason, on: "", seconds: 0, stack: undefined },
  };
}

/** The outsiders of one run. Make it before the run has its own world. */
export class Outsiders {
  readonly #marked = parkedWaiters().map((w) => ({ w, whole: wholeOf(w), since: w.since }));
  readonly #parked = parkedOf(this.#marked.map(({ w }) => w));
  readonly #wereAlive = new Set(this.#marked.length === 0 ? [] : liveGoroutines());

  constructor() {
    for (const { w } of this.#marked) w.since = MARK;
  }

  /** Returns those that the run has woken. Call it in the run's world. */
  woken(): Woken[] {
    const ended = this.#marked.filter(({ w }) => w.queue === null || !isOutsider(w));
    if (ended.length === 0) return [];
    const goroutines = new Map<AnyGoroutine, Woken>();
    const ofPlainFunctions = new Set<WaitQueue>();
    for (const whole of new Set(ended.map((each) => each.whole))) {
      const queues = this.#parked.get(whole) ?? [];
      const found = identified.get(whole) ?? foundOf(whole, queues);
      const { goroutine } = found;
      // A real timer may end a goroutine's last sleep while the run waits for `external`, which harms nobody.
      const counts =
        goroutine !== null &&
        this.#wereAlive.has(goroutine) &&
        (lives(goroutine) || canBlockForever(whole, queues));
      if (counts) goroutines.set(goroutine, found);
      else for (const queue of queues) ofPlainFunctions.add(queue);
    }
    // A plain function is known to be a loop if the run leaves a wait in the queue that it has left.
    const parked = parkedInRun();
    const isOfLoop = ({ waiter }: FoundWait) =>
      canBlockForever(
        waiter,
        parked.get(waiter)?.filter((queue) => ofPlainFunctions.has(queue)),
      );
    const loops = parkedWaits().filter(isOfLoop);
    return [...goroutines.values(), ...loops.map((found) => ({ ...found, goroutine: null }))];
  }

  release(): void {
    for (const { w, since } of this.#marked) if (isOutsider(w)) w.since = since;
  }
}

export async function olderGoroutineError(
  origin: Origin,
  woken: readonly Woken[],
  options: ErrorOptions | undefined,
): Promise<OlderGoroutineError> {
  const goroutines = woken.flatMap(({ goroutine }) => goroutine ?? []);
  const ofGoroutines = woken.filter(({ goroutine }) => goroutine !== null);
  const ofLoops = woken.filter(({ goroutine }) => goroutine === null);
  const waits = [...ofGoroutines, ...((await locateWaits([], ofLoops)) ?? ofLoops)];
  const names = goroutines.map(({ id, name }) => `goroutine ${id} (${name})`);
  if (ofLoops.length > 0) names.push("the loop of an async function");
  return new OlderGoroutineError(origin, names, reportOf({ goroutines, waits }), options);
}
