/**
 * Tickets let a caller take back a call that it has sent, until the moment when the thread begins it. So calls can be
 * sent ahead, which is fast, without being tied to a thread that turns out to be busy, blocked or dead.
 *
 * A ticket is a number in a small shared table. Suppose that the caller wants to move a call to another thread just
 * as this one is about to begin it. The caller tries to `revoke` the ticket, and the thread tries to `claim` it. Both
 * replace the number with 0 by compare-and-swap, so only one wins, and the call never runs twice.
 *
 * Below, "the thread" is the one that runs the calls.
 *
 * Invariants:
 * - A ticket is open from `issue` until one `claim` or `revoke` wins it, by compare-and-swap.
 * - The winner owns the body of the message. The loser does not touch it.
 * - The thread tries to claim every ticket that was issued, once, also those that were revoked.
 * - There is no lock, so the thread may die at any point.
 */

/**
 * The size of the table, which limits the number of open tickets: a power of two above the capacity of the call
 * channel.
 */
export const PLACES = 128;

// The words after the table. Only the thread writes them.
const SEEN = PLACES;
const CLAIMED = PLACES + 1;
const LOADING = PLACES + 2;
const WAITED = PLACES + 3;
const WORDS = PLACES + 4;

/** The tickets of one thread. Both sides have an instance on the same memory. */
export class Tickets {
  readonly memory: SharedArrayBuffer;
  readonly #words: Int32Array;
  // Known only to the caller. Like the shared counters, they wrap at 32 bits.
  #last = 0;
  #issued = 0;
  #revoked = 0;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(4 * WORDS)) {
    this.memory = memory;
    this.#words = new Int32Array(memory);
  }

  /** Returns a new open ticket, which is never 0. `open` must be less than PLACES. */
  issue(): number {
    do this.#last = (this.#last + 1) | 0;
    while (
      this.#last === 0 ||
      Atomics.compareExchange(this.#words, placeOfTicket(this.#last), 0, this.#last) !== 0
    );
    this.#issued = (this.#issued + 1) | 0;
    return this.#last;
  }

  /**
   * Returns a ticket that is never open. It carries no call, but counts as unseen until the thread
   * tries to claim it.
   */
  issueBlank(): number {
    this.#last = (this.#last + 1) | 0 || 1;
    this.#issued = (this.#issued + 1) | 0;
    this.#revoked = (this.#revoked + 1) | 0;
    return this.#last;
  }

  isOpen(ticket: number): boolean {
    return Atomics.load(this.#words, placeOfTicket(ticket)) === ticket;
  }

  /** For the caller: returns whether it has won the call back. */
  revoke(ticket: number): boolean {
    if (!this.#win(ticket)) return false;
    this.#revoked = (this.#revoked + 1) | 0;
    return true;
  }

  /** For the thread: returns whether it may begin the call. */
  claim(ticket: number): boolean {
    const hasWon = this.#win(ticket);
    if (hasWon) Atomics.add(this.#words, CLAIMED, 1);
    Atomics.add(this.#words, SEEN, 1);
    return hasWon;
  }

  #win(ticket: number): boolean {
    return Atomics.compareExchange(this.#words, placeOfTicket(ticket), ticket, 0) === ticket;
  }

  /** The number of tickets that the thread has tried to claim. */
  get seen(): number {
    return Atomics.load(this.#words, SEEN);
  }

  /** True once the thread has begun a call. */
  get hasClaimed(): boolean {
    return Atomics.load(this.#words, CLAIMED) !== 0;
  }

  get unseen(): number {
    return (this.#issued - this.seen) | 0;
  }

  /** The number of open tickets. One that is being claimed may still count. */
  get open(): number {
    return (this.#issued - this.#revoked - Atomics.load(this.#words, CLAIMED)) | 0;
  }

  /** The address of a function whose module the thread is importing; 0 if there is none. */
  get loading(): number {
    return Atomics.load(this.#words, LOADING);
  }

  set loading(fn: number) {
    Atomics.store(this.#words, LOADING, fn);
  }

  /**
   * The total time for which the thread has waited for imports while nothing held up its event
   * loop. It wraps at 32 bits.
   */
  get waitedMs(): number {
    return Atomics.load(this.#words, WAITED);
  }

  set waitedMs(ms: number) {
    Atomics.store(this.#words, WAITED, ms);
  }
}

/** Returns a ticket's index in the table. No two open tickets have the same index. */
export function placeOfTicket(ticket: number): number {
  return ticket & (PLACES - 1);
}
