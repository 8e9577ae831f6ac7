/** Describes the waits of a blocked node, with the likeliest cause first. */

import { Violation } from "./violation.ts";

/** A wait of one of the program's goroutines or threads. */
export interface Blocked {
  /** Stays the same for as long as the wait lasts. */
  readonly key: string;
  /** Null if the goroutine belongs to no known node. */
  readonly node: number | null;
  /** The checker's call that waits, or null in a goroutine that the program started. */
  readonly call: "start" | "stop" | "deliver" | "propose" | "update" | null;
  /** The language's name for it, such as "chan send" or "Lock.acquire". A goroutine that never waits is "running". */
  readonly operation: string;
  /** The program's own frames, innermost first, each as "FILE:LINE  code". */
  readonly frames: readonly string[];
  /** The frame that took the awaited lock, if that is known. */
  readonly heldAt?: string | null | undefined;
  /** True if the goroutine is known to hold a lock that is awaited. */
  readonly holdsLock?: boolean;
  /** True if it is known to wait inside the program's `deliver`. */
  readonly isInDeliver?: boolean;
  /** True if a node with nothing to do is known to wait at the same line. */
  readonly isIdle?: boolean;
}

const SHOWN_FRAMES = 3;
const SHOWN_OTHERS = 2;

const ADVICE = {
  loop: "Look for a loop that never waits for a message or a timer.",
  send: "Nothing receives the value. A send waits for a receiver or for room in the buffer, and the sender cannot be its own receiver.",
  lock: "The lock is never released. Look for a caller that already holds it, a return that skips the release, or two locks taken in opposite orders.",
  other:
    "Nothing ends this wait. Check that the code that should end it runs, and is not waiting for this node in turn.",
};

export function kindOf({ operation }: Blocked): keyof typeof ADVICE {
  if (operation === "running") return "loop";
  if (/^chan send|\.put$/.test(operation)) return "send";
  return /Lock/.test(operation) ? "lock" : "other";
}

/** Reports whether a wait needs a signal, which is easier to forget than a message. */
export function awaitsSignal({ operation }: Blocked): boolean {
  return /Cond|Event/.test(operation);
}

/**
 * Scores how likely a wait is to be the cause of a deadlock. Suppose that a node's loop blocks on a send inside a
 * message handler. Its other goroutines then wait too, but at the top of their loops, with shallow stacks. So the
 * deepest stack scores highest, unless a wait is known to be idle or to hold a lock.
 */
function suspicionOf(wait: Blocked): number {
  const { call, frames } = wait;
  const kind = kindOf(wait);
  if (kind === "loop") return Number.MAX_SAFE_INTEGER;
  if (wait.holdsLock) return Number.MAX_SAFE_INTEGER - 1;
  // The checker's calls normally wait for the node's own goroutines.
  if (call !== null && kind === "other") return 0;
  if (wait.isIdle) return awaitsSignal(wait) ? 0.25 : 0.125;
  const passesCluster = call !== null && call !== "propose";
  const depth = frames.length - (passesCluster ? 1 : 0);
  if (kind === "send") return depth + (call === null ? 1.25 : -0.5);
  return depth + (kind === "lock" ? 0.5 : 0);
}

/** Returns one wait for each source line, the likeliest cause first. */
export function rank(waits: readonly Blocked[]): Blocked[] {
  const sorted = waits.toSorted((a, b) => suspicionOf(b) - suspicionOf(a));
  return sorted.filter(
    (wait) => sorted.find(({ frames }) => frames[0] === wait.frames[0]) === wait,
  );
}

function subjectOf({ node, call }: Blocked): string {
  if (node !== null) return `Node ${node}`;
  return call === "update" ? "A client" : "A callback";
}

export function listFrames(frames: readonly string[]): string {
  return [...new Set(frames)]
    .slice(0, SHOWN_FRAMES)
    .map((frame) => `\n  ${frame}`)
    .join("");
}

/** Describes a wait without claiming that it is endless. */
export function describeWait(wait: Blocked): string {
  return `${subjectOf(wait)} is blocked in ${wait.operation}:${listFrames(wait.frames)}`;
}

/** Lists waits that may or may not matter. The text is empty, or starts with a line break. */
export function listWaits(waits: readonly Blocked[]): string {
  return waits
    .slice(0, SHOWN_OTHERS)
    .map(
      (wait) => `\n${subjectOf(wait)} is also waiting in ${wait.operation}:\n  ${wait.frames[0]}`,
    )
    .join("");
}

export function deadlock(cause: Blocked, others: readonly Blocked[]): Violation {
  const { node, operation, frames, heldAt, holdsLock } = cause;
  const kind = kindOf(cause);
  const state = kind === "loop" ? "keeps running at" : `is blocked forever in ${operation}`;
  const takenAt = heldAt ?? (holdsLock ? others.find((wait) => wait.heldAt)?.heldAt : undefined);
  const holder = takenAt
    ? `\n${heldAt ? "The lock was taken" : "It still holds the lock that it took"} at:\n  ${takenAt}`
    : "";
  const text = `${subjectOf(cause)} ${state}:${listFrames(frames)}${holder}\n${ADVICE[kind]}${listWaits(others)}`;
  return new Violation(kind === "loop" ? "Endless loop" : "Deadlock", text, {
    nodes: node === null ? [] : [node],
  });
}
