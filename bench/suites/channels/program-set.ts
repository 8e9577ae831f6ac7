/**
 * The programs of a library. It provides each task once, and the rows of workload.ts supply the parameters.
 *
 * Invariant: each run of a program creates new channels, and returns the answer that workload.ts expects.
 */

import { type Cannot, cannot, type ParkProgram, type Program } from "../../harness/program.ts";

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

/** Each channel of a select has its own sender, or one sender visits them in turn. */
export type Senders = "each" | "in turn";

/** The parameters of each task, after its size. The cases of a select are written out, so only some widths exist. */
interface Tasks {
  pingPong: [];
  stream: [capacity: number];
  selecting: [width: 2 | 16, senders: Senders];
  spawn: [];
  sieve: [];
  mutexUncontended: [];
  mutexContended: [];
}

/** The tasks that only some libraries take part in. */
interface Uses {
  pingPongWithContext: [];
  pingPongWithSignal: [];
  request: [];
  forSelect: [width: 2 | 15];
  spawnInGroups: [group: number];
}

type All = Tasks & Uses;
type ProgramsFor<Names extends keyof All> = {
  readonly [Name in Names]: ((size: number, ...args: All[Name]) => Promise<number>) | Cannot;
};

/** A task with its arguments, such as `["stream", 128]`. */
export type Task = { [Name in keyof All]: readonly [Name, ...All[Name]] }[keyof All];

export interface ProgramSet extends ProgramsFor<keyof Tasks>, Partial<ProgramsFor<keyof Uses>> {
  readonly park: ParkProgram | Cannot;
  readonly pingPongUntil: EndlessProgram | Cannot;
}

export function programOf(programSet: ProgramSet, [name, ...args]: Task): Program | Cannot {
  const program = programSet[name];
  if (program === undefined) throw new Error(`the library has no program for ${name}`);
  const run = program as (size: number, ...args: unknown[]) => Promise<number>;
  return "cannot" in program ? program : (size) => run(size, ...args);
}

/** Returns a set without any program, for a library that has only a few. */
export function lacking(reason: string): ProgramSet {
  const none = cannot(reason);
  return {
    pingPong: none,
    stream: none,
    selecting: none,
    spawn: none,
    sieve: none,
    mutexUncontended: none,
    mutexContended: none,
    park: none,
    pingPongUntil: none,
  };
}
