/**
 * Turns for compared processes. They start together, and each measures a short batch while the others are
 * idle, so all run under the same conditions.
 *
 * A process that is warm asks for a turn before each measurement. If IN_TURN is set in its environment, it
 * prints the line `turn`, and gets its turn with the next line of its input. Otherwise it runs alone and
 * continues at once. Go and Python do the same.
 */

import { createInterface } from "node:readline";
import { stayOnOneCore } from "./cores.ts";

/** The environment of a process that takes turns with others. */
export const IN_TURN: Readonly<Record<string, string>> = { IN_TURN: "1" };

/** The line by which a process asks for a turn. */
export const TURN = "turn";

let input: AsyncIterator<string> | undefined;

/** Resolves when this process gets its turn. */
export async function turn(): Promise<void> {
  stayOnOneCore();
  if (process.env["IN_TURN"] === undefined) return;
  input ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  process.stdout.write(`${TURN}\n`);
  await input.next();
}
