/**
 * The heartbeat timer of a leader (Raft paper 5.2).
 *
 * Invariant: the timer runs only while the node is leader.
 */

import { newTimer, type RecvChan, type Timer } from "../../index.ts";
import type { NodeClock } from "../node/options.ts";
import { heartbeatTimeout, type Raft, type RoleChange } from "../rules/index.ts";

export class Heartbeat {
  readonly #intervalMs: number;
  readonly #clock: NodeClock;
  readonly #timer: Timer = newTimer(Number.POSITIVE_INFINITY);
  #beating = false;

  constructor(intervalMs: number, clock: NodeClock) {
    this.#intervalMs = clock.lastsMs(intervalMs);
    this.#clock = clock;
  }

  get c(): RecvChan<number> {
    return this.#timer.c;
  }

  fired(raft: Raft): void {
    heartbeatTimeout(raft, this.#clock.now());
    this.#timer.reset(this.#intervalMs);
  }

  /** Starts the timer when the node becomes leader, and stops it when the node loses its leadership. */
  follow({ role }: RoleChange): void {
    if ((role === "leader") === this.#beating) return;
    this.#beating = role === "leader";
    if (this.#beating) this.#timer.reset(this.#intervalMs);
    else this.#timer.stop();
  }

  stop(): void {
    this.#timer.stop();
  }
}
