/**
 * Callers that wait on a Condition for a leadership transfer, or for an entry to be applied. The wait also
 * ends when the node stops or the caller cancels.
 *
 * Invariant: a cancellation acquires the lock and notifies the Condition, like any change of the state.
 */

import { type Cancel, signalOf } from "../../runtime/cancel.ts";
import { type Condition, Thread } from "../../threading/index.ts";
import { outcomeOfTransfer } from "../node/transfer.ts";
import { type NodeId, transferLeadership } from "../rules/index.ts";
import type { Monitor } from "./state.ts";

/**
 * Waits until `check` returns a value other than null, and returns it, or null if the node stops first. The
 * caller must hold the lock, which is released during the wait. Throws what `check` throws, or the reason of
 * `cancel` if that is cancelled.
 */
export async function waitForResult<Answer, T>(
  monitor: Monitor<Answer>,
  condition: Condition,
  check: () => T | null,
  cancel: Cancel | undefined,
): Promise<T | null> {
  let seen: T | null = null;
  const isOver = () => {
    seen = check();
    return seen !== null || monitor.stopping;
  };
  if (cancel === undefined) {
    await condition.waitFor(isOver);
    return seen;
  }
  const signal = signalOf(cancel);
  const announce = async () => {
    using _ = await monitor.acquire();
    condition.notifyAll();
  };
  const abort = () => new Thread({ target: announce }).start();
  signal.addEventListener("abort", abort);
  try {
    await condition.waitFor(() => isOver() || signal.aborted);
  } finally {
    signal.removeEventListener("abort", abort);
  }
  if (seen === null && signal.aborted) throw signal.reason;
  return seen;
}

/**
 * Starts a transfer and waits for its end. The caller must hold the lock. Returns false if the node stops
 * first. Throws errors of the rules, and TransferFailedError.
 */
export async function transferTo<Answer>(
  monitor: Monitor<Answer>,
  to: NodeId | null,
  cancel: Cancel | undefined,
): Promise<boolean> {
  const { raft, progress } = monitor;
  const target = transferLeadership(raft, to, monitor.clock.now());
  monitor.conclude();
  const outcome = await waitForResult(
    monitor,
    progress,
    () => outcomeOfTransfer(raft, target),
    cancel,
  );
  if (outcome instanceof Error) throw outcome;
  return outcome !== null;
}

/**
 * Waits until the entry at `index` has been applied. The caller must hold the lock. Returns false if the node
 * stops first.
 */
export async function waitUntilApplied<Answer>(
  monitor: Monitor<Answer>,
  index: number,
  cancel: Cancel | undefined,
): Promise<boolean> {
  const { raft, progress } = monitor;
  const isApplied = () => (raft.appliedIndex >= index ? true : null);
  return (await waitForResult(monitor, progress, isApplied, cancel)) !== null;
}
