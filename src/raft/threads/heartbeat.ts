/**
 * The thread of the heartbeat timer of a leader (Raft paper 5.2).
 *
 * Invariant: the timer runs only while the node is leader. Otherwise the thread waits for a change of role.
 */

import { heartbeatTimeout } from "../rules/index.ts";
import type { Monitor } from "./monitor.ts";

export class Heartbeat {
  readonly #intervalMs: number;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** Runs until the node stops. */
  async run<Answer>(monitor: Monitor<Answer>): Promise<void> {
    using _ = await monitor.acquire();
    const { raft, roleChanged, clock } = monitor;
    const intervalMs = clock.lastsMs(this.#intervalMs);
    while (!monitor.stopping) {
      if (raft.role !== "leader") {
        await roleChanged.wait(); // site: heartbeat
        continue;
      }
      if (await roleChanged.wait(intervalMs)) continue; // site: leads
      if (monitor.stopping) return;
      heartbeatTimeout(raft, clock.now());
      monitor.finishTurn();
    }
  }
}
