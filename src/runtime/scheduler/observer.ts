/**
 * Observers of goroutines. Traces, transcripts, the flight recorder and pages that visualise a program are
 * all built on them.
 *
 * Invariants:
 * - Without an observer, `watch` is null and an event costs one comparison.
 * - Observers are called synchronously, while the event takes place.
 */

import { warnOfArgument } from "../errors/options.ts";
import { failLater, throwUncaught } from "../platform/exit.ts";
import type { AnyGoroutine } from "../running.ts";
import { currentGoroutine } from "../running.ts";
import type { WaitedOn, Waiter, WaitQueue } from "./waiter.ts";
import { CALL_FAILURE, FAILURE, THROW } from "./waiter.ts";

/** A goroutine, or a thread of `goroutine-kit/threading`. */
export interface GoroutineInfo {
  /** Increases and is never reused. Each simulation starts again at 1. */
  readonly id: number;
  /** The name of its function or of the thread. */
  readonly name: string;
}

/** Goroutines that were garbage-collected because nothing could wake them: Go's goroutine leaks. */
export interface GoroutineLeak {
  /** The number of goroutines. */
  readonly count: number;
  /** Their common name. */
  readonly name: string;
  /** Go's wait reason, recorded after they had waited for a while; undefined if not known. */
  readonly reason: string | undefined;
  /** The stack of the `go` call; only while tracing. */
  readonly started: string | undefined;
}

/** A parked wait. The same object is passed when the wait begins and when it ends. */
export interface WaitInfo {
  /** The waiting goroutine; null if not known (see `Observer`). */
  readonly goroutine: GoroutineInfo | null;
  /** Go's wait reason: `chan receive`, `select`, `sync.Mutex.Lock`, `sleep` ... */
  readonly reason: string;
  /**
   * Descriptions of the objects waited on at this moment: `chan 7 (cap 0)`. A select has one for each case:
   * `job: chan 7 (cap 0)`.
   */
  readonly on: readonly string[];
}

/** A value passing through a channel. */
export interface Passage {
  /** The channel; `describe()` returns its name in reports. */
  readonly channel: WaitedOn;
  /** The sender, or `"buffer"` if the value leaves the buffer; null if not known. */
  readonly from: GoroutineInfo | "buffer" | null;
  /** The receiver, or `"buffer"` if the value enters the buffer; null if not known. */
  readonly to: GoroutineInfo | "buffer" | null;
  /** The value itself, not a copy. */
  readonly value: unknown;
}

/**
 * Receives events about goroutines. All methods are optional. They are called while the event takes
 * place, so they may read and record but must not wait, or start, wake or end goroutines. An error
 * thrown by an observer becomes an uncaught exception and does not affect the goroutines. One
 * thrown by `leaked` is only printed, and sets the exit status.
 *
 * The goroutine of an event is always known for generators and in simulations. For async functions it is
 * known up to their first `await`, and after it only while tracing (`trace()`).
 */
export interface Observer {
  /** The goroutine was started and has not run yet. */
  started?(goroutine: GoroutineInfo): void;
  /** The goroutine has ended. */
  ended?(goroutine: GoroutineInfo): void;
  /** `error` has escaped the goroutine. Called after `ended`. */
  panicked?(goroutine: GoroutineInfo, error: unknown): void;
  /**
   * Goroutines were garbage-collected because nothing could wake them: Go's goroutine leaks. Called some time
   * after the collection.
   */
  leaked?(leak: GoroutineLeak): void;
  /**
   * `error` was dropped, because it came from abandoned work: a goroutine of an errgroup after its `await using` block,
   * a call of a stopped `map`, or a stopped source.
   */
  suppressed?(error: unknown): void;
  /** A wait begins. */
  parked?(wait: WaitInfo): void;
  /**
   * A wait has ended, and the goroutine will resume. `value` is the result, such as a received value or the
   * event of a select; if the wait `failed`, it is the error, such as `DeadlineExceeded`.
   */
  woken?(wait: WaitInfo, value: unknown, failed: boolean): void;
  /** A value passes through a channel. */
  passed?(passage: Passage): void;
  /** A simulation resumes `goroutine` until it waits again; null if a timer fires instead. */
  stepped?(goroutine: GoroutineInfo | null): void;
}

/** An object that is waited on. For a case of a select, it also has the queue. */
export interface Target extends WaitedOn {
  readonly caseQueue?: WaitQueue | null;
}

/** A WaitInfo with the waiter it describes. */
export class Wait implements WaitInfo {
  readonly goroutine: AnyGoroutine | null;
  readonly reason: string;
  readonly waiter: Waiter;
  readonly #on: readonly Target[];

  constructor(waiter: Waiter, reason: string, on: readonly Target[]) {
    this.goroutine = waiter.owner;
    this.reason = reason;
    this.waiter = waiter;
    this.#on = on;
  }

  get on(): string[] {
    return this.#on.map((each) => each.describe()).filter((text) => text !== "");
  }

  /** The queues in which it waits. */
  queues(): WaitQueue[] {
    const { queue } = this.waiter;
    return queue === null ? this.#on.flatMap((each) => each.caseQueue ?? []) : [queue];
  }
}

/** Wrapped, so that the same observer can be added twice. */
let observers: readonly { readonly observer: Observer }[] = [];

function emit<E extends keyof Observer>(
  event: E,
  ...args: Parameters<NonNullable<Observer[E]>>
): void {
  for (const { observer } of observers) {
    try {
      (observer[event] as ((...args: unknown[]) => void) | undefined)?.call(observer, ...args);
    } catch (error) {
      if (event !== "leaked") throwUncaught(error);
      else {
        // A garbage collection must not end the process.
        console.error(error);
        failLater();
      }
    }
  }
}

/** One end of a value's passage through a channel. */
type Party = Waiter | "caller" | "buffer";

function goroutineOf(party: Party): AnyGoroutine | "buffer" | null {
  if (party === "caller") return currentGoroutine();
  return party === "buffer" ? party : party.owner;
}

/** Forwards the runtime's events to all observers. */
class Watch {
  readonly #waits = new WeakMap<Waiter, Wait>();

  started(g: AnyGoroutine): void {
    emit("started", g);
  }

  ended(g: AnyGoroutine): void {
    emit("ended", g);
  }

  panicked(g: AnyGoroutine, error: unknown): void {
    emit("panicked", g, error);
  }

  leaked(leak: GoroutineLeak): void {
    emit("leaked", leak);
  }

  suppressed(error: unknown): void {
    emit("suppressed", error);
  }

  parked(w: Waiter, reason: string, on: readonly Target[]): void {
    const wait = new Wait(w, reason, on);
    this.#waits.set(w, wait);
    emit("parked", wait);
  }

  /** `w` is being readied. May be called more than once for a wait that adapters resume in several steps. */
  readied(w: Waiter): void {
    const wait = this.#waits.get(w);
    if (wait === undefined) return;
    this.#waits.delete(w);
    const failed = w.mode === THROW || w.mode === FAILURE || w.mode === CALL_FAILURE;
    emit("woken", wait, w.value, failed);
  }

  passed(channel: WaitedOn, from: Party, to: Party, value: unknown): void {
    emit("passed", { channel, from: goroutineOf(from), to: goroutineOf(to), value });
  }

  stepped(g: AnyGoroutine | null): void {
    emit("stepped", g);
  }
}

/** `watch` forwards events to the observers; null if there are none. A field, for the reason given in running.ts. */
export const observed: { watch: Watch | null } = { watch: null };

/** Called when a cancel function ends its context. A simulation sets it, to find the line that has cancelled. */
export const cancellations: { watch: (() => void) | null } = { watch: null };

/** Follows the holders of locks for reports (diagnostics/holders.ts). Each method is called on the caller's stack. */
export interface LockWatch {
  /** The caller has parked `w`, which will then get a lock. */
  requested(w: Waiter): void;
  /** The lock was taken by the caller, or handed over to `by`. */
  taken(lock: object, by?: Waiter): void;
  /** The lock that the caller has just taken is for `by`. */
  takenFor(lock: object, by: Waiter): void;
  released(lock: object): void;
}

export const locks: { watch: LockWatch | null } = { watch: null };

const EVENTS: readonly (keyof Observer)[] = [
  "started",
  "ended",
  "panicked",
  "leaked",
  "suppressed",
  "parked",
  "woken",
  "passed",
  "stepped",
];

/** Returns whether `observer` is a primitive, or has only functions that will never be called. */
function isMistaken(observer: Observer): boolean {
  if (Object(observer) !== observer) return true;
  if (EVENTS.some((name) => name in observer)) return false;
  return [observer, ...Object.values(observer)].some((each) => typeof each === "function");
}

/** Registers an observer of this thread's goroutines. Returns a function that removes it. */
export function observe(observer: Observer): () => void {
  if (isMistaken(observer))
    warnOfArgument(
      "observe: observer",
      `an object with any of the methods ${EVENTS.join(", ")}`,
      observer,
    );
  return addObserver(observer);
}

/** Like `observe`, without the check, which would otherwise be in every bundle. */
export function addObserver(observer: Observer): () => void {
  const added = { observer };
  observers = [...observers, added];
  observed.watch ??= new Watch();
  return () => {
    observers = observers.filter((other) => other !== added);
    if (observers.length === 0) observed.watch = null;
  };
}
