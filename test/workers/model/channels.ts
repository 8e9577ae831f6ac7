// Small programs on shared channels, written as lists of commands, and the conditions that every final state must
// meet. They run on the code of src/workers or on a mutated copy.

import type * as Channel from "../../../src/workers/channel/channel.ts";
import type * as Select from "../../../src/workers/channel/select.ts";
import type * as Monitor from "../../../src/workers/sync/monitor.ts";
import type * as Parker from "../../../src/workers/waiting/parker.ts";
import type * as SharedWaiter from "../../../src/workers/waiting/shared-waiter.ts";
import type * as ThreadModule from "../../../src/workers/waiting/thread.ts";
import { type Exploration, explore } from "./explore.ts";
import { type Granularity, Machine, type Operation, type State } from "./machine.ts";

/** The code under test. */
export type Protocol = typeof Channel &
  typeof Monitor &
  typeof Parker &
  typeof Select &
  typeof SharedWaiter &
  typeof ThreadModule;

/** A case of a select: a send of a value, or a receive. */
export interface CaseCommand {
  readonly on: number;
  readonly value: number | null;
}

/** One operation of a thread. Channels are numbered from 0; values are arbitrary numbers. */
export type Command =
  | { readonly kind: "send" | "trySend"; readonly on: number; readonly value: number }
  | { readonly kind: "recv" | "tryRecv" | "recvOrCancel" | "recvInEventLoop"; readonly on: number }
  | { readonly kind: "recvBoth"; readonly on: number; readonly and: number }
  | { readonly kind: "close"; readonly on: number }
  | {
      readonly kind: "select" | "trySelect" | "selectOrCancel" | "selectMixed";
      readonly cases: readonly CaseCommand[];
    };

type SelectCommand = Extract<Command, { cases: readonly CaseCommand[] }>;

export const send = (on: number, value: number): Command => ({ kind: "send", on, value });
export const trySend = (on: number, value: number): Command => ({ kind: "trySend", on, value });
export const recv = (on: number): Command => ({ kind: "recv", on });
export const tryRecv = (on: number): Command => ({ kind: "tryRecv", on });
/** Begins to receive, and cancels instead of waiting. */
export const recvOrCancel = (on: number): Command => ({ kind: "recvOrCancel", on });
/** Receives as an event loop does, which announces its sleep before it waits. */
export const recvInEventLoop = (on: number): Command => ({ kind: "recvInEventLoop", on });
/** Receives from two channels at once, as the event loop of a thread with two goroutines does. */
export const recvBoth = (on: number, and: number): Command => ({ kind: "recvBoth", on, and });
export const close = (on: number): Command => ({ kind: "close", on });
export const select = (...cases: readonly CaseCommand[]): Command => ({ kind: "select", cases });
export const trySelect = (...cases: readonly CaseCommand[]): Command => ({
  kind: "trySelect",
  cases,
});
/** Begins a select, and cancels instead of waiting. */
export const selectOrCancel = (...cases: readonly CaseCommand[]): Command => ({
  kind: "selectOrCancel",
  cases,
});
/**
 * A select with these cases and one on a local channel, which becomes ready once the select waits. Exactly one
 * case must complete.
 */
export const selectMixed = (...cases: readonly CaseCommand[]): Command => ({
  kind: "selectMixed",
  cases,
});
export const sending = (on: number, value: number): CaseCommand => ({ on, value });
export const receiving = (on: number): CaseCommand => ({ on, value: null });

export interface Program {
  /** The capacity of each channel. */
  readonly channels: readonly number[];
  readonly threads: readonly (readonly Command[])[];
}

/** The result of an operation. That of a select is the result of its case. */
interface Result {
  /** The channel, or LOCAL for the local case of a mixed select. */
  readonly on: number;
  /** The value that was sent or received, or null. */
  readonly sent: number | null;
  readonly received: number | null;
  readonly outcome: number;
  readonly closes: boolean;
}

// The layout of memory: channels, threads, waiters. It is small to keep the states small.
const FIRST_LINE = 16;
const LINE_WORDS = 16;
const MAX_CASES = 2;
const MAX_WAITERS = 2;
const RECORD_WORDS = 2;
const LOCAL = -1;

interface Layout {
  readonly words: number;
  readonly channelAt: readonly number[];
  readonly recordAt: readonly number[];
  readonly waiterAt: readonly number[];
  readonly waiterWords: number;
}

function layOut(p: Protocol, waiterWords: number, program: Program): Layout {
  let top = FIRST_LINE;
  const take = (words: number) => {
    const at = top;
    top += words;
    return at;
  };
  // Two words into a cache line, as in a heap: the address of a queue determines that of its lock.
  const channelAt = program.channels.map(() => take(LINE_WORDS) + 2);
  for (const capacity of program.channels) take(p.bufferWords(capacity));
  const recordAt = program.threads.map(() => take(RECORD_WORDS));
  const waiterAt = program.threads.map(() => take(waiterWords * MAX_WAITERS));
  return { words: top, channelAt, recordAt, waiterAt, waiterWords };
}

/** Explores every interleaving of `program`. */
export function run(p: Protocol, program: Program, granularity: Granularity): Exploration {
  const layout = layOut(p, p.waiterWords(MAX_CASES), program);
  const memory = new Int32Array(layout.words);
  let buffer = FIRST_LINE + program.channels.length * LINE_WORDS;
  program.channels.forEach((capacity, index) => {
    p.initChannel(memory, layout.channelAt[index] as number, capacity, capacity && buffer);
    buffer += p.bufferWords(capacity);
  });
  const operations = program.threads.map((words) =>
    words.map((command) => perform(p, layout, command)),
  );
  const locks = layout.channelAt.map((at) => at + p.LOCK);
  const machine = new Machine(operations, granularity, locks);
  return explore(machine, machine.start(memory), (end) => faultOf(p, layout, program, end));
}

function perform(p: Protocol, layout: Layout, command: Command): Operation {
  return (words, thread): Result[] => {
    // Every operation returns its waiters, so that the next one gets the same.
    let waiter = (layout.waiterAt[thread] as number) - layout.waiterWords;
    const allocate = () => {
      waiter += layout.waiterWords;
      return waiter;
    };
    const record = layout.recordAt[thread] as number;
    const t = new p.Thread(words, record, thread + 1, allocate, { lock: 0, ready: 0 });
    if ("cases" in command) return performSelect(p, layout, t, command);
    return command.kind === "recvBoth"
      ? receiveBoth(p, layout, t, [command.on, command.and])
      : [performSingle(p, layout, t, command)];
  };
}

/** Makes a waiter whose entries hold these values. */
function waiterWith(
  p: Protocol,
  t: ThreadModule.Thread,
  values: readonly (number | null)[],
): number {
  const waiter = t.waiter(values.length);
  values.forEach((value, index) => {
    if (value !== null) t.words[p.entryOf(waiter, index) + p.VALUE] = value;
  });
  return waiter;
}

function performSelect(
  p: Protocol,
  layout: Layout,
  t: ThreadModule.Thread,
  command: SelectCommand,
): Result[] {
  const waiter = waiterWith(
    p,
    t,
    command.cases.map(({ value }) => value),
  );
  const cases = command.cases.map(({ on, value }) => ({
    monitor: layout.channelAt[on] as number,
    step: value === null ? p.receive : p.send,
  }));
  const { winner, outcome } = selected(p, t, command.kind, waiter, cases);
  const received = winner < 0 ? 0 : (t.words[p.entryOf(waiter, winner) + p.VALUE] as number);
  t.putBack(waiter, cases.length);
  if (winner < 0) {
    return command.kind === "selectMixed" ? [resultOf(p, LOCAL, null, 0, p.CLOSED)] : [];
  }
  const { on, value } = command.cases[winner] as CaseCommand;
  return [resultOf(p, on, value, received, outcome)];
}

function selected(
  p: Protocol,
  t: ThreadModule.Thread,
  kind: SelectCommand["kind"],
  waiter: number,
  cases: readonly Select.SharedCase[],
): Select.Selected {
  const order = [...cases.keys()];
  const begun = p.beginSelect(t, waiter, cases, order, kind !== "trySelect");
  if (kind === "trySelect" || begun.outcome !== p.WAITS) return begun;
  // A case on a local channel must claim the wait, and so must a cancellation.
  if (kind !== "select" && p.claimSelect(t, waiter)) {
    p.leaveSelect(t, waiter, cases);
    return begun;
  }
  t.await(waiter);
  return p.endSelect(t, waiter, cases);
}

function resultOf(
  p: Protocol,
  on: number,
  value: number | null,
  received: number,
  outcome: number,
): Result {
  const completed = outcome !== p.CLOSED && outcome !== p.WAITS;
  return {
    on,
    sent: completed ? value : null,
    received: value === null && completed ? received : null,
    outcome,
    closes: false,
  };
}

function performSingle(
  p: Protocol,
  layout: Layout,
  t: ThreadModule.Thread,
  command: Exclude<Command, SelectCommand | { kind: "recvBoth" }>,
): Result {
  const ch = layout.channelAt[command.on] as number;
  if (command.kind === "close") {
    const outcome = p.tryStep(t, ch, p.close, 0);
    return { on: command.on, sent: null, received: null, outcome, closes: outcome !== p.CLOSED };
  }
  const value = "value" in command ? command.value : null;
  const waiter = waiterWith(p, t, [value]);
  const outcome = outcomeFor(p, t, ch, command.kind, waiter);
  const received = t.words[p.entryOf(waiter) + p.VALUE] as number;
  t.putBack(waiter);
  return resultOf(p, command.on, value, received, outcome);
}

function outcomeFor(
  p: Protocol,
  t: ThreadModule.Thread,
  ch: number,
  kind: Command["kind"],
  waiter: number,
): number {
  const step = kind === "send" || kind === "trySend" ? p.send : p.receive;
  if (kind.startsWith("try")) return p.tryStep(t, ch, step, p.entryOf(waiter));
  const begun = p.begin(t, ch, step, waiter);
  if (begun !== p.WAITS) return begun;
  if (kind === "recvOrCancel" && p.withdraw(t, ch, waiter)) return p.WAITS;
  if (kind === "recvInEventLoop") loopUntilDelivered(p, t, [waiter]);
  else t.await(waiter);
  return p.outcomeOf(t.words, waiter);
}

function receiveBoth(
  p: Protocol,
  layout: Layout,
  t: ThreadModule.Thread,
  channels: readonly number[],
): Result[] {
  const waiters = channels.map(() => waiterWith(p, t, [null]));
  const begun = waiters.map((waiter, i) =>
    p.begin(t, layout.channelAt[channels[i] as number] as number, p.receive, waiter),
  );
  loopUntilDelivered(
    p,
    t,
    waiters.filter((_, i) => begun[i] === p.WAITS),
  );
  return waiters.map((waiter, i) => {
    const outcome = begun[i] === p.WAITS ? p.outcomeOf(t.words, waiter) : (begun[i] as number);
    const received = t.words[p.entryOf(waiter) + p.VALUE] as number;
    t.putBack(waiter);
    return resultOf(p, channels[i] as number, null, received, outcome);
  });
}

// The steps of an event loop, with Atomics.wait in place of Atomics.waitAsync.
function loopUntilDelivered(p: Protocol, t: ThreadModule.Thread, waiters: readonly number[]): void {
  const awaited = new Set(waiters);
  t.onReady = (waiter) => awaited.delete(waiter);
  while (awaited.size > 0) {
    if (p.fallAsleep(t.words, t.record)) Atomics.wait(t.words, p.futexOf(t.record), 0);
    p.stayAwake(t.words, t.record);
    t.poll();
  }
}

// ------------------------------------------------------------------------- conditions of final states

function faultOf(p: Protocol, layout: Layout, program: Program, end: State): string | null {
  const results = end.threads.map((t) => (t.point.results as readonly Result[][]).flat());
  const waiting = end.threads.flatMap((t, thread) => {
    const command = program.threads[thread]?.[t.point.results.length];
    return !t.point.next || command === undefined ? [] : [{ thread, command, on: t.asleepOn }];
  });
  for (const w of waiting) {
    if (w.on !== layout.recordAt[w.thread]) return `thread ${w.thread} sleeps forever on a lock`;
    if (end.memory.words[w.on] !== 0)
      return `thread ${w.thread} sleeps on what was delivered to it`;
  }
  for (const [thread, { point }] of end.threads.entries()) {
    const incomplete = (point.results as readonly Result[][]).findIndex(
      (cases, i) => isMixed(program.threads[thread]?.[i]) && cases.length !== 1,
    );
    if (incomplete >= 0) return `thread ${thread}: a select ended without a case`;
  }
  for (let ch = 0; ch < program.channels.length; ch++) {
    const own = results.map((rs) => rs.filter((r) => r.on === ch));
    const cases = waiting.map(({ command }) => casesOf(command).filter((c) => c.on === ch));
    const fault = channelFault(p, layout, program, end.memory.words, ch, own, cases);
    if (fault !== null) return `channel ${ch}: ${fault}`;
  }
  return null;
}

function isMixed(command: Command | undefined): boolean {
  return command?.kind === "selectMixed";
}

function casesOf(command: Command): readonly CaseCommand[] {
  if ("cases" in command) return command.cases;
  if (command.kind === "recvBoth") return [receiving(command.on), receiving(command.and)];
  return [{ on: command.on, value: "value" in command ? command.value : null }];
}

function channelFault(
  p: Protocol,
  layout: Layout,
  program: Program,
  memory: Int32Array,
  ch: number,
  threads: readonly (readonly Result[])[],
  waiting: readonly (readonly CaseCommand[])[],
): string | null {
  const at = layout.channelAt[ch] as number;
  const count = p.countOf(memory, at);
  const all = threads.flat();
  const sent = all.flatMap((r) => (r.sent === null ? [] : [r.sent]));
  const received = all.flatMap((r) => (r.received === null ? [] : [r.received]));
  const closed = all.some((r) => r.closes);
  if (memory[at + p.LOCK] !== 0) return "the lock is held forever";
  if (all.filter((r) => r.closes).length > 1) return "closed twice";
  if (new Set(received).size !== received.length) return `received twice: ${received.join()}`;
  const unsent = received.find((value) => !sent.includes(value));
  if (unsent !== undefined) return `received ${unsent}, whose send did not complete`;
  if (sent.length - received.length !== count) {
    return `sent ${sent.join()}; received ${received.join()}; ${count} in the buffer`;
  }
  if (count > (program.channels[ch] as number)) return `${count} in the buffer`;
  if (all.some((r) => r.outcome === p.CLOSED && !r.closes) && !closed)
    return "closed without a close";
  if (threads.some((rs) => foundDrained(p, rs)) && count > 0) return "drained, but not empty";
  return (
    orderFault(threads) ?? sleeperFault(count, program.channels[ch] as number, closed, waiting)
  );
}

// A receive that found the channel closed and drained.
function foundDrained(p: Protocol, results: readonly Result[]): boolean {
  return results.some((r) => r.outcome === p.CLOSED && r.sent === null && r.received === null);
}

// A receiver must get the values of one sender in the order of their sends.
function orderFault(threads: readonly (readonly Result[])[]): string | null {
  for (const sender of threads) {
    const sent = sender.flatMap((r) => (r.sent === null ? [] : [r.sent]));
    for (const receiver of threads) {
      const positions = receiver.flatMap((r) => {
        const position = r.received === null ? -1 : sent.indexOf(r.received);
        return position < 0 ? [] : [position];
      });
      if (positions.some((position, i) => i > 0 && position < (positions[i - 1] as number))) {
        return `sent ${sent.join()}, received in the order ${positions.map((i) => sent[i]).join()}`;
      }
    }
  }
  return null;
}

// No thread may sleep that could continue. A select cannot exchange a value with itself.
function sleeperFault(
  count: number,
  capacity: number,
  closed: boolean,
  waiting: readonly (readonly CaseCommand[])[],
): string | null {
  const receivers = waiting.flatMap((cases, w) => (cases.some((c) => c.value === null) ? [w] : []));
  const senders = waiting.flatMap((cases, w) => (cases.some((c) => c.value !== null) ? [w] : []));
  if (closed && receivers.length + senders.length > 0) return "closed, but a thread still waits";
  if (receivers.length > 0 && count > 0) return "a receiver sleeps though there is a value";
  if (senders.length > 0 && count < capacity) return "a sender sleeps though there is room";
  if (receivers.some((r) => senders.some((s) => s !== r))) return "sender and receiver both sleep";
  return null;
}
