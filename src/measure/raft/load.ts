/**
 * The load on a cluster: each client proposes a command, waits for its result and proposes the next.
 * bench/suites/raft/go/load.go puts the same load on the others.
 *
 * Invariant: the returned count includes every confirmed command, so the ledgers can be checked against it.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { leaderLost } from "./leader-lost.ts";
import { commandOf, type Tally } from "./ledger.ts";

/** Proposes a command. Resolves once it is applied, with the number of commands in the leader's ledger. */
export type Propose = (command: Uint8Array) => Promise<number>;

export interface Loaded {
  readonly commits: number;
  readonly commitsASecond: number;
  /** Latencies in milliseconds of an evenly drawn sample of the commands. */
  readonly latenciesMs: readonly number[];
}

/** The reported quantiles of the latencies. */
export const LATENCY_SHARES: readonly number[] = [
  0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1,
];

/**
 * With several clients, one command in this many has its latency measured, since reading the clock takes
 * time.
 */
const SAMPLED_EVERY = 16;

/** Clients that continue their sequence numbers from run to run. */
export class Clients {
  /** The number of commands that each client has proposed. */
  readonly sequences: number[];

  constructor(sequences: number[]) {
    this.sequences = sequences;
  }

  /** Returns `count` new clients. */
  static of(count: number): Clients {
    return new Clients(new Array<number>(count).fill(0));
  }

  /** Runs all clients for `durationMs`. */
  async run(propose: Propose, durationMs: number): Promise<Loaded> {
    const latenciesMs: number[] = [];
    const every = this.sequences.length === 1 ? 1 : SAMPLED_EVERY;
    let commits = 0;
    let stopped = false;
    const client = async (number: number) => {
      let sequence = this.sequences[number] as number;
      const first = sequence;
      try {
        while (!stopped) {
          sequence++;
          const beganMs = (sequence - first - 1) % every === 0 ? performance.now() : 0;
          await propose(commandOf(number, sequence));
          commits++;
          if (beganMs > 0) latenciesMs.push(performance.now() - beganMs);
        }
      } catch (error) {
        throw leaderLost(error);
      } finally {
        stopped = true;
        this.sequences[number] = sequence;
      }
    };
    const startMs = performance.now();
    const timer = setTimeout(() => {
      stopped = true;
    }, durationMs);
    await Promise.all(this.sequences.map((_, number) => client(number)));
    clearTimeout(timer);
    const elapsedMs = performance.now() - startMs;
    return { commits, commitsASecond: (commits / elapsedMs) * 1_000, latenciesMs };
  }
}

/** Returns the latency at each of LATENCY_SHARES. */
export function quantilesOf(latenciesMs: readonly number[]): number[] {
  const sorted = [...latenciesMs].sort((a, b) => a - b);
  return LATENCY_SHARES.map((share) => sorted[Math.floor(share * (sorted.length - 1))] ?? 0);
}

/** A ledger does not contain the confirmed commands, or differs from the others. */
class LedgerError extends Error {
  override readonly name = "LedgerError";
}

const PATIENCE_MS = 20_000;

/** Waits until all ledgers have `expected` commands, and compares them. Throws LedgerError if they differ. */
export async function settled(
  tallies: () => Promise<readonly Tally[]>,
  expected: number,
): Promise<void> {
  const endMs = performance.now() + PATIENCE_MS;
  let found = await tallies();
  while (found.some(({ count }) => count < expected) && performance.now() < endMs) {
    await sleep(1);
    found = await tallies();
  }
  const [first] = found;
  for (const { count, disorder, sum } of found)
    if (count !== expected || disorder > 0 || sum !== first?.sum)
      throw new LedgerError(
        `a ledger of ${count}, ${disorder} out of order, of sum ${sum}, ` +
          `where ${expected} and sum ${first?.sum} are right`,
      );
}
