// What the program and its Web Workers have done, for the report of a check that hangs.

import { uptime } from "node:process";
import { format } from "node:util";

export const events: string[] = [];

export function note(...parts: unknown[]): void {
  events.push(format(`${uptime().toFixed(3)} s`, ...parts));
}
