/**
 * An open-loop load, as in wrk2: commands fall due at a fixed rate, whether or not earlier ones have committed.
 *
 * A client that waits for each result hides stalls: during a pause of one second it sends nothing, so only one command
 * is slow. At a fixed rate of 1,000 a second, the same pause delays 1,000 commands, as it would for real users.
 *
 * Invariants:
 * - Latency runs from the time a command was due, so a stall counts against every command that it delays.
 * - Memory is bounded: a client has one command in flight, the backlog is a counter, and latencies are sampled.
 * - Once the time is up, only the commands in flight are awaited. Those still in the backlog count with their wait so
 *   far.
 */

import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";

const MAX_SAMPLES = 20_000;
/** A timer can fire this late, so the generator polls through the end of each wait. */
const TIMER_ERROR_MS = 2;

export interface Offer {
  readonly clients: number;
  /** The commands per second of an open loop. */
  readonly rate?: number | undefined;
  /** For an open loop or a FaultyCluster: the clients continue until this time is up. */
  readonly forMs?: number;
}

/** The result of a slice, with an open or a closed loop. */
export interface Loaded {
  readonly commits: number;
  readonly wallMs: number;
  /** The latencies of an evenly drawn sample of the commands. */
  readonly latenciesMs: readonly number[];
  /** In an open loop: the generator's delay in sending each of them. */
  readonly latenessMs?: readonly number[];
  /** True if the last commands committed only after the faults were switched off. */
  readonly hasStalled?: boolean;
}

export interface Time {
  nowMs(): number;
  /** Lets the event loop run, for at most about this long. */
  pause(ms: number): Promise<unknown>;
}

const REAL_TIME: Time = {
  nowMs: () => performance.now(),
  pause: (ms) => (ms > TIMER_ERROR_MS + 1 ? sleep(ms - TIMER_ERROR_MS) : nextIteration()),
};

/** `propose` sends the next command of a client. Rejects with its first error. */
export async function offerLoad(
  { clients, rate = 1, forMs = 0 }: Offer,
  propose: (client: number) => Promise<unknown>,
  time: Time = REAL_TIME,
): Promise<Required<Omit<Loaded, "hasStalled">>> {
  const total = Math.max(1, Math.round((rate * forMs) / 1_000));
  const stride = Math.ceil(total / MAX_SAMPLES);
  const beganMs = time.nowMs();
  const dueMs = (command: number): number => beganMs + (1_000 * command) / rate;
  // A ring of the idle clients, from position `sent` to `done + clients`, with the time at which each became idle.
  const idle = Uint32Array.from({ length: clients }, (_, client) => client);
  const idleSinceMs = new Float64Array(clients).fill(beganMs);
  const [latenciesMs, latenessMs, errors]: [number[], number[], unknown[]] = [[], [], []];
  let [sent, done, lastMs] = [0, 0, beganMs];
  let wake = (): void => {};
  const nextCommit = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  const fail = (error: unknown): void => {
    errors.push(error);
    wake();
  };
  const send = async (command: number): Promise<void> => {
    const [client, isSampled] = [idle[command % clients] as number, command % stride === 0];
    // A wait for an idle client is the cluster's fault, not the generator's.
    if (isSampled)
      latenessMs.push(
        time.nowMs() - Math.max(dueMs(command), idleSinceMs[command % clients] as number),
      );
    await propose(client);
    lastMs = time.nowMs();
    if (isSampled) latenciesMs.push(lastMs - dueMs(command));
    idle[done % clients] = client;
    idleSinceMs[done++ % clients] = lastMs;
    wake();
  };
  while (sent < total && errors.length === 0) {
    const nowMs = time.nowMs();
    while (sent < Math.min(total, done + clients) && dueMs(sent) <= nowMs) send(sent++).catch(fail);
    if (nowMs >= dueMs(total)) break;
    if (sent === done + clients) await nextCommit();
    await time.pause(dueMs(sent) - time.nowMs());
  }
  while (done < sent && errors.length === 0) await nextCommit();
  if (errors.length > 0) throw errors[0];
  // Even a cluster that keeps up commits its last command one latency after the end, so that latency is not counted.
  const shortestMs = latenciesMs.reduce((least, ms) => Math.min(least, ms));
  const wallMs = Math.max(dueMs(total), lastMs - shortestMs) - beganMs;
  for (let command = stride * Math.ceil(sent / stride); command < total; command += stride)
    latenciesMs.push(lastMs - dueMs(command));
  return { wallMs, commits: done, latenciesMs, latenessMs };
}
