/**
 * Gathers evidence after a stall, which is a missed deadline. It finds the waits that do not end, and tests whether the
 * nodes can still stop. From that, properties/blame.ts decides whether the stall is a deadlock.
 */

import { type Evidence, isLifecycleStall } from "../properties/blame.ts";
import { type Blocked, kindOf } from "../properties/deadlock.ts";
import { type Stall, Violation } from "../properties/violation.ts";
import type { Cluster, Harness, Runner } from "./harness.ts";
import { latencyOf } from "./network.ts";

const SAMPLES = 5;
/** The time for nodes to start without any of them campaigning, in election timeouts. */
const START_TIMEOUTS = 0.25;
/** The time after which a wait counts as endless. The network is down by then, so even a slow node has become idle. */
const timeoutOf = ({ isVirtual }: Harness): number => (isVirtual ? 10_000 : 1_500);

/**
 * Collects the evidence on a stall. It may stop the `running` nodes, since one that cannot stop is blocked. The caller
 * adds to `senders` each node that sends a message meanwhile.
 */
export async function examine(
  harness: Harness,
  cluster: Cluster,
  running: readonly number[],
  stall: Stall,
  senders: ReadonlySet<number>,
): Promise<Evidence> {
  const waits = await lastingWaits(harness, cluster);
  // A node that starts an election after the network has gone down is not blocked. This is checked before the nodes are
  // stopped, because a stop can unblock a node, so later sends would prove nothing.
  stall.unresponsive = stall.unresponsive.filter((id) => !senders.has(id));
  if (isLifecycleStall(stall) || waits.some((wait) => kindOf(wait) === "lock"))
    return { stall, waits };
  for (const id of running) {
    if (!(await stops(harness, cluster, id, timeoutOf(harness))))
      return { stall, waits: await lastingWaits(harness, cluster), unstoppable: id };
  }
  return { stall, waits };
}

/** Returns the waits of nodes that have just started and have nothing to do. */
export async function idleWaits(runner: Runner, timeoutMs: number): Promise<Blocked[]> {
  let waits: Blocked[] = [];
  const script = async (harness: Harness) => {
    const ids = [0, 1, 2];
    let hasSent = false;
    const sent = () => void (hasSent = true);
    const cluster = harness.newCluster(ids.length, { sent, applied() {}, stored() {} });
    for (const id of ids) harness.go(() => cluster.start(id));
    await harness.sleep(START_TIMEOUTS * timeoutMs);
    const found = await cluster.inspect();
    if (!hasSent) waits = found;
  };
  try {
    await runner.execute({ seed: 0, latencyMs: latencyOf(timeoutMs), isTracing: true }, script);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
  }
  return waits;
}

export async function lastingWaits(harness: Harness, cluster: Cluster): Promise<Blocked[]> {
  let waits = (await cluster.inspect()).filter(
    ({ operation, frames }) => operation !== "sleep" && frames.length > 0,
  );
  for (let sample = 0; sample < SAMPLES && waits.length > 0; sample++) {
    await harness.sleep(timeoutOf(harness) / SAMPLES);
    const keys = new Set((await cluster.inspect()).map(({ key }) => key));
    waits = waits.filter(({ key }) => keys.has(key));
  }
  return waits;
}

export function stops(
  harness: Harness,
  cluster: Cluster,
  id: number,
  limitMs: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    harness.after(limitMs, () => resolve(false));
    harness.go(async () => {
      await cluster.stop(id);
      resolve(true);
    });
  });
}
