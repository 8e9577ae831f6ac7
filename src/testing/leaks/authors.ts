/**
 * Follows the goroutines and waits that begin while any `leakCheck` runs, to tell whose they are. A check puts itself
 * into the async context of its caller, so that everything which a test goes on to do carries that check.
 *
 * Invariants:
 * - All running checks share one instance, so a wait costs the same however many there are.
 * - Nothing is observed once the last check has ended, nor during a simulation.
 */

import { asyncLocal } from "../../runtime/platform/async-context.ts";
import type { AnyGoroutine } from "../../runtime/running.ts";
import { sched } from "../../runtime/running.ts";
import { addObserver, type Wait } from "../../runtime/scheduler/observer.ts";
import type { Waiter } from "../../runtime/scheduler/waiter.ts";
import { WaitSites } from "./wait-sites.ts";

/** Their stacks take up to 0.2 s, and few tests have that many. */
const RECORDED_WAITS = 20_000;

export class Authors<Check extends object> {
  /** The checks that have not ended, oldest first. */
  readonly running = new Set<Check>();
  readonly sites = new WaitSites();
  readonly #local = asyncLocal<Check>();
  readonly #ofWaits = new WeakMap<Waiter, Check | undefined>();
  /** By id, since the record of a goroutine changes if its function returns a generator. */
  readonly #ofGoroutines = new Map<number, Check | undefined>();
  readonly #stopObserving = addObserver({
    started: ({ id }) => sched.simulated || this.#ofGoroutines.set(id, this.current()),
    ended: ({ id }) => sched.simulated || this.#ofGoroutines.delete(id),
    parked: (wait) => sched.simulated || this.#parked(wait as Wait),
  });

  /** Makes `check` the author of all that the caller goes on to do. */
  begin(check: Check): void {
    this.running.add(check);
    this.sites.begin(RECORDED_WAITS);
    this.#local?.enter(check);
  }

  end(check: Check): void {
    if (!this.running.delete(check) || this.running.size > 0) return;
    this.#stopObserving();
    this.#local?.disable();
  }

  /** The author of the running code, if known. The context of a check that has ended may since serve anyone. */
  current(): Check | undefined {
    const author = this.#local?.get();
    return this.running.has(author as Check) ? author : undefined;
  }

  ofWait(waiter: Waiter): Check | undefined {
    return this.#ofWaits.get(waiter);
  }

  ofGoroutine({ id }: AnyGoroutine): Check | undefined {
    return this.#ofGoroutines.get(id);
  }

  #parked(wait: Wait): void {
    this.#ofWaits.set(wait.waiter, this.current());
    this.sites.record(wait);
  }
}
