/**
 * Messages between a thread that runs calls and its caller. A pool worker can also send calls to the main
 * thread, which passes them on to another worker.
 *
 * A message is one channel value of two slots: a body and a header. The body is unpacked only when it is
 * needed. For arguments, that is once the function's module has been imported, since that defines the classes
 * of shared objects.
 *
 * Invariant: a call is numbered by the thread that requests it, and its answer has the same number.
 */

import type { Agent } from "../agent.ts";
import { type PackedError, unpackError } from "../wire/error-parts.ts";
import { copySlot, newSlot, SLOT_WORDS } from "../wire/slot-layout.ts";

/** Runs a function and returns its result. The body has the arguments; see `bodyOf`. */
export const RUN = 1;
/** Like RUN, but the caller does not want the result. */
export const RUN_NO_RESULT = 2;
/** Answers RUN_NO_RESULT: the function has returned. No body. */
export const ENDED = 3;
/** Answers RUN: the function has returned. The body has the result; see `bodyOf`. */
export const RETURNED = 4;
/** The function has thrown. The body is the thrown value, packed by wire/error-parts.ts. */
export const THREW = 5;
/** From a worker: an error has escaped one of its goroutines. The body is a Panic. */
export const PANICKED = 6;
/** From a worker: it has started. No body. */
export const READY = 7;
/** To a worker: carries only a ticket, so the caller can tell when the worker has read the message. No body. */
export const PING = 8;
/** From a worker: like RUN, on a worker that the call has to itself. */
export const RUN_DEDICATED = 9;
/** From a worker: ends a call made by RUN_DEDICATED, even if it never pauses. No body. */
export const CANCEL = 10;
/** From a worker: it runs goroutines that have outlived their calls. No body. */
export const HAS_LIVE_GOROUTINES = 11;
/** From a worker: those goroutines have ended. No body. */
export const VACANT = 12;
/** To a worker: imports the module of a function without calling it. Its ticket is blank. No body. */
export const IMPORT = 13;
/** Answers IMPORT. If the import has failed, it has a body like that of THREW. */
export const IMPORTED = 14;
/**
 * From a worker: it has imported the module of a function, whatever caused that. It precedes the
 * answers that depend on the import. The body is the number of milliseconds that the import took.
 */
export const LOADED = 15;
/** Like LOADED, for a failed import. The body is like that of THREW. */
export const NOT_LOADED = 16;
/** To a worker: stops waiting for the import of a function's module, whose calls have been taken back. No body. */
export const ABANDON = 17;
/** From a worker: the program's `beforeExit` listeners are about to run; see flush.ts. No body. */
export const FLUSHING = 18;
/** From an OsThread: its target has ended, and it has such listeners. No body. */
export const FLUSH_PENDING = 19;

/** The largest call number. */
export const MAX_CALLS = 0x7fff_ffff;

export interface Message {
  readonly kind: number;
  /** The number of the call that the message belongs to, or 0. */
  readonly call: number;
  /** The address of the function to run or to import, or 0; see portable.ts. */
  readonly fn: number;
  /** The ticket of a call that can be taken back (tickets.ts); otherwise 0. */
  readonly ticket: number;
  /** The slot of the body, owned by the holder of the message or the winner of its ticket; null if there is none. */
  readonly body: Int32Array | null;
}

/** The number of slots of a message. */
export const MESSAGE_SLOTS = 2;

export function message(
  kind: number,
  call: number,
  body: Int32Array | null,
  fn = 0,
  ticket = 0,
): Message {
  return { kind, call, fn, ticket, body };
}

/** Reports whether a message is a request to run a function. */
export function isCall({ kind }: Message): boolean {
  return kind === RUN || kind === RUN_NO_RESULT || kind === RUN_DEDICATED;
}

/** Reports whether a message is the answer to such a request. */
export function isAnswer({ kind }: Message): boolean {
  return kind === RETURNED || kind === ENDED || kind === THREW;
}

/**
 * Writes a message to the two slots from `at`. The body comes first, so that it is freed like any
 * other value if its channel or its waiter is. But the body of a call with a ticket may still
 * belong to the caller. Its type is negated, which makes `Slots.discard` ignore it.
 */
export function putMessage(
  words: Int32Array,
  at: number,
  { kind, call, fn, ticket, body }: Message,
): void {
  if (body === null)
    words[at] = 0; // the type of no value
  else copySlot(body, 0, words, at);
  if (ticket !== 0) words[at] = -(words[at] as number);
  const header = at + SLOT_WORDS;
  words[header] = kind;
  words[header + 1] = call;
  words[header + 2] = fn;
  words[header + 3] = ticket;
}

/** Reads the message in the two slots from `at`. */
export function messageAt(words: Int32Array, at: number): Message {
  let body: Int32Array | null = null;
  if (words[at] !== 0) {
    body = newSlot();
    copySlot(words, at, body, 0);
    body[0] = Math.abs(words[at] as number);
  }
  const header = at + SLOT_WORDS;
  return {
    kind: words[header] as number,
    call: words[header + 1] as number,
    fn: words[header + 2] as number,
    ticket: words[header + 3] as number,
    body,
  };
}

// ------------------------------------------------------------------------------------------ bodies

/**
 * Returns the value to pack for a list of arguments, or for a result in a list of one. A single number or string is
 * packed without the array, which is faster.
 */
export function bodyOf(values: unknown[]): unknown {
  const isBare =
    values.length === 1 && (typeof values[0] === "number" || typeof values[0] === "string");
  return isBare ? values[0] : values;
}

/** Undoes `bodyOf`. */
export function valuesOf(body: unknown): unknown[] {
  return Array.isArray(body) ? body : [body];
}

/** Receives the outcome of a call, once. */
export interface CallEnd {
  readonly returned: (value: unknown) => void;
  readonly threw: (error: unknown) => void;
}

/** Passes the value in `body` to `onValue`, or the reason why it is lost to `onFailure`. */
export function takeBody(
  { slots }: Agent,
  body: Int32Array,
  onValue: (value: unknown) => void,
  onFailure: (error: unknown) => void,
): void {
  const take = (): void => {
    let value: unknown;
    try {
      value = slots.take(body, 0);
    } catch (error) {
      onFailure(error);
      return;
    }
    onValue(value);
  };
  const arrival = slots.arrival(body, 0);
  if (arrival === null) take();
  else arrival.then(take, onFailure);
}

/**
 * Reports the outcome in an answer to `end`.
 *
 * @param where appended to the stack of a thrown error.
 */
export function takeAnswer(
  agent: Agent,
  { kind, body }: Message,
  where: string,
  end: CallEnd,
): void {
  if (body === null) {
    end.returned(undefined);
    return;
  }
  const take = (value: unknown): void => {
    if (kind === THREW) end.threw(unpackError(value as PackedError, where));
    else end.returned(valuesOf(value)[0]);
  };
  takeBody(agent, body, take, end.threw);
}
