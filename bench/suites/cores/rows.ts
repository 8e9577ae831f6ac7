/** The row of the suite about cores, and its programs. */

import type { ProgramPlan, RowPlan } from "../../../src/tools/benchmark/row.ts";
import type { Records } from "../../harness/record.ts";

/** A program, and the unit that it splits the work into. */
const PROGRAMS = [
  { name: "go", title: "Go", unit: "goroutine", side: "language", style: "go" },
  { name: "event-loop", title: "the event loop", unit: "goroutine", side: "ours", style: "go" },
  { name: "workers", title: "goroutine-kit", unit: "worker thread", side: "ours", style: "go" },
  { name: "python", title: "Python", unit: "thread", side: "language", style: "threads" },
  {
    name: "free-python",
    title: "free-threaded Python",
    unit: "thread",
    side: "language",
    style: "threads",
  },
] as const;

/** The name of the program that runs the job in two parts. Saved results contain it. */
const splitName = (runtime: string): string => `${runtime}-2`;

export const ROW: RowPlan = {
  name: "computation",
  title: "counting primes",
  operation: "count the primes below a limit by trial division",
  note: "The limit is 120,000 in Python, 1,200,000 in TypeScript and 1,400,000 in Go, so compare each program only with itself.",
  unit: "ms",
  better: "lower",
  programs: PROGRAMS.flatMap(({ name, title, unit, ...rest }): ProgramPlan[] => [
    { ...rest, name, title: `${title} with 1 ${unit}`, hasManyCores: true },
    { ...rest, name: splitName(name), title: `${title} with 2 ${unit}s`, hasManyCores: true },
  ]),
  pairs: PROGRAMS.map(({ name }) => ({ one: splitName(name), other: name, isClose: true })),
};

/** The default run leaves out the event loop, which has no second core to gain from. */
export const MAIN_ROW: RowPlan = {
  ...ROW,
  programs: ROW.programs.filter(({ name }) => !name.startsWith("event-loop")),
  pairs: ROW.pairs.filter(({ other }) => other !== "event-loop"),
};

export const RECORDS: Records = {
  [ROW.name]: { start: { ms: 22_000, rounds: 6 }, published: { rounds: 4 } },
};
