/** The work of a job on a worker. It is native code, since the speed of a loop in JavaScript varies between processes. */

import { pbkdf2Sync } from "node:crypto";

export interface Job {
  readonly password: string;
  readonly iterations: number;
}

export function keyOf({ password, iterations }: Job): string {
  return pbkdf2Sync(password, "salt", iterations, 32, "sha256").toString("hex");
}

export type User = ReturnType<typeof userOf>;

/** A small object. */
export function userOf(id: number) {
  return { id, name: "user", active: true };
}
