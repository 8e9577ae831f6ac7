/**
 * Decides whether a stall (a missed deadline) is a deadlock, and which wait to blame. "No commit" would not help a
 * student whose node is stuck on a lock, but the line at which it waits does.
 *
 * Invariant: a long wait alone is not a deadlock, since idle and leaked goroutines wait forever
 * too. It must be a wait for a lock, a wait of a node that does not answer or cannot stop, or a
 * send of a node that has stalled.
 */

import {
  awaitsSignal,
  type Blocked,
  deadlock,
  describeWait,
  kindOf,
  listWaits,
  rank,
} from "./deadlock.ts";
import { Stall, type Violation } from "./violation.ts";

export interface Evidence {
  readonly stall: Stall;
  /** The waits that did not end. */
  readonly waits: readonly Blocked[];
  /** The node that did not stop after the stall. */
  readonly unstoppable?: number;
}

export function isLifecycleStall({ property }: Stall): boolean {
  return property === "Node never stops" || property === "Node never starts";
}

/** Returns a deadlock, or else the stall with any waits that may explain it. `idle` lists the waits of idle nodes. */
export function blame(evidence: Evidence, idle: readonly Blocked[] = []): Violation {
  const { stall, unstoppable } = evidence;
  const idleSites = new Set(idle.map(({ frames }) => frames[0]));
  const waits = evidence.waits.map((wait) => ({
    ...wait,
    isIdle: wait.call === null && kindOf(wait) === "other" && idleSites.has(wait.frames[0]),
  }));
  if (unstoppable !== undefined) return blameNode(unstoppable, waits) ?? stall;

  const locks = rank(waits.filter((wait) => kindOf(wait) === "lock"));
  const lock = locks.find(({ node }) => node !== null) ?? locks[0];
  if (lock !== undefined) return blameNode(lock.node, waits) ?? stall;
  if (!isLifecycleStall(stall)) return explainWaits(stall, waits);

  const [id = null] = stall.focus.nodes ?? [];
  // A waiting `start` is listed first. The node's idle waits can explain a stop that hangs, since a stop must end them,
  // but they do not explain a start.
  const own = rank(waits.filter(({ node, call }) => node === id && call !== "propose")).toSorted(
    (a, b) => Number(b.call === "start") - Number(a.call === "start"),
  );
  const isDeadlock = waits.some((wait) => wait.node === id && isNotable(wait));
  return isDeadlock ? (blameNode(id, waits) ?? stall) : leadWith(own, stall);
}

/** Returns undefined if the node has no known wait. */
function blameNode(id: number | null, waits: readonly Blocked[]): Violation | undefined {
  const [cause, ...others] = rank(waits.filter(({ node }) => node === id || node === null));
  if (cause === undefined) return undefined;
  const isCertain = kindOf(cause) !== "other" || cause.holdsLock === true;
  const violation = deadlock(
    { ...cause, node: id },
    others.filter((wait) => kindOf(wait) !== "other" || (!isCertain && wait.call === null)),
  );
  if (!isCertain && cause.call !== null)
    violation.message +=
      "\nThe node's own loop has no known wait. It may have returned early, or be waiting for something else, such as a plain promise in TypeScript.";
  return violation;
}

/** Explains a stall in which no lock is stuck and every node can stop. */
function explainWaits(stall: Stall, waits: readonly Blocked[]): Violation {
  const waitsOf = (ids: readonly number[]) =>
    waits.filter(({ node, call }) => call === null && ids.includes(node ?? -1));
  // A client's select usually has a timeout, and Go does not tell one such wait from the next.
  const clients = waits.filter(
    ({ call, operation }) => call === "update" && operation !== "select",
  );
  const [send] = rank([...clients, ...waitsOf(stall.silent)].filter(isSend));
  if (send !== undefined) return deadlock(send, []);
  // A wait that a stop can end may still block a node, such as a select between a send and the stop signal.
  const interruptible = rank(waitsOf(stall.unresponsive)).find(
    (wait) => isNotable(wait) || (wait.operation === "select" && !wait.isIdle),
  );
  if (interruptible !== undefined) return deadlock(interruptible, []);
  // A helper goroutine, such as an applier, may be stuck in a send while its node still answers messages.
  const helper = waits.find((wait) => isSend(wait) && wait.node === stall.focus.nodes?.[0]);
  if (helper !== undefined) {
    const violation = deadlock(helper, []);
    violation.message += `\n${stall.message}`;
    return violation;
  }
  if (stall.lacksOnlyAnswer && clients.length > 0) return leadWith(rank(clients), stall);
  const hints = rank([
    ...waits.filter(isSend),
    ...clients,
    ...waitsOf(stall.silent).filter(isNotable),
    ...waitsOf(stall.dormant).filter((wait) => awaitsSignal(wait) || !wait.isIdle),
  ]);
  return new Stall(stall.property, stall.message + listWaits(hints), stall.focus);
}

function leadWith([first, ...others]: readonly Blocked[], stall: Stall): Stall {
  if (first === undefined) return stall;
  const text = `${describeWait(first)}\n${stall.message}${listWaits(others)}`;
  return new Stall(stall.property, text, stall.focus);
}

function isSend(wait: Blocked): boolean {
  return kindOf(wait) === "send";
}

/** Reports whether a wait differs from those of an idle node and its callers. */
function isNotable(wait: Blocked): boolean {
  return kindOf(wait) !== "other" || (wait.call === null && !wait.isIdle && wait.frames.length > 1);
}
