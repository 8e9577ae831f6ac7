/**
 * Lets a call begin while the main thread computes, although its arguments have objects that only
 * `postMessage` can copy, such as a SharedArrayBuffer or a Blob.
 *
 * A thread normally has to ask the main thread for such objects (threads/transfers.ts). But a call
 * has a known receiver, so the main thread posts it a copy, the *loan*, just before the call.
 * Objects that must be moved are never lent, since the call could not be taken back then. Browsers
 * have no loans, because only their event loop can read a port.
 *
 * Invariants:
 * - Loans have a port of their own, without a listener. So no host can fetch one ahead of time and
 *   hide it from its call.
 * - The main thread keeps the original until the thread reports that it has the copy, or the call
 *   has ended. So a thread that finds no loan can still ask for it.
 * - A thread uses or drops a loan when it tries to claim the call's ticket. Nobody else can empty
 *   its port, so until then it also holds the loans of calls that were taken back. The capacity of
 *   its channel of calls limits their number.
 * - An engine does not count shared memory, so an idle thread might never collect the loans that it
 *   has dropped. It forces a collection once they are large and calls have stopped arriving. A busy
 *   thread seldom does: its loans may all be views of one live buffer, so that a collection would
 *   free nothing.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { collectGarbage } from "../platform/collector.ts";
import { laterIfAlive } from "../platform/keep-alive.ts";
import { closeAtExit, takeMessage } from "../platform/node.ts";
import type { Port } from "../platform/start-data.ts";
import { currentTransfers } from "../threads/current-agent.ts";
import { hasTransfer, type Slots } from "../wire/slots.ts";
import { isCall, type Message } from "./message.ts";

/** Carries a copy of a transfer. It is flat, which clones twice as fast. */
type Loan = [id: number, from: number, transfer: number, ...objects: object[]];

type Original = readonly [from: number, transfer: number];

/**
 * The least interval between a thread's reports of the loans that it has used. One for each would
 * slow down short calls.
 */
const REPORT_MS = 100;

/** A thread collects its garbage once the loans that it has dropped add up to this size. */
const COLLECT_BYTES = 2 ** 24;
/**
 * That collection waits for an interval of this length in which no call has arrived, but for at
 * most so many intervals.
 */
const IDLE_MS = 500;
const MAX_INTERVALS = 60;

/** Returns the size of a buffer, of the buffer of a view or a WebAssembly.Memory, or of a Blob. */
function bytesIn(object: { buffer?: ArrayBufferLike; byteLength?: number; size?: number }): number {
  return object.buffer?.byteLength ?? object.byteLength ?? object.size ?? 0;
}

/** A call that is offered to the same thread again keeps its number, but gets a new ticket. */
const idOf = ({ ticket, call }: Message): number => ticket || call;

/** The main thread's loans to one thread. */
export class Lender {
  readonly #slots: Slots;
  readonly #port: Port;
  /** The transfers that were lent, by the numbers of their calls. */
  readonly #lent: Map<number, Original> = new Map();

  constructor(slots: Slots, port: Port) {
    this.#slots = slots;
    this.#port = port;
  }

  /** Posts the loan for a message that is about to be sent, if it is a call and can have one. */
  lend(outgoing: Message): void {
    const { call, body } = outgoing;
    if (body === null || !hasTransfer(body, 0) || !isCall(outgoing)) return;
    const [from, transfer] = this.#slots.transferIn(body, 0);
    const objects = currentTransfers().copiesIn(from, transfer);
    if (objects === null) return;
    // If the platform refuses the objects, the thread asks for them, and gets the reason.
    attempt(() => {
      this.#port.postMessage([idOf(outgoing), from, transfer, ...objects] satisfies Loan);
      this.#lent.set(call, [from, transfer]);
    });
  }

  /** The call was taken back, so its original is still needed. */
  takenBack(call: number): void {
    this.#lent.delete(call);
  }

  /** The call has ended, so its original can be dropped. */
  ended(call: number): void {
    const lent = this.#lent.get(call);
    if (lent === undefined) return;
    this.#lent.delete(call);
    currentTransfers().forget(...lent);
  }

  /** The thread has ended, and so have all its calls that were not taken back. */
  close(): void {
    for (const call of this.#lent.keys()) this.ended(call);
    this.#port.close();
  }
}

/** A thread's loans from the main thread. */
export class Borrower {
  readonly #port: Port;
  /** The loans that were read in search of a later one. A call that waits for an import lets others overtake it. */
  readonly #read: Map<number, Loan> = new Map();
  /** The used loans for the next report; null if a report may be sent at once. */
  #used: Original[] | null = null;
  /** The size of the loans that were dropped since the last collection for them. */
  #droppedBytes = 0;
  #isIdle = false;

  constructor(port: Port) {
    this.#port = port;
    closeAtExit(port);
  }

  /** Makes the loan of a call arrive as its transfer, or drops it if the call was taken back. */
  settle(call: Message, isClaimed: boolean): void {
    this.#isIdle = false;
    if (call.body === null || !hasTransfer(call.body, 0)) return;
    const loan = this.#take(idOf(call));
    if (loan === undefined) return;
    const [, from, transfer, ...objects] = loan;
    if (!isClaimed) return this.#dropped(objects.reduce((sum, each) => sum + bytesIn(each), 0));
    currentTransfers().supply(from, transfer, objects);
    if (this.#used === null) this.#report([[from, transfer]]);
    else this.#used.push([from, transfer]);
  }

  #dropped(bytes: number): void {
    const wasDue = this.#droppedBytes >= COLLECT_BYTES;
    this.#droppedBytes += bytes;
    if (!wasDue && this.#droppedBytes >= COLLECT_BYTES) this.#collectWhenIdle(MAX_INTERVALS);
  }

  #collectWhenIdle(intervals: number): void {
    this.#isIdle = true;
    laterIfAlive(IDLE_MS, () => {
      if (!this.#isIdle && intervals > 1) return this.#collectWhenIdle(intervals - 1);
      this.#droppedBytes = 0;
      collectGarbage();
    });
  }

  #report(used: readonly Original[]): void {
    this.#used = null;
    if (used.length === 0) return;
    const next: Original[] = [];
    this.#used = next;
    laterIfAlive(REPORT_MS, () => this.#report(next));
    currentTransfers().reportSupplied(used);
  }

  #take(id: number): Loan | undefined {
    while (!this.#read.has(id)) {
      const loan = takeMessage(this.#port)?.message as Loan | undefined;
      if (loan === undefined) return undefined;
      this.#read.set(loan[0], loan);
    }
    const loan = this.#read.get(id);
    this.#read.delete(id);
    return loan;
  }
}
