/**
 * The part of a select whose cases are on shared channels, where other threads can complete them.
 *
 * Exactly one case of a select may fire. Suppose that a select waits on a timer and on a shared channel, and the
 * timer fires just as another thread sends. Both threads would complete a case, and the value would be lost.
 *
 * To prevent this, all shared cases use one shared waiter. Before this thread completes any other case, it must end
 * that waiter's wait by calling `claim`. A sender ends the wait by the same compare-and-swap, so only one of the two
 * succeeds.
 *
 * Invariants:
 * - After `begin`, the wait ends once: either a thread commits an entry of the waiter, which is then
 *   delivered here, or `claim` succeeds and none of the cases fires.
 * - A value that was not sent is freed.
 */

import { SendOnClosedError } from "../../../runtime/errors/channel-errors.ts";
import { randomBelow } from "../../../runtime/scheduler/random.ts";
import { fail, ready } from "../../../runtime/scheduler/scheduler.ts";
import type { CaseWaiter, RemoteSelect, SelectWait } from "../../../runtime/waits/selecting.ts";
import {
  type Agent,
  beginSelect,
  CLOSED,
  claimSelect,
  DIED,
  diedError,
  endSelect,
  entryOf,
  freeBuffer,
  leaveSelect,
  MAX_ENTRIES,
  receive,
  releaseGate,
  type Selected,
  type SharedCase,
  type Step,
  send,
  VALUE,
} from "../../../workers/index.ts";
import type { CaseResult } from "../../case.ts";
import { TooManyCasesError } from "../errors.ts";

/** A send or a receive on a shared channel, as a case of a select. */
export interface ChannelCase {
  /** The address of the channel. */
  readonly channel: number;
  readonly sends: boolean;
  /** The value to send. */
  readonly value: unknown;
}

/** The cases of one select on shared channels, and their waiter. */
export class SelectAttempt {
  readonly #agent: Agent;
  readonly #cases: readonly SharedCase[];
  readonly #waiter: number;

  /**
   * @param receiving the step of the cases that receive.
   * @throws {TooManyCasesError} if there are more than MAX_ENTRIES cases.
   * @throws {CannotCrossError, SharedMemoryError} if a value cannot be sent to another thread.
   */
  constructor(agent: Agent, cases: readonly ChannelCase[], receiving: Step = receive) {
    if (cases.length > MAX_ENTRIES) throw new TooManyCasesError(cases.length, MAX_ENTRIES);
    const { slots, thread } = agent;
    this.#agent = agent;
    this.#cases = cases.map(({ channel, sends }) => {
      return { monitor: channel, step: sends ? send : receiving };
    });
    this.#waiter = thread.waiter(cases.length);
    cases.forEach(({ sends, value }, index) => {
      try {
        if (sends) slots.put(value, thread.words, this.#valueAt(index));
      } catch (error) {
        this.#discard((other) => other < index);
        this.#putBack();
        throw error;
      }
    });
  }

  #valueAt(index: number): number {
    return entryOf(this.#waiter, index) + VALUE;
  }

  // Frees the packed value of each send case for which `isOurs` is true.
  #discard(isOurs: (index: number) => boolean): void {
    const { slots, thread } = this.#agent;
    this.#cases.forEach(({ step }, index) => {
      if (step === send && isOurs(index)) slots.discard(thread.words, this.#valueAt(index));
    });
  }

  #putBack(): void {
    this.#agent.thread.putBack(this.#waiter, this.#cases.length);
  }

  /**
   * Completes a case that is ready. If there is none and `waits` is true, it joins the queues of all cases, and calls
   * `onEnd` when that wait ends.
   */
  begin(waits: boolean, onEnd: (selected: Selected) => void = () => {}): Selected {
    const { loop, thread } = this.#agent;
    const order = randomOrder(this.#cases.length);
    const selected = beginSelect(thread, this.#waiter, this.#cases, order, waits);
    if (waits && selected.winner < 0 && selected.outcome !== DIED) {
      loop.await(this.#waiter, () => onEnd(endSelect(thread, this.#waiter, this.#cases)));
    }
    return selected;
  }

  /** Ends the wait, so that no shared case can fire. Returns false if another thread has ended it first. */
  claim(): boolean {
    return claimSelect(this.#agent.thread, this.#waiter);
  }

  /** Gives up the select. No case has fired, and none will. */
  leave(hasWaited: boolean): void {
    if (hasWaited) {
      leaveSelect(this.#agent.thread, this.#waiter, this.#cases);
      this.#agent.loop.forget(this.#waiter);
    }
    this.#discard(() => true);
    this.#putBack();
  }

  /**
   * Returns null if the received value is complete, else a promise that resolves once its transferred parts
   * have arrived.
   */
  arrival({ winner, outcome }: Selected): Promise<void> | null {
    if (outcome === DIED || outcome === CLOSED || this.#cases[winner]?.step === send) return null;
    const { slots, thread } = this.#agent;
    return slots.arrival(thread.words, this.#valueAt(winner));
  }

  /**
   * Writes the result of the case that fired to `into`.
   *
   * @throws {SendOnClosedError} if it is a send on a closed channel.
   * @throws {WorkerDiedError} if the select was ended by the death of a thread.
   */
  conclude({ winner, outcome }: Selected, into: CaseResult): void {
    const { slots, thread } = this.#agent;
    const isSend = this.#cases[winner]?.step === send;
    // Discard the other cases' values first. While one of them lists the same buffer for transfer, the winner would
    // copy that buffer instead of moving it.
    this.#discard((index) => index !== winner || outcome === CLOSED);
    try {
      if (outcome === DIED) throw diedError();
      if (isSend && outcome === CLOSED) throw new SendOnClosedError();
      into.ok = outcome !== CLOSED;
      into.value = undefined;
      if (isSend) {
        const refusal = slots.sent(thread.words, this.#valueAt(winner));
        if (refusal !== null) throw refusal;
      } else if (into.ok) {
        freeBuffer(this.#agent, outcome);
        into.value = slots.take(thread.words, this.#valueAt(winner));
      }
    } finally {
      this.#putBack();
    }
  }
}

/** A case of a parked select, with its waiter. */
interface Added extends ChannelCase {
  readonly waiter: CaseWaiter;
  /** The name of the case. Kept here because a select exchanges the keys of waiters in one queue. */
  readonly key: string;
}

export class SharedSelect implements RemoteSelect {
  readonly #agent: Agent;
  readonly #added: Added[] = [];
  /** Set while the select waits. */
  #attempt: SelectAttempt | null = null;
  // True if a case has fired but part of the received value has not arrived yet.
  #isDecided = false;

  constructor(agent: Agent) {
    this.#agent = agent;
  }

  /** Returns the shared part of `select`. The first call makes it. */
  static of(select: SelectWait, agent: Agent): SharedSelect {
    select.remote ??= new SharedSelect(agent);
    return select.remote as SharedSelect;
  }

  add({ channel, sends, value }: ChannelCase, waiter: CaseWaiter): void {
    this.#added.push({ channel, sends, value, waiter, key: waiter.key });
  }

  begin(): void {
    let attempt: SelectAttempt;
    try {
      attempt = new SelectAttempt(this.#agent, this.#added);
    } catch (error) {
      fail((this.#added[0] as Added).waiter, error);
      return;
    }
    const selected = attempt.begin(true, (ended) => {
      this.#attempt = null;
      this.#finish(attempt, ended);
    });
    if (selected.winner < 0 && selected.outcome !== DIED) this.#attempt = attempt;
    else this.#finish(attempt, selected);
  }

  claim(): boolean {
    if (this.#isDecided) return false;
    return this.#attempt === null || this.#attempt.claim();
  }

  leave(): void {
    this.#attempt?.leave(true);
    this.#attempt = null;
  }

  #finish(attempt: SelectAttempt, selected: Selected): void {
    const { waiter, key } = this.#added[Math.max(selected.winner, 0)] as Added;
    waiter.key = key;
    const finish = () => {
      try {
        attempt.conclude(selected, waiter);
      } catch (error) {
        fail(waiter, error);
        return;
      }
      ready(waiter);
    };
    const arrival = attempt.arrival(selected);
    this.#isDecided = arrival !== null;
    if (arrival === null) return finish();
    releaseGate();
    arrival.then(finish, () => {}); // it never rejects
  }
}

/** Returns the numbers below `length` in uniformly random order. A simulation seeds the source. */
function randomOrder(length: number): number[] {
  const order: number[] = [];
  for (let next = 0; next < length; next++) {
    const at = randomBelow(next + 1);
    order.push(order[at] ?? next);
    order[at] = next;
  }
  return order;
}
