/**
 * Bookkeeping for aged goroutines (see aging.ts): how many are alive, and how many were garbage-collected
 * because nothing could wake them.
 *
 * Invariants:
 * - The `newer` field of an aged goroutine's record is its Kind until the goroutine ends.
 * - `alive` is the number of goroutines of a kind at the last count, minus those that have ended since. Any
 *   that disappear without ending were collected.
 */

import { collections } from "./aging.ts";
import { leaks } from "./diagnostics.ts";
import { type GoroutineLeak, observed } from "./observer.ts";
import type { Live } from "./owner.ts";

/** The id of every Kind. */
export const AGED = -1;

/** Goroutines with the same name, start location and wait reason. */
class Kind implements Live {
  readonly id: number = AGED;
  older = null;
  newer = null;
  readonly name: string;
  readonly reason: string | undefined;
  readonly started: string | undefined;
  alive = 0;
  found = 0;
  collected = 0;

  constructor(name: string, reason: string | undefined, started: string | undefined) {
    this.name = name;
    this.reason = reason;
    this.started = started;
  }
}

/** The aged goroutines of a world. */
export class Aged {
  readonly #refs: WeakRef<Live>[] = [];
  readonly #kinds: Map<string, Kind> = new Map();
  #alive = 0;
  #countedIn = 0;

  /** Records `g` as aged; it has already left the list of live goroutines. */
  add(g: Live, reason: string | undefined, started: string | undefined): void {
    const key = `${g.name}\n${reason}\n${started}`;
    let kind = this.#kinds.get(key);
    if (kind === undefined) {
      kind = new Kind(g.name, reason, started);
      this.#kinds.set(key, kind);
    }
    g.newer = kind;
    kind.alive++;
    this.#alive++;
    this.#refs.push(new WeakRef(g));
  }

  /** Replaces the record `g` with `next`. */
  replace(g: Live, next: Live): void {
    next.newer = g.newer;
    g.newer = null;
    this.#refs.push(new WeakRef(next));
  }

  /** Records the end of `g`. */
  end(g: Live): void {
    (g.newer as Kind).alive--;
    g.newer = null;
    this.#alive--;
  }

  /** The number of aged goroutines that are alive. */
  get alive(): number {
    this.count();
    return this.#alive;
  }

  /** The aged goroutines that are alive. */
  list(): Live[] {
    return this.#refs
      .map((ref) => ref.deref())
      .filter((g) => g !== undefined && g.newer !== null) as Live[];
  }

  /** The collected goroutines, most frequent kind first. */
  leaks(): GoroutineLeak[] {
    this.count();
    return [...this.#kinds.values()]
      .filter(({ collected }) => collected > 0)
      .map(({ name, reason, started, collected }) => ({ count: collected, name, reason, started }))
      .sort((a, b) => b.count - a.count);
  }

  /** Updates the counts if a garbage collection has run since the last call. */
  count(): void {
    if (this.#refs.length === 0 || this.#countedIn === collections) return;
    this.#countedIn = collections;
    let kept = 0;
    for (const ref of this.#refs) {
      const g = ref.deref();
      if (g === undefined || g.newer === null) continue;
      this.#refs[kept++] = ref;
      (g.newer as Kind).found++;
    }
    this.#refs.length = kept;
    this.#alive = kept;
    for (const [key, kind] of this.#kinds) {
      const { name, reason, started } = kind;
      const count = kind.alive - kind.found;
      kind.alive = kind.found;
      kind.found = 0;
      kind.collected += count;
      if (count > 0) {
        const leak: GoroutineLeak = { count, name, reason, started };
        observed.watch?.leaked(leak);
        if (leaks.hasSubscribers) leaks.publish(leak);
      } else if (kind.alive === 0 && kind.collected === 0) this.#kinds.delete(key);
    }
  }
}
