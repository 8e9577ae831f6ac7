/** A short run without faults that shows whether a program starts with saved state. */

import type { Harness, Runner } from "../../faults/harness.ts";
import { latencyOf } from "../../faults/network.ts";
import { GRACE_MS } from "../../faults/trial.ts";
import { Violation } from "../../properties/violation.ts";
import { NAME_RESOLUTION_MS } from "../runner.ts";

const IDS = [0, 1, 2];
/** The time for nodes to load their state, and then to elect a leader and save it, in election timeouts. */
const LOAD_TIMEOUTS = 0.25;
const SAVE_TIMEOUTS = 2;

export interface Probe {
  /** The most state with which a node started, as its term plus its entries. Infinite if the start failed. */
  readonly loaded: number;
  readonly failure?: string;
}

/** Gives a new cluster a command, and restarts it to see that it can save its state. */
export async function probe(runner: Runner, timeoutMs: number): Promise<Probe> {
  let loaded = Number.POSITIVE_INFINITY;
  const script = async (harness: Harness) => {
    const silent = new Map(IDS.map((id) => [id, 0]));
    const terms = new Map<number, number>();
    const cluster = harness.newCluster(IDS.length, {
      sent(message) {
        silent.delete(message.from); // its term may be that of its own campaign
        if (Number.isFinite(loaded)) harness.after(timeoutMs / 10, () => cluster.deliver(message));
      },
      applied() {},
      stored(change) {
        if (change.term < (terms.get(change.id) ?? 0))
          throw new Violation("Forgotten term", "A node lost its term.");
        terms.set(change.id, change.term);
        if (silent.has(change.id))
          silent.set(change.id, change.term + change.kept - 1 + change.added.length);
      },
    });
    /** Resolves to false if a call hangs, which the search will explain. */
    const callAll = async (method: "start" | "stop") => {
      const results = await Promise.race([
        Promise.all(IDS.map((id) => cluster[method](id))),
        harness.sleep(GRACE_MS),
      ]);
      await harness.sleep(LOAD_TIMEOUTS * timeoutMs);
      await cluster.inspect();
      return results !== undefined;
    };
    const hasStarted = await callAll("start");
    loaded = Math.max(0, ...silent.values());
    if (!hasStarted) return;
    await harness.sleep(SAVE_TIMEOUTS * timeoutMs);
    for (const id of IDS) harness.go(async () => void (await cluster.propose(id, "probe")));
    await harness.sleep(timeoutMs);
    if (!(await callAll("stop"))) return;
    await harness.sleep(NAME_RESOLUTION_MS);
    if (await callAll("start")) await callAll("stop");
  };
  try {
    await runner.execute({ seed: 0, latencyMs: latencyOf(timeoutMs) }, script);
    return { loaded };
  } catch (error) {
    if (error instanceof Violation) return { loaded, failure: error.message.replace(/\s+/g, " ") };
    throw error;
  }
}
