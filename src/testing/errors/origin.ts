/** The name of a run in the errors and warnings that it causes. */

/** The source of a run's choices: a seed, or a schedule of `exploreAll`. */
export type Origin = number | readonly number[];

/** Returns the text at the end of a message that says how to reproduce the run. */
export function replay(origin: Origin): string {
  return typeof origin === "number"
    ? `seed ${origin}: simulate(${origin}, ...) runs the same way again`
    : `exploreAll(..., { from: [${origin.join(", ")}] }) begins with the same run`;
}
