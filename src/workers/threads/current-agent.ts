/**
 * This thread's agent in the memory that all threads of the process share.
 *
 * Invariant: the main thread makes the memory on first use, and worker threads join it at their start. So an
 * address means the same on all of them.
 */

import { Agent } from "../agent.ts";
import { NoSharedMemoryError } from "../errors.ts";
import { useGate, withinGate } from "../memory/gate.ts";
import { makeHeap } from "../memory/heap.ts";
import { canShareMemory, isShared } from "../platform/shared-memory.ts";
import { startData } from "../platform/start-data.ts";
import { collectEverywhere } from "./collection.ts";
import { detectDeadlocks } from "./deadlock.ts";
import { isHeld } from "./recovery.ts";
import { Transfers } from "./transfers.ts";

let agent: Agent | undefined;
let transfers: Transfers | undefined;

/**
 * Returns this thread's agent in the memory of its process.
 *
 * @throws {NoSharedMemoryError} if there is no SharedArrayBuffer.
 * @throws {RangeError} if the platform does not grant even 64 MiB of address space for the memory.
 */
export function currentAgent(): Agent {
  if (agent === undefined) {
    const initial = startData();
    if (!canShareMemory() || (initial && !isShared(initial.memory)))
      throw new NoSharedMemoryError();
    if (initial?.hasGate === true) useGate(new Int32Array(initial.memory), initial.number);
    agent = withinGate(() => new Agent(initial?.memory ?? makeHeap(), initial?.number));
    if (initial !== undefined) agent.handles.isHeld = (address) => isHeld(currentAgent(), address);
    transfers = new Transfers(agent, initial?.port ?? null);
    agent.slots.transport = transfers;
    agent.heap.pacer.onDue = () => collectEverywhere(currentAgent());
    detectDeadlocks(agent);
  }
  return agent;
}

/** Returns this thread's transfers to and from other threads. */
export function currentTransfers(): Transfers {
  currentAgent();
  return transfers as Transfers;
}
