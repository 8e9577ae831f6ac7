// A role for threads that hold the lock of a channel, until they are terminated or have got another lock.

import { currentAgent, role, SharedChannel } from "../../../src/workers/index.ts";
import { lock, unlock } from "../../../src/workers/memory/futex.ts";

export interface Request {
  /** The address of the channel that it locks. */
  readonly locked: number;
  /** The address of another channel. If given, it then waits for the lock of that, and unlocks the first. */
  readonly next?: number;
  /** The address of the channel to which it sends a value once it holds the lock. */
  readonly ready: number;
}

export const startHolder = role<Request>("test/holder", import.meta.url, (request) => {
  const { locked, next, ready } = request;
  const agent = currentAgent();
  const { threadNumber: owner, words } = agent.heap;
  lock(words, locked, owner, 0);
  new SharedChannel<boolean>(agent, ready).sendSync(true);
  if (next !== undefined) {
    lock(words, next, owner, 0);
    unlock(words, locked);
  }
  for (;;);
});
