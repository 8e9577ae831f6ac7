/**
 * A fast linearizability check for a register to which each value was written at most once. The answer of a read then
 * identifies the write that it has seen, so the order of the writes can be found by sorting, without a search (Gibbons
 * and Korach, "Testing Shared Memories", 1997). So it is fast even with many concurrent clients.
 *
 * A block is a sequence of operations that must be consecutive: a write, the reads of its value, then the swap that
 * replaced this value, the reads of the swap's value, and so on. Two blocks can be ordered unless each has an
 * operation that ended before one of the other began.
 *
 * Invariants:
 * - An unanswered operation is included only if another operation has seen its effect.
 * - A failed swap needs a position where the register does not have the expected value. It takes the earliest one in
 *   the order of the other operations. If there is none, the result is unclear, since another order might have one.
 */

import type { Operation } from "./history.ts";

type Value = string | null;

/** A write with the reads of its value. `write` is null for the initial value. */
interface Segment {
  readonly write: Operation | null;
  readonly reads: Operation[];
  /** The segment of the swap that replaced the value. */
  next: Segment | null;
}

/**
 * Reports whether the history of one register is linearizable. Returns "unclear" if a value was written twice, or if
 * the order of the other operations has no position for a failed swap.
 */
export function checkByValues(operations: readonly Operation[]): boolean | "unclear" {
  if (operations.some(({ call, answer }) => call.kind === "set" && answer === false)) return false;
  const writes = writesByValue(operations);
  if (writes === null) return "unclear";
  const segments = segmentsOf(operations, writes);
  if (segments === null) return false;
  const blocks: Block[] = [];
  let chained = 0;
  for (const segment of segments.values()) {
    if (segment.write?.call.kind === "swap") continue;
    const block: Operation[] = [];
    for (let at: Segment | null = segment; at !== null; at = at.next, chained++)
      block.push(...(at.write === null ? [] : [at.write]), ...at.reads.sort(byCall));
    blocks.push(newBlock(block));
  }
  // The segments that are in no block are swaps that form a cycle: each expects the value of another.
  if (chained < segments.size) return false;
  const [beginning, ...others] = blocks;
  const order = [beginning as Block, ...others.sort(byZone)].flatMap((block) => block.operations);
  if (!respectsTime(order)) return false;
  const failed = operations.filter(({ answer }) => answer === false);
  return hasPlaces(order, failed) ? true : "unclear";
}

/** Returns the sets and swaps that may have taken effect, or null if two of them have the same value. */
function writesByValue(operations: readonly Operation[]): Map<Value, Operation> | null {
  const writes = new Map<Value, Operation>();
  for (const operation of operations) {
    const { call, answer } = operation;
    if (call.kind === "get" || answer === false) continue;
    if (writes.has(call.value)) return null;
    writes.set(call.value, operation);
  }
  return writes;
}

/** Returns the value that the register must have had because of this operation's answer, if any. */
function provenValue({ call, answer }: Operation): Value | undefined {
  if (call.kind === "get") return answer as Value | undefined;
  return answer === true ? call.value : undefined;
}

/** Returns the segments by value, the initial one first, or null if an answer is impossible in any order. */
function segmentsOf(
  operations: readonly Operation[],
  writes: ReadonlyMap<Value, Operation>,
): Map<Value, Segment> | null {
  const segments = new Map<Value, Segment>([[null, { write: null, reads: [], next: null }]]);
  /** Returns the segment of a value that was seen, and creates it if necessary; null if the value was never written. */
  const seen = (value: Value): Segment | null => {
    const known = segments.get(value);
    const write = writes.get(value);
    if (known !== undefined || write === undefined) return known ?? null;
    const segment: Segment = { write, reads: [], next: null };
    segments.set(value, segment);
    return segment;
  };
  for (const operation of operations) {
    const value = provenValue(operation);
    if (value === undefined) continue;
    const segment = seen(value);
    if (segment === null) return null;
    if (operation.call.kind === "get") segment.reads.push(operation);
  }
  // The loop also visits the segments that it adds.
  for (const segment of segments.values()) {
    if (segment.write?.call.kind !== "swap") continue;
    const replaced = seen(segment.write.call.expected);
    if (replaced === null || replaced.next !== null) return null;
    replaced.next = segment;
  }
  return segments;
}

function byCall(one: Operation, other: Operation): number {
  return one.calledAt - other.calledAt;
}

/** Consecutive operations, with the numbers of the first answer and the last request among them. */
interface Block {
  readonly operations: readonly Operation[];
  readonly firstAnswer: number;
  readonly lastCall: number;
}

function newBlock(operations: readonly Operation[]): Block {
  let [firstAnswer, lastCall] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const { answeredAt, calledAt } of operations) {
    firstAnswer = Math.min(firstAnswer, answeredAt);
    lastCall = Math.max(lastCall, calledAt);
  }
  return { operations, firstAnswer, lastCall };
}

/**
 * Compares blocks by their zones. A zone lies between the first answer and the last request, whichever is first. If
 * any order of the blocks respects time, this one does.
 */
function byZone(one: Block, other: Block): number {
  const beginOf = ({ firstAnswer, lastCall }: Block) => Math.min(firstAnswer, lastCall);
  return beginOf(one) - beginOf(other) || one.lastCall - other.lastCall;
}

/** Reports whether the order respects time: an operation that ended before another began must not come after it. */
function respectsTime(order: readonly Operation[]): boolean {
  let lastCall = Number.NEGATIVE_INFINITY;
  return order.every(({ calledAt, answeredAt }) => {
    lastCall = Math.max(lastCall, calledAt);
    return answeredAt >= lastCall;
  });
}

/** Reports whether each failed swap has a position in the order where the register does not have the expected value. */
function hasPlaces(order: readonly Operation[], failed: readonly Operation[]): boolean {
  const placed: { readonly answeredAt: number; readonly place: number }[] = [];
  for (const { call, calledAt, answeredAt } of [...failed].sort(byCall)) {
    const expected = call.kind === "swap" ? call.expected : null;
    let place = order.findLastIndex((other) => other.answeredAt < calledAt) + 1;
    for (const other of placed)
      if (other.answeredAt < calledAt) place = Math.max(place, other.place);
    let value = valueBefore(order, place);
    for (; value === expected; place++) {
      const next = order[place];
      if (next === undefined || next.calledAt > answeredAt) return false;
      if (next.call.kind !== "get") value = next.call.value;
    }
    placed.push({ answeredAt, place });
  }
  return true;
}

function valueBefore(order: readonly Operation[], place: number): Value {
  for (let at = place - 1; at >= 0; at--) {
    const { call } = order[at] as Operation;
    if (call.kind !== "get") return call.value;
  }
  return null;
}
