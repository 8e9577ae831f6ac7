/**
 * The waiting state of one OS thread: its number, its record in shared memory, and its waiters.
 *
 * When another thread ends one of this thread's waits, it *delivers* the waiter (parker.ts). This class collects
 * those deliveries. It also implements blocking calls such as `recvSync`, which spin for a moment and then sleep
 * until their waiter is delivered. Waits that do not block are in event-loop.ts.
 *
 * Invariants:
 * - A thread has its own free list of waiters. Taking one and putting it back does not touch shared words.
 * - A delivered waiter goes to the goroutine that blocks for it or else to `onReady`, once.
 * - A waiter that is neither free nor parked may hold a value that only this thread knows of. So
 *   the thread stays inside its gate (memory/gate.ts) while it has one in hand.
 */

import type { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import type { RecordAddress, WaiterAddress } from "../memory/addresses.ts";
import { recoverChildren } from "../memory/children.ts";
import { enterGate, haltIfClosed, holdGate, leaveGate, releaseGate } from "../memory/gate.ts";
import { AdaptiveSpin, LONG_SPIN_MS } from "./adaptive-spin.ts";
import { endIfLost } from "./death.ts";
import { hasReady, sleep, takeReady } from "./parker.ts";
import { NEXT, OUTCOME } from "./shared-waiter.ts";

/** Is told when a blocked thread has slept for a long time. The deadlock detector implements it. */
export interface Sleeper {
  /** The length of a long sleep, in milliseconds. */
  readonly longMs: number;
  /** The thread has slept for `longMs` and goes on sleeping until something is delivered to it. */
  hasBlockedLong(): void;
  /** The thread has woken from a long sleep. */
  hasWoken(): void;
}

const forever = () => Number.POSITIVE_INFINITY;

export class Thread {
  readonly words: Int32Array;
  /** The address of the thread's record. */
  readonly record: RecordAddress;
  /** The thread's number, from 1, by which it owns locks. */
  readonly threadNumber: number;
  /** The number of checks of a lock before it sleeps. */
  readonly lockSpins: number;
  /** The minimum number of checks for deliveries before it sleeps. */
  readonly readySpins: number;
  readonly spin: AdaptiveSpin = new AdaptiveSpin();
  /** Receives the waiters that no goroutine blocks for. Must not run user code. */
  onReady: (waiter: WaiterAddress) => void = () => {};
  /** The queue in which a goroutine blocks this thread, for reports; null if none does. */
  blockedIn: WaitQueue | null = null;
  /** Set by deadlock.ts. */
  sleeper: Sleeper | null = null;
  readonly #allocate: (entries: number) => WaiterAddress;
  // The threads whose death was noticed since this thread last checked whether the wait that it blocks for is lost.
  #dead: number[] = [];
  // The waiter that was put back last. Most operations take one waiter and put it back.
  #spare = 0;
  // Other free waiters, by number of entries.
  readonly #freeLists: number[][] = [[], []];

  /**
   * @param allocate makes a waiter with that many entries.
   * @param spins the values of `lockSpins` and `readySpins`. With 0 the thread never spins.
   */
  constructor(
    words: Int32Array,
    record: RecordAddress,
    threadNumber: number,
    allocate: (entries: number) => WaiterAddress,
    spins: { readonly lock: number; readonly ready: number },
  ) {
    this.words = words;
    this.record = record;
    this.threadNumber = threadNumber;
    this.#allocate = allocate;
    this.lockSpins = spins.lock;
    this.readySpins = spins.ready;
  }

  /** Takes a waiter with that many entries from the free list, or makes one. */
  waiter(entries = 1): WaiterAddress {
    let waiter = this.#spare;
    if (entries === 1 && waiter !== 0) this.#spare = 0;
    else waiter = this.#freeLists[entries]?.pop() ?? this.#allocate(entries);
    holdGate();
    return waiter;
  }

  /**
   * Returns a waiter to the free list. It must not be in any queue, and must have been delivered, cancelled or never
   * armed.
   */
  putBack(waiter: WaiterAddress, entries = 1): void {
    releaseGate();
    if (entries === 1 && this.#spare === 0) {
      this.#spare = waiter;
      return;
    }
    while (this.#freeLists.length <= entries) this.#freeLists.push([]);
    (this.#freeLists[entries] as number[]).push(waiter);
  }

  /**
   * Blocks until `waiter` is delivered, its wait is lost (the outcome is DIED then), or the time is up.
   * Returns whether the wait has ended.
   *
   * @param leftMs returns how many milliseconds are left.
   */
  await(waiter: WaiterAddress, leftMs: () => number = forever): boolean {
    while (!this.#handOn(waiter)) {
      if (this.#isLost(waiter)) return true;
      const left = leftMs();
      if (!(left > 0)) return false;
      releaseGate();
      if (!this.spinBriefly() && !this.#spinLong()) this.#sleep(left);
    }
    return true;
  }

  /** Receives a notice. Returns the number of the thread that has died, or else 0 or COLLECT. */
  takeNotice(notice: number): number {
    const dead = this.words[notice + OUTCOME] as number;
    if (dead > 0) this.#dead.push(dead);
    return dead;
  }

  #isLost(waiter: WaiterAddress): boolean {
    if (this.#dead.length === 0) return false;
    return this.#dead.splice(0).some((dead) => endIfLost(this.words, waiter, dead));
  }

  #sleep(maxMs: number): void {
    haltIfClosed();
    const { sleeper } = this;
    const beganMs = performance.now();
    const isLimited = sleeper === null || maxMs < Number.POSITIVE_INFINITY;
    let childHasEnded = sleep(this.words, this.record, isLimited ? maxMs : sleeper.longMs);
    if (!isLimited && !childHasEnded && !hasReady(this.words, this.record)) {
      sleeper.hasBlockedLong();
      childHasEnded = sleep(this.words, this.record);
      sleeper.hasWoken();
    }
    if (childHasEnded) recoverChildren();
    this.spin.slept(performance.now() - beganMs);
  }

  /** Passes on all deliveries. Returns false if there were none. */
  poll(): boolean {
    if (!hasReady(this.words, this.record)) return false;
    this.#handOn(0);
    return true;
  }

  /** Spins briefly, for less time than a sleep costs. Returns whether anything was delivered. */
  spinBriefly(): boolean {
    const { words, record } = this;
    for (let left = this.readySpins; left > 0; left--) if (hasReady(words, record)) return true;
    return false;
  }

  // Spins for LONG_SPIN_MS if adaptive-spin.ts advises it. Returns whether anything was delivered.
  #spinLong(): boolean {
    if (this.readySpins === 0 || !this.spin.isDue) return false;
    // Uses the real clock even in a simulation, since a wake-up takes real time.
    const endMs = performance.now() + LONG_SPIN_MS;
    do {
      if (!this.spinBriefly()) continue;
      this.spin.hit();
      return true;
    } while (performance.now() < endMs);
    this.spin.miss();
    return false;
  }

  #handOn(awaited: number): boolean {
    let found = false;
    enterGate();
    try {
      let waiter = takeReady(this.words, this.record);
      while (waiter !== 0) {
        const next = this.words[waiter + NEXT] as number;
        if (waiter === awaited) found = true;
        else this.onReady(waiter);
        waiter = next;
      }
      if (found) holdGate();
    } finally {
      leaveGate();
    }
    return found;
  }
}
