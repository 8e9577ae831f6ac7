/** Looks for a deadlock between nodes, which the checker's network hides because it never makes a sender wait. */

import { lastingWaits, stops } from "../faults/diagnosis.ts";
import type { Harness, Runner } from "../faults/harness.ts";
import { latencyOf } from "../faults/network.ts";
import { callLimitOf } from "../faults/trial.ts";
import { deadlock, rank } from "../properties/deadlock.ts";
import { type Stage, stageResults, stagesBefore } from "../properties/stages.ts";
import { Violation } from "../properties/violation.ts";
import { failureOf, type Verdict } from "../report/failure.ts";
import { ClockStopped } from "./session.ts";

const IDS = [0, 1, 2];
const COMMANDS = Array.from({ length: 32 }, (_, i) => `c${i + 1}`);
/** One of the seeds with which Python's scheduler switches threads between any two lines. */
const PREEMPTING_SEED = 2;
/** The time for an election, and again for the commands, in election timeouts. */
const PHASE_TIMEOUTS = 2;
const ADVICE =
  "This run kept the program's own network. If that calls deliver directly, deliver must not wait for the receiver, which may be waiting for the sender.";

/** Runs a healthy cluster on its own network. Returns the changes to a passing verdict, if a node then cannot stop. */
export async function deadlockOnOwnNetwork(
  runner: Runner,
  timeoutMs: number,
  upToStage: Stage,
): Promise<Pick<Verdict, "failure" | "stages"> | undefined> {
  let stage: Stage = "elections";
  const script = async (harness: Harness) => {
    const applied = () => void (stage = upToStage === "elections" ? upToStage : "replication");
    const cluster = harness.newCluster(IDS.length, { sent() {}, applied, stored() {} });
    for (const id of IDS) harness.go(() => cluster.start(id));
    await harness.sleep(PHASE_TIMEOUTS * timeoutMs);
    if (upToStage !== "elections")
      for (const command of COMMANDS) harness.go(async () => void (await cluster.update(command)));
    await harness.sleep(PHASE_TIMEOUTS * timeoutMs);
    for (const id of IDS) {
      if (await stops(harness, cluster, id, callLimitOf(harness, timeoutMs))) continue;
      const waits = await lastingWaits(harness, cluster);
      // A wait elsewhere may be for a part of the network that only `main` starts.
      const [cause, ...others] = rank(waits.filter(({ isInDeliver }) => isInDeliver));
      if (cause === undefined) return;
      throw deadlock({ ...cause, node: cause.node ?? id }, others);
    }
  };
  try {
    await runner.execute(
      { seed: PREEMPTING_SEED, latencyMs: latencyOf(timeoutMs), keepsNetwork: true },
      script,
    );
  } catch (error) {
    if (!(error instanceof Violation || error instanceof ClockStopped)) throw error;
    // A program need not have a working network of its own, so other failures do not count.
    if (error instanceof Violation && error.property === "Deadlock") {
      error.message += `\n${ADVICE}`;
      const failure = failureOf(error, null, undefined, upToStage);
      return { failure, stages: stageResults(stagesBefore(stage), stage) };
    }
  }
  return undefined;
}
