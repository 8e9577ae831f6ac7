/**
 * `recv(ch)` and `send(ch, v)` on channels shared between threads, as select cases and as operations of
 * generator goroutines.
 *
 * Invariant: `isReady` is always false for such a case. A select on local channels first asks which cases are ready
 * and then completes one, but here another thread could take the value in between. So the select calls `attempt`,
 * which checks and completes under the channel's lock. If it has to wait, select.ts takes over.
 */

import type { Goroutine } from "../../../runtime/goroutines/goroutine.ts";
import { park } from "../../../runtime/scheduler/scheduler.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import { signalOf } from "../../../runtime/waits/cancel.ts";
import type { CaseWaiter } from "../../../runtime/waits/selecting.ts";
import { DIED, immediateReceive, type SharedChannel } from "../../../workers/index.ts";
import { Case, type CaseResult } from "../../case.ts";
import { type ChannelCase, SelectAttempt, SharedSelect } from "./select.ts";

/** A select case on a shared channel. */
abstract class SharedCase<T, V> extends Case<V> implements ChannelCase {
  abstract readonly sends: boolean;
  protected readonly on: SharedChannel<T>;
  protected readonly cancel: Cancel | undefined;

  constructor(channel: SharedChannel<T>, cancel?: Cancel) {
    super();
    this.on = channel;
    this.cancel = cancel;
  }

  get channel(): number {
    return this.on.address;
  }

  override get remote(): string {
    return "a channel that threads share";
  }

  isReady(): boolean {
    return false;
  }

  complete(): boolean {
    return false;
  }

  override attempt(into: CaseResult): boolean {
    return this.attemptTogether([this], into) === 0;
  }

  override attemptTogether(
    cases: readonly (Case<unknown> & ChannelCase)[],
    into: CaseResult,
  ): number {
    const attempt = new SelectAttempt(this.on.agent, cases, immediateReceive(this.on.agent));
    const selected = attempt.begin(false);
    if (selected.winner < 0 && selected.outcome !== DIED) attempt.leave(false);
    else attempt.conclude(selected, into);
    return selected.winner;
  }

  perform(g: Goroutine): boolean {
    const signal = this.cancel && signalOf(this.cancel);
    if (signal?.aborted) throw signal.reason;
    return this.start(g);
  }

  protected abstract start(g: Goroutine): boolean;

  enqueue(w: CaseWaiter): void {
    park(w, this.sends ? this.on.sendq : this.on.recvq);
    SharedSelect.of(w.select, this.on.agent).add(this, w);
  }
}

export class SharedReceive<T> extends SharedCase<T, T | undefined> {
  override readonly sends = false;
  override readonly value = undefined;

  override cancellableBy(cancel: Cancel): SharedReceive<T> {
    return new SharedReceive<T>(this.on, cancel);
  }

  protected override start(g: Goroutine): boolean {
    return this.on.receiving.perform(g, this.on.agent.thread.waiter(), { cancel: this.cancel });
  }
}

export class SharedSend<T> extends SharedCase<T, void> {
  override readonly sends = true;
  readonly value: T;

  constructor(channel: SharedChannel<T>, value: T, cancel?: Cancel) {
    super(channel, cancel);
    this.value = value;
  }

  override cancellableBy(cancel: Cancel): SharedSend<T> {
    return new SharedSend<T>(this.on, this.value, cancel);
  }

  protected override start(g: Goroutine): boolean {
    return this.on.sending.perform(g, this.on.bring(this.value), { cancel: this.cancel });
  }
}
