// The form of the table of verdicts, and the real things that its rows use. Everything is on this machine: the test starts
// each server itself, on the loopback interface.

import { once } from "node:events";

/**
 * - "virtual": it follows the virtual clock, or ends within the run.
 * - "RealIOError": the run fails before a virtual timeout can win against it.
 * - A blind spot is neither. README.md must name it, in these words.
 */
export type Verdict = "virtual" | "RealIOError" | { readonly blindSpot: string };

// oxlint-disable-next-line typescript/no-explicit-any -- the rows call hundreds of functions by their names.
export type Any = any;

export interface Row {
  /** As in inventory.ts. */
  readonly name: string;
  readonly verdict: Verdict;
  /** Called before the run. Its result goes to `start`. */
  readonly prepare?: (() => unknown) | undefined;
  /** Called in the run. Returns a promise of the end of the work. */
  start(prepared: Any): unknown;
}

/** Returns a row for each of the `members` of `owner`, which are separated by spaces. */
export function rows(
  owner: string,
  members: string,
  verdict: Verdict,
  start: (member: string, prepared: Any) => unknown,
  prepare?: () => unknown,
): Row[] {
  return members.split(" ").map((member) => ({
    name: `${owner}.${member}`,
    verdict,
    prepare,
    start: (prepared) => start(member, prepared),
  }));
}

/** Calls a method with a callback as its last argument, and waits for that. */
export function calledBack(on: Any, method: string, ...args: unknown[]): Promise<unknown> {
  return new Promise((resolve) => {
    on[method](...args, resolve)?.on?.("error", resolve);
  });
}

/** Returns a built-in module as it is now, without its types. */
export function builtin(name: string): Any {
  return process.getBuiltinModule(`node:${name}`);
}

/** All that the rows leave open. */
export const leftOpen: DisposableStack = new DisposableStack();

export function closedLater<T>(thing: T, method = "close"): T {
  (thing as Any).on?.("error", () => {});
  return leftOpen.adopt(thing, (each: Any) => void each[method]());
}

export const LOOPBACK = "127.0.0.1";

export async function listening(server: Any): Promise<Any> {
  server.on("connection", (socket: unknown) => closedLater(socket, "destroy"));
  await once(closedLater(server).listen(0, LOOPBACK), "listening");
  return server;
}
