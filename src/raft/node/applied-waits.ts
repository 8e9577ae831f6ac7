/**
 * Callers that wait for an entry to be applied. The end of each turn answers those whose wait is
 * over, and wakes no other.
 */

import { setting } from "../../runtime/errors/describe.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import type { Raft } from "../rules/index.ts";
import type { Reply } from "./replies.ts";

export interface AppliedWait {
  readonly index: number;
  readonly reply: Reply<void>;
}

export class AppliedWaits {
  #waiting: AppliedWait[] = [];

  request(wait: AppliedWait): void {
    if (typeof wait.index !== "number")
      warnOfArgument("applied: index", "a number", setting(wait.index));
    this.#waiting.push(wait);
  }

  /** Answers the callers whose entry has been applied, and forgets those that have cancelled. */
  settle({ appliedIndex }: Raft): void {
    if (this.#waiting.length === 0) return;
    const early: AppliedWait[] = [];
    for (const wait of this.#waiting)
      if (wait.index <= appliedIndex) wait.reply.resolve();
      else if (!wait.reply.settled) early.push(wait);
    this.#waiting = early;
  }
}
