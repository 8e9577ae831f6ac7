// The classes of one thread and their shared counterparts, so that one test serves both. docs/shared-objects.md lists their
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

export interface Twin extends Pick<typeof threading, (typeof NAMES)[number]> {
  /** The start of the names of its classes. */
  readonly prefix: string;
  /** Makes a test that runs in virtual time. */
  readonly run: (test: () => Promise<void>) => () => Promise<void>;
}

export const local: Twin = { ...threading, prefix: "", run: onSchedules };

export const shared: Twin = {
  ...local,
  ...Object.fromEntries(NAMES.map((name) => [name, os[`Shared${name}`]])),
  prefix: "Shared",
  run: (test) => () => onVirtualClock(test),
};

/** For `describe.each(twins)("a %sLock", ...)`. */
export const twins: readonly [prefix: string, Twin][] = [local, shared].map((twin) => [
  twin.prefix,
  twin,
]);
