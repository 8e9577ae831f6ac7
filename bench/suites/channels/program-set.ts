/**
 * The programs of a library, one for each workload, or the reason why there is none.
 *
 * Invariants: a set has an entry for every workload of its rows, so none is omitted silently; each run of a
 * program creates new channels and returns the answer that workload.ts expects.
 */

import { type Cannot, cannot, type ParkProgram, type Program } from "../../harness/program.ts";
import type { SpeedName, UseName, WorkloadName } from "./workload.ts";

/**
 * Shared by the goroutines of a prime sieve, which end with the search. If they went on sending numbers, they would
 * take processor time from the next measurement.
 */
export interface Search {
  ended: boolean;
}

/**
 * Runs two goroutines that ping-pong over two unbuffered channels until `stop`, called once per round trip,
 * returns true. Resolves to the number of wrong replies.
 */
export type EndlessProgram = (stop: () => boolean) => Promise<number>;

export interface ProgramSet {
  readonly programs: Readonly<Record<SpeedName, Program | Cannot>>;
  readonly uses?: Readonly<Record<UseName, Program | Cannot>>;
  readonly park: ParkProgram | Cannot;
  readonly pingPongUntil: EndlessProgram | Cannot;
}

/** Returns a library's program for a workload that is measured by time. */
export function programOf(
  { programs, uses }: ProgramSet,
  name: WorkloadName,
): Program | Cannot | undefined {
  const all: Partial<Record<WorkloadName, Program | Cannot>> = { ...programs, ...uses };
  return all[name];
}

/** Returns the programs of a library with locks but no channels. */
export function locksOnly(
  libraryName: string,
  uncontended: Program,
  contended: Program,
): ProgramSet {
  const noChannels = cannot(`${libraryName} has no channels`);
  return {
    programs: {
      "ping-pong": noChannels,
      "stream-0": noChannels,
      "stream-128": noChannels,
      "select-2": noChannels,
      "select-16": noChannels,
      "select-2-one-sender": noChannels,
      "select-16-one-sender": noChannels,
      spawn: cannot(`${libraryName} cannot start tasks`),
      sieve: noChannels,
      mutex: uncontended,
      "mutex-contended": contended,
    },
    park: noChannels,
    pingPongUntil: noChannels,
  };
}
