/** A Web Lock that a worker holds for life. The platform releases it when the worker has stopped. */

import { attempt } from "../../runtime/platform/host.ts";
import { startData } from "./start-data.ts";

let prefix: string | undefined;

/** Returns the start of this program's lock names. All tabs of an origin share their locks, so it is random. */
export function lockPrefix(): string {
  // Tests often replace both `Math.random` and the clock, and sometimes `crypto`.
  const random = () =>
    attempt(() => crypto.getRandomValues(new Uint32Array(4)).join()) ?? Math.random();
  prefix ??= startData()?.lockPrefix ?? `goroutine-kit ${performance.timeOrigin} ${random()}`;
  return prefix;
}

/** Takes the lock of this thread. Resolves with false if the platform has no locks, or refuses this one. */
export function takeLifeLock(number: number): Promise<boolean> {
  return new Promise((resolve) => {
    const hold = (lock: unknown) => (lock ? new Promise(() => resolve(true)) : resolve(false));
    // If a test has replaced `crypto` too, another tab may have this name. Waiting for it would hang the thread.
    const held = attempt(() =>
      navigator.locks.request(`${lockPrefix()} ${number}`, { ifAvailable: true }, hold),
    );
    if (held === undefined) resolve(false);
    else held.catch(() => resolve(false));
  });
}

/** Reports whether a thread's lock is free. A request that waited for it would keep Deno's process alive. */
export async function isLifeLockFree(number: number): Promise<boolean> {
  return await navigator.locks.request(`${lockPrefix()} ${number}`, { ifAvailable: true }, Boolean);
}
