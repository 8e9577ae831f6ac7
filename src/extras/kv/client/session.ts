/**
 * Makes sure that each change of a client is applied only once (Raft thesis, 6.3). If an answer is lost, the client
 * must send the change again without knowing whether it was applied. So the client opens a session with the cluster and
 * gives each change a serial number, which stays the same however often it is sent. The cluster answers a repeated
 * number with the stored answer.
 *
 * Invariants:
 * - `#changes` is sorted by serial number, so its first element is the first unanswered change.
 * - A change that was sent more than once is never moved to another session, because it may have been made.
 * - A change that is cancelled or times out before it is first sent is never sent. Its serial number stays unused.
 */

import { KvInputError, QuotaError, SessionExpiredError } from "../errors.ts";
import type { Request, Response } from "../protocol.ts";
import { encodeCommand, type KvOutcome, type Operation } from "../store/commands.ts";
import type { Call, ClientCalls } from "./calls.ts";
import type { Pending } from "./pending.ts";

/** A requested change and its pending outcome. */
export interface RequestedChange {
  readonly operation: Operation;
  readonly pending: Pending<KvOutcome>;
}

export class ClientSession {
  readonly #calls: ClientCalls;
  readonly #maxOutstanding: number;
  #session: number | null = null;
  #opening = false;
  #lastSerial = 0;
  /** Changes without a serial number, in the order of the requests. */
  readonly #waiting: RequestedChange[] = [];
  /** The number of changes at the front of `#waiting` that were put back because their session expired. */
  #returned = 0;
  /** Unanswered changes by serial number. */
  readonly #changes: Map<number, ChangeCall> = new Map();

  constructor(calls: ClientCalls, maxOutstanding: number) {
    this.#calls = calls;
    this.#maxOutstanding = maxOutstanding;
  }

  submit(change: RequestedChange): void {
    this.#waiting.push(change);
    this.#advance();
  }

  /** Withdraws a change. One that was already sent is not withdrawn, and may still be made. */
  withdraw(change: RequestedChange): void {
    if (this.#dequeue(change)) return;
    const call = [...this.#changes.values()].find((each) => each.change === change);
    if (call === undefined || call.timesSent > 0) return;
    this.#calls.end(call.id);
    this.ended(call);
  }

  /** Returns false if the change was not waiting for a serial number. */
  #dequeue(change: RequestedChange): boolean {
    const at = this.#waiting.indexOf(change);
    if (at < 0) return false;
    this.#waiting.splice(at, 1);
    if (at < this.#returned) this.#returned--;
    return true;
  }

  #advance(): void {
    while (this.#waiting.length > 0) {
      if (this.#session === null) {
        this.#open();
        return;
      }
      const serial = this.#lastSerial + 1;
      if (serial - this.firstUnanswered(serial) >= this.#maxOutstanding) return;
      this.#lastSerial = serial;
      const change = this.#waiting[0] as RequestedChange;
      this.#dequeue(change);
      const call = new ChangeCall(change, this.#session, serial, this);
      this.#changes.set(serial, call);
      call.id = this.#calls.begin(call);
    }
  }

  firstUnanswered(orElse: number): number {
    for (const serial of this.#changes.keys()) return serial;
    return orElse;
  }

  #open(): void {
    if (this.#opening) return;
    this.#opening = true;
    const call: Call = {
      request: (id) => ({ id, kind: "command", command: encodeCommand({ kind: "open" }) }),
      answered: (response) => {
        this.#opening = false;
        if (response.kind === "answer" && response.answer.kind === "opened")
          this.#session = response.answer.session;
        else {
          this.#returned = 0;
          for (const { pending } of this.#waiting.splice(0)) pending.refuse(errorOf(response));
        }
        this.#advance();
        return true;
      },
    };
    this.#calls.begin(call);
  }

  /** Called when a change has been answered or withdrawn. */
  ended({ serial }: ChangeCall): void {
    this.#changes.delete(serial);
    this.#advance();
  }

  /** Called when the cluster answers that it has forgotten the session of a change. */
  expired(call: ChangeCall): void {
    this.#changes.delete(call.serial);
    if (this.#session === call.session) this.#session = null;
    const { change, timesSent } = call;
    if (timesSent > 1) change.pending.refuse(new SessionExpiredError(change.pending.what));
    else if (!change.pending.settled) this.#waiting.splice(this.#returned++, 0, change);
    this.#advance();
  }
}

class ChangeCall implements Call {
  readonly change: RequestedChange;
  readonly session: number;
  readonly serial: number;
  /** The id of its request. */
  id = 0;
  timesSent = 0;
  readonly #owner: ClientSession;

  constructor(change: RequestedChange, session: number, serial: number, owner: ClientSession) {
    this.change = change;
    this.session = session;
    this.serial = serial;
    this.#owner = owner;
  }

  get isWithdrawn(): boolean {
    return this.timesSent === 0 && this.change.pending.isCancelled;
  }

  request(id: number): Request {
    this.timesSent++;
    const { session, serial } = this;
    const firstUnacknowledged = this.#owner.firstUnanswered(serial);
    const command = encodeCommand({
      kind: "change",
      session: { session, serial, firstUnacknowledged },
      operation: this.change.operation,
    });
    return { id, kind: "command", command };
  }

  answered(response: Response): boolean {
    const answer = response.kind === "answer" ? response.answer : null;
    if (answer?.kind === "expired") {
      this.#owner.expired(this);
      return true;
    }
    const { pending } = this.change;
    if (answer?.kind === "done" || answer?.kind === "unmet") pending.answer(answer);
    else pending.refuse(errorOf(response));
    this.#owner.ended(this);
    return true;
  }
}

function errorOf(response: Response): Error {
  if (response.kind === "refused")
    return response.reason === "quota"
      ? new QuotaError(response.message)
      : new KvInputError(response.message);
  const what = response.kind === "answer" ? response.answer.kind : response.kind;
  return new KvInputError(`the cluster refused the command: ${what}`);
}
