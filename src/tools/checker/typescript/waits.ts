/**
 * Finds out where a stalled program is blocked, by recording the stack and the node of every wait, and the holder of
 * every lock. Capturing stacks is slow, so a run is traced only after a stall, when its seed is replayed.
 */

import { Mutex } from "../../../csp/sync/index.ts";
import { type GoroutineInfo, observe, type WaitInfo } from "../../../observe/index.ts";
import { currentGoroutine } from "../../../runtime/running.ts";
import { Lock } from "../../../threading/index.ts";
import type { Blocked } from "../properties/deadlock.ts";
import type { Program } from "./program.ts";

/** Enough to see the program's frames below those of the library. */
const STACK_FRAMES = 32;
const LOCK_WAITS = ["Lock.acquire", "sync.Mutex.Lock"];
/** The waits that end with the lock held. */
const LOCKING_WAITS = [...LOCK_WAITS, "Condition.wait", "sync.Cond.Wait"];

interface Traced {
  node: Blocked["node"];
  call: Blocked["call"];
  /** The stack of the goroutine's latest wait. */
  site?: Error;
  /** The lock that it asked for last. */
  lock?: object;
  /** True if it will hold that lock when it resumes. */
  isAcquiring?: boolean;
}

interface Position {
  readonly goroutine: Traced;
  readonly site: Error | undefined;
}

export class WaitTracer implements Disposable {
  readonly #program: Program;
  readonly #goroutines = new Map<GoroutineInfo | null, Traced>();
  readonly #waits = new Map<WaitInfo, Position & { readonly key: string }>();
  readonly #holders = new Map<object | undefined, Position>();
  readonly #stackTraceLimit = Error.stackTraceLimit;
  readonly #cleanups: (() => void)[];
  #nextKey = 0;
  /** True if a goroutine has parked since the last request for a lock. */
  #hasParked = false;

  constructor(program: Program) {
    this.#program = program;
    Error.stackTraceLimit = STACK_FRAMES;
    this.#cleanups = [
      this.#traceLocks(Lock.prototype, "acquire"),
      this.#traceLocks(Mutex.prototype, "lock"),
      observe({
        started: (child) =>
          void this.#goroutines.set(child, { node: this.#traced().node, call: null }),
        parked: (wait) => this.#parked(wait),
        woken: (wait) => void this.#waits.delete(wait),
        stepped: (goroutine) => this.#resumed(this.#traced(goroutine)),
      }),
    ];
  }

  /** Assigns the calling goroutine, and those that it starts, to a node. */
  enter(call: Blocked["call"], node: number | null): void {
    this.#goroutines.set(currentGoroutine(), { node, call });
  }

  list(): Blocked[] {
    const framesOf = (at?: Position) => (at?.site ? this.#program.framesOf(at.site) : []);
    const waits = [...this.#waits].map(([{ reason }, wait]) => ({
      ...wait,
      operation: reason,
      holder: LOCK_WAITS.includes(reason) ? this.#holders.get(wait.goroutine.lock) : undefined,
    }));
    const holding = new Set(waits.map(({ holder }) => holder?.goroutine));
    return waits.map((wait) => ({
      key: wait.key,
      node: wait.goroutine.node,
      call: wait.goroutine.call,
      operation: wait.operation,
      frames: framesOf(wait),
      heldAt: framesOf(wait.holder)[0],
      holdsLock: holding.has(wait.goroutine),
    }));
  }

  [Symbol.dispose](): void {
    for (const cleanup of this.#cleanups) cleanup();
    Error.stackTraceLimit = this.#stackTraceLimit;
  }

  #traced(goroutine: GoroutineInfo | null = currentGoroutine()): Traced {
    return this.#goroutines.get(goroutine) ?? { node: null, call: null };
  }

  #parked(wait: WaitInfo): void {
    if (wait.reason === "sleep") return;
    const goroutine = this.#traced(wait.goroutine);
    // A notification moves another thread from its Condition to the lock, at the same line as before.
    if (wait.goroutine === currentGoroutine()) goroutine.site = new Error();
    goroutine.isAcquiring = LOCKING_WAITS.includes(wait.reason);
    this.#waits.set(wait, { goroutine, site: goroutine.site, key: String(this.#nextKey++) });
    this.#hasParked = true;
  }

  #resumed(goroutine: Traced): void {
    const { isAcquiring, lock, site } = goroutine;
    if (isAcquiring && lock !== undefined) this.#holders.set(lock, { goroutine, site });
    goroutine.isAcquiring = false;
  }

  /**
   * Wraps the method that takes a lock, since observers hear nothing of a lock that is free. Returns a function that
   * restores the method.
   */
  #traceLocks(prototype: object, method: string): () => void {
    const original = Reflect.get(prototype, method) as (...args: unknown[]) => unknown;
    const request = this.#requestLock.bind(this);
    Reflect.set(prototype, method, function (this: object, ...args: unknown[]): unknown {
      return request(this, () => original.apply(this, args));
    });
    return () => void Reflect.set(prototype, method, original);
  }

  /** Calls `take`. If the caller does not park, it holds the lock now; otherwise `#resumed` records that later. */
  #requestLock(lock: object, take: () => unknown): unknown {
    const goroutine = this.#traced();
    goroutine.lock = lock;
    this.#hasParked = false;
    const result = take();
    if (!this.#hasParked) this.#holders.set(lock, { goroutine, site: new Error() });
    return result;
  }
}
