/**
 * The sizes passed to measured processes in every language. `spawn=20000` fixes the size of each run;
 * `ping-pong>=80` lets the program increase the size until a run is long enough.
 *
 * Invariant: programs have no default sizes, so all compared programs get the same one.
 */

/** A workload for a process to run. */
export interface WorkloadSize<Name extends string = string> {
  readonly name: Name;
  readonly size: number;
  /** True if the program may increase the size, because the cost of an operation does not depend on it. */
  readonly mayGrow: boolean;
}

export function argumentOf({ name, size, mayGrow }: WorkloadSize): string {
  return `${name}${mayGrow ? ">=" : "="}${size}`;
}

/** Parses the output of `argumentOf` for workloads with these names. */
export function readWorkloadSize<Name extends string>(
  argument: string,
  names: readonly Name[],
): WorkloadSize<Name> {
  const [, name, sign, size] = /^([\w-]+)(>?=)(\d+)$/.exec(argument) ?? [];
  const known = names.find((candidate) => candidate === name);
  if (known === undefined) throw new Error(`${argument} is not a known workload with a size`);
  return { name: known, size: Number(size), mayGrow: sign === ">=" };
}

/** Returns why the size that a program ran is wrong, or null if it is right. */
export function sizeFault({ size, mayGrow }: WorkloadSize, ran: number): string | null {
  const right = mayGrow ? ran >= size : ran === size;
  return right ? null : `ran size ${ran} instead of ${size}`;
}
