/**
 * Sends that wait for room in shared memory. A full memory may only mean that the garbage collector has not yet freed
 * some abandoned channels, which can take seconds with a large heap. So an awaited send waits, as a call does.
 */

import { type Cancel, rejected } from "../../runtime/cancellation/cancel.ts";
import { SendOnClosedError } from "../../runtime/channel-errors.ts";
import { realTimer } from "../../runtime/platform/host.ts";
import { GIVE_UP_MS } from "../memory/pacer.ts";

// Other threads run in real time, whatever a test has faked.
const setTimeout = realTimer("setTimeout");

/** Longer than for a call, since each try packs the value again. */
const RETRY_MS = 20;

/**
 * Calls `trySending` at intervals until it returns a promise, and settles as that does.
 *
 * @param trySending returns the send, or the error if there is still no room.
 */
export async function sendWhenRoom(
  trySending: () => Promise<void> | Error,
  isClosed: () => boolean,
  cancel: Cancel | undefined,
): Promise<void> {
  const giveUpAtMs = performance.now() + GIVE_UP_MS;
  for (;;) {
    await new Promise<void>((resolve) => setTimeout(resolve, RETRY_MS));
    const refused = cancel && rejected(cancel);
    if (refused) return refused;
    if (isClosed()) throw new SendOnClosedError();
    const outcome = trySending();
    if (!(outcome instanceof Error)) return outcome;
    if (performance.now() >= giveUpAtMs) throw outcome;
  }
}
