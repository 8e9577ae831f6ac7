/**
 * A semaphore for each key.
 *
 * Invariant: a key has its Semaphore exactly while some of it is held. Every request fits the size,
 * so nobody waits for a key that is not held, and a cancelled wait never leaves an idle key behind.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { mustBe, requireInteger } from "../../runtime/errors/arguments.ts";
import { describe, setting } from "../../runtime/errors/describe.ts";
import { isKeyOfIteration, warnOfAnyExtra } from "../../runtime/errors/options.ts";
import { rejected } from "../../runtime/scheduler/scheduler.ts";
import type { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import { type Operation, operation } from "../../runtime/waits/operation.ts";
import { ReleasedMoreThanHeldError } from "./errors.ts";
import type { Permit } from "./guard.ts";
import { ACQUIRING, ACQUIRING_ASYNC, type Acquirable, RANKING } from "./operations.ts";
import { Semaphore } from "./semaphore.ts";

/**
 * Limits each key by itself, such as a host, a tenant or an account. The waiters of a key are
 * served in order, so a size of 1 keeps each key's work in order. Keys are compared as in a Map,
 * and one that nobody holds takes no memory.
 *
 * Its methods throw a TypeError for an array as a key, or for a weight. docs/pipelines.md shows how to lock two keys.
 *
 * @example
 * ```ts
 * const hosts = new KeyedSemaphore<string>(2);
 * async function visit(host: string) {
 *   using _ = await hosts.acquire(host); // releases at the end of the block
 *   await sleep(1);
 * }
 * const visits = ["a", "a", "a", "b"].map((host) => visit(host));
 * console.log(hosts.waiting("a"), hosts.waiting("b")); // => 1 0
 * await Promise.all(visits);
 * ```
 */
export class KeyedSemaphore<K> {
  /** The number of permits of each key. */
  readonly size: number;
  readonly #byKey = new Map<K, SemaphoreOfKey<K>>();

  static {
    printAs(this, (sem) => `KeyedSemaphore { size: ${sem.size}, keys: ${sem.#byKey.size} }`);
  }

  /** @throws {RangeError} if `size` is not a positive integer. */
  constructor(size: number) {
    if (arguments.length > 1 && new.target === KeyedSemaphore)
      warnOfAnyExtra("KeyedSemaphore", arguments[1]);
    requireInteger("KeyedSemaphore: size", size, 1);
    this.size = size;
  }

  /**
   * Waits for a permit of `key`. The permit releases when it is disposed of; otherwise call `release`.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and nothing is held.
   */
  acquire(key: K, cancel?: Cancel): Promise<Permit> {
    try {
      check("acquire", key, arguments);
    } catch (error) {
      return rejected(error);
    }
    return this.#semaphoreOf(key).acquire(1, cancel);
  }

  /** Takes a permit of `key` if that is possible without waiting. Returns whether it succeeded. */
  tryAcquire(key: K): boolean {
    check("tryAcquire", key, arguments);
    return this.#semaphoreOf(key).tryAcquire();
  }

  /**
   * Releases a permit of `key`.
   *
   * @throws {ReleasedMoreThanHeldError} if none is held.
   */
  release(key: K): void {
    check("release", key, arguments);
    const semaphore = this.#byKey.get(key);
    if (semaphore === undefined) throw new ReleasedMoreThanHeldError();
    semaphore.release();
  }

  /** Returns the number of permits of `key` that are held. */
  held(key: K): number {
    checkKey("held", key);
    return this.#byKey.get(key)?.held ?? 0;
  }

  /** Returns the number of callers that wait for `key`. To shed load, test it before you acquire. */
  waiting(key: K): number {
    checkKey("waiting", key);
    return this.#byKey.get(key)?.waiting ?? 0;
  }

  /**
   * Returns `key` as a semaphore for `withLock(hosts.forKey(host), fn)` and
   * `yield* acquire(hosts.forKey(host))`. These can also ask for a priority, or for a weight from 1
   * to `size`.
   */
  forKey(key: K): Acquirable {
    // `Array.from` and iterators pass an index, which cannot be told from a weight.
    if (typeof arguments[1] === "number") checkKey("forKey", key);
    else check("forKey", key, arguments);
    return new Key(this.size, () => this.#semaphoreOf(key));
  }

  /** The caller must acquire it at once. */
  #semaphoreOf(key: K): SemaphoreOfKey<K> {
    let semaphore = this.#byKey.get(key);
    if (semaphore === undefined)
      this.#byKey.set(key, (semaphore = new SemaphoreOfKey(this.size, key, this.#byKey)));
    return semaphore;
  }
}

/** An array would be compared by its identity, so `[from, to]` would lock nothing. */
function checkKey(method: string, key: unknown): void {
  if (!Array.isArray(key)) return;
  const hint = "acquire each key in sorted order, or join the parts of one key into a string";
  throw new TypeError(mustBe(`KeyedSemaphore.${method}: key`, "a single key", key, hint));
}

/** Checks the key, and that the later `args` ask for no weight but 1, as a number or as the options of `withLock`. */
function check(method: string, key: unknown, args: IArguments): void {
  checkKey(method, key);
  for (let at = 1; at < args.length; at++) {
    const weight: unknown = args[at]?.weight ?? args[at];
    if (typeof weight === "number" && weight !== 1 && !isKeyOfIteration(args, at))
      throw new TypeError(
        `KeyedSemaphore.${method} takes no weight, but got ${weight}; write withLock(sem.forKey(key), fn, { weight })`,
      );
  }
}

class SemaphoreOfKey<K> extends Semaphore {
  readonly #key: K;
  readonly #byKey: Map<K, Semaphore>;

  constructor(size: number, key: K, byKey: Map<K, Semaphore>) {
    super(size);
    this.#key = key;
    this.#byKey = byKey;
  }

  override release(weight?: number): void {
    super.release(weight);
    this.dropIfIdle();
  }

  override [ACQUIRING_ASYNC](
    weight: number,
    cancel: Cancel | undefined,
    priority: number,
  ): Promise<Permit> {
    try {
      return super[ACQUIRING_ASYNC](weight, cancel, priority);
    } finally {
      this.dropIfIdle(); // it may have been refused
    }
  }

  dropIfIdle(): void {
    if (this.held === 0) this.#byKey.delete(this.#key);
  }

  override describe(): string {
    return `${super.describe()} for the key ${describe(setting(this.#key)).replace("the string ", "")}`;
  }
}

/**
 * The result of `forKey`. It looks the key's semaphore up for each request, since that is dropped
 * whenever it is idle.
 */
class Key<K> implements Acquirable {
  readonly #size: number;
  readonly #semaphore: () => SemaphoreOfKey<K>;
  #Queue: typeof WaitQueue | undefined;

  constructor(size: number, semaphore: () => SemaphoreOfKey<K>) {
    this.#size = size;
    this.#semaphore = semaphore;
  }

  acquire(weight: number, cancel?: Cancel): Promise<Permit> {
    return this[ACQUIRING_ASYNC](weight, cancel, 0);
  }

  [ACQUIRING_ASYNC](weight: number, cancel: Cancel | undefined, priority: number): Promise<Permit> {
    try {
      return this.#semaphoreFor(weight)[ACQUIRING_ASYNC](weight, cancel, priority);
    } catch (error) {
      return rejected(error);
    }
  }

  [ACQUIRING](weight: number, cancel?: Cancel, priority?: number): Operation<Permit> {
    return operation((g) => {
      const semaphore = this.#semaphoreFor(weight);
      try {
        return semaphore[ACQUIRING](weight, cancel, priority).perform(g);
      } finally {
        semaphore.dropIfIdle();
      }
    });
  }

  [RANKING](Queue: typeof WaitQueue): void {
    this.#Queue = Queue;
  }

  #semaphoreFor(weight: number): SemaphoreOfKey<K> {
    requireInteger("KeyedSemaphore: weight", weight, 1, this.#size);
    const semaphore = this.#semaphore();
    if (this.#Queue !== undefined) semaphore[RANKING](this.#Queue);
    return semaphore;
  }
}
