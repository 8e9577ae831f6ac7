// The classes of one thread and their shared counterparts, so that one test serves both. docs/worker-threads.md lists their
// differences, and the tests in os/ cover what needs several OS threads.

import * as threading from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";
import { onVirtualClock } from "../workers/virtual-time.ts";
import { onSchedules } from "./bunch.ts";

const NAMES = [
  "Barrier",
  "BoundedSemaphore",
  "Condition",
  "Event",
  "Lock",
  "Queue",
  "RLock",
  "Semaphore",
] as const;

export interface Variant extends Pick<typeof threading, (typeof NAMES)[number]> {
  /** The start of the names of its classes. */
  readonly prefix: string;
  /** Makes a test that runs in virtual time. */
  readonly run: (test: () => Promise<void>) => () => Promise<void>;
}

export const local: Variant = { ...threading, prefix: "", run: onSchedules };

export const shared: Variant = {
  ...local,
  ...Object.fromEntries(NAMES.map((name) => [name, os[`Shared${name}`]])),
  prefix: "Shared",
  run: (test) => () => onVirtualClock(test),
};

/** For `describe.each(variants)("a %sLock", ...)`. */
export const variants: readonly [prefix: string, Variant][] = [local, shared].map((variant) => [
  variant.prefix,
  variant,
]);
