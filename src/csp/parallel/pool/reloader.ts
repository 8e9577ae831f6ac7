/**
 * Recycling with `warmFirst`. Standbys import the warm modules while the old workers serve, and then take over.
 *
 * Invariants:
 * - Either both schedulers change to their standbys, in one step, or neither does.
 * - There is one set of standbys. A later recycling starts it anew, since the code may have changed
 *   again or an import may hang. All waiting requests share the outcome of the latest set.
 */

import { addressesIn, type CallEnd } from "../../../workers/index.ts";
import type { Scheduler } from "./scheduler.ts";
import { moduleOf, type PoolWorker } from "./worker.ts";

export class Reloader {
  readonly #schedulers: readonly Scheduler[];
  readonly #recycle: (standbys: readonly PoolWorker[]) => Promise<unknown>;
  readonly #requests: CallEnd[] = [];
  /** For each standby, the number of warm functions that it has been asked to import. */
  readonly #standbys: Map<PoolWorker, number> = new Map();

  /** @param recycle replaces all workers by the standbys, and resolves when the old ones have ended. */
  constructor(
    schedulers: readonly Scheduler[],
    recycle: (standbys: readonly PoolWorker[]) => Promise<unknown>,
  ) {
    this.#schedulers = schedulers;
    this.#recycle = recycle;
  }

  /** Resolves when warm workers have taken over and the old ones have ended. */
  reload(): Promise<unknown> {
    return new Promise((returned, threw) => {
      this.#requests.push({ returned, threw });
      this.restart();
    });
  }

  has(standby: PoolWorker): boolean {
    return this.#standbys.has(standby);
  }

  /** Starts the reload anew, if one is in progress. */
  restart(): void {
    this.#dismissStandbys();
    if (this.#requests.length > 0) this.#advance();
  }

  /** Fails the reload, if one is in progress. */
  fail(error: unknown): void {
    this.#dismissStandbys();
    for (const { threw } of this.#requests.splice(0)) threw(error);
  }

  #dismissStandbys(): void {
    for (const standby of this.#standbys.keys()) standby.terminate();
    this.#standbys.clear();
  }

  // Runs again after each import, because GOMAXPROCS and the warm functions may have changed meanwhile.
  #advance(): void {
    try {
      for (const scheduler of this.#schedulers) this.#prepare(scheduler);
    } catch (error) {
      this.fail(error);
      return;
    }
    const standbys = [...this.#standbys.keys()];
    if (standbys.some(({ imports }) => imports.size > 0)) return;
    this.#standbys.clear();
    const recycled = this.#recycle(standbys);
    for (const { returned } of this.#requests.splice(0)) returned(recycled);
  }

  /** Starts the scheduler's missing standbys, and requests their missing imports. */
  #prepare(scheduler: Scheduler): void {
    const { functions } = scheduler.warmer;
    if (functions.length === 0) return;
    const standbys = [...this.#standbys.keys()].filter((worker) => scheduler.owns(worker));
    for (let n = 0; n < Math.max(standbys.length, scheduler.host.processors); n++) {
      const standby = standbys[n] ?? scheduler.startStandby();
      const end: CallEnd = {
        returned: () => this.#standbys.has(standby) && this.#advance(),
        threw: (error) => this.#standbys.has(standby) && this.fail(error),
      };
      // Ask for every used function of a warm module, since the new code may lack any of them.
      for (const module of new Set(functions.slice(this.#standbys.get(standby)).map(moduleOf)))
        for (const fn of addressesIn(module)) standby.importModuleOf(fn, end);
      this.#standbys.set(standby, functions.length);
    }
  }
}
