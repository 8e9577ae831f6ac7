/**
 * Sends that wait for room in shared memory. A full memory may only mean that the garbage collector has not yet freed
 * some abandoned channels, which can take seconds with a large heap. So an awaited send waits, as a call does.
 */

import { SendOnClosedError } from "../../runtime/errors/channel-errors.ts";
import { realTimer } from "../../runtime/platform/host.ts";
import { nowOutsideSimulation } from "../../runtime/time/clock.ts";
import { type Cancel, rejectionIfAborted } from "../../runtime/waits/cancel.ts";
import type { Agent } from "../agent.ts";
import { isTemporary, type SharedMemoryError } from "../errors.ts";
import type { WaiterAddress } from "../memory/addresses.ts";
import { GIVE_UP_MS } from "../memory/pacer.ts";
import type { BlockingOp } from "../sync/blocking-op.ts";
import { isClosed } from "./channel.ts";

// Other threads run in real time, whatever a test has faked.
const setTimeout = realTimer("setTimeout");

/** The interval between checks for room. */
const RETRY_MS = 20;

/** The members of a shared channel that a send needs. */
interface Sender<T> {
  readonly agent: Agent;
  readonly address: number;
  readonly sending: BlockingOp<void>;
  bring(value: T): WaiterAddress;
}

/**
 * Sends `value`, whose packing has failed with `full`. Packing a large value keeps the event loop
 * busy, so it is repeated only when there is room for a block of that size, and once before giving
 * up.
 */
export async function sendWhenRoom<T>(
  channel: Sender<T>,
  value: T,
  full: SharedMemoryError,
  cancel: Cancel | undefined,
): Promise<void> {
  const giveUpAtMs = nowOutsideSimulation() + GIVE_UP_MS;
  const { heap } = channel.agent;
  let lastError = full;
  for (;;) {
    await new Promise<void>((resolve) => setTimeout(resolve, RETRY_MS));
    const refused = cancel && rejectionIfAborted(cancel);
    if (refused) return refused;
    if (isClosed(heap.words, channel.address)) throw new SendOnClosedError();
    const isLastTry = nowOutsideSimulation() >= giveUpAtMs;
    if (!isLastTry && !heap.hasRoomAfter(lastError)) continue;
    try {
      return channel.sending.enter(channel.bring(value), cancel && { cancel });
    } catch (error) {
      if (!isTemporary(error) || isLastTry) throw error;
      lastError = error;
    }
  }
}
