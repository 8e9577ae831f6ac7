/**
 * Contexts and AbortSignals that cross between threads. Cancelling one cancels it on every thread that
 * received it, with the same error and the same cause. The shared part is a counter (workers/sync/counter.ts)
 * that drops from 1 to 0 at the end.
 *
 * The sending thread registers a child of the context, its *follower*. When the follower ends, it writes the cause
 * and sets the counter to 0. Each receiving thread makes a local context, and cancels it when it sees the 0.
 *
 * Invariants:
 * - On the thread where it was made, a context arrives as itself; on any other thread, always as the same
 *   object.
 * - The cause is written before the counter becomes 0 and does not change after that.
 * - The deadline crosses with the context; values do not, since they may be anything and belong to their
 *   thread.
 * - A context ends on other threads only once its own thread has ended it, which is late if that thread is blocked. A
 *   goroutine that never pauses gets no wake-up, so every query of the received context, or of one derived from it,
 *   reads the counter.
 */

import {
  ADDRESS,
  type Agent,
  attempt,
  begin,
  counter,
  type Handle,
  KIND,
  type PackedError,
  packThrown,
  registerConversion,
  registerKind,
  unpackError,
  WAITS,
  withdraw,
} from "../../workers/index.ts";
import { CancelContext, nearestCancellable, polledSignal } from "../context/cancel-context.ts";
import { NEVER } from "../context/context.ts";
import {
  background,
  Canceled,
  type Context,
  contextFromSignal,
  DeadlineExceeded,
} from "../context/index.ts";
import { propagate } from "../context/parents.ts";
import "./crossable.ts";

// The layout of a shared context, after the words of its counter.
const FLAGS: number = counter.COUNTER_WORDS;
/** The slot of the cause. */
const CAUSE: number = FLAGS + 1;
/** The deadline in milliseconds, or Infinity: a 64-bit float in two words. */
const DEADLINE: number = CAUSE + 4;
const CONTEXT_WORDS: number = DEADLINE + 2;

// The bits of FLAGS.
const IS_SIGNAL = 1;
const NEVER_ENDS = 2;
const BY_DEADLINE = 4;
/** Set with the counter at 0 if the original was garbage-collected, so that it can no longer end. */
const IS_ABANDONED = 8;
/** Set if the cause is the context's error. That is usual, and sending an error would cost more than the rest of a call. */
const CAUSE_IS_ERR = 16;

/** Per thread, the addresses of contexts and signals that have no ADDRESS method. */
const addresses = new WeakMap<Agent, WeakMap<object, number>>();

function addressesOf(agent: Agent): WeakMap<object, number> {
  let known = addresses.get(agent);
  if (known === undefined) {
    known = new WeakMap();
    addresses.set(agent, known);
  }
  return known;
}

// --------------------------------------------------------------------------------------------- sending

registerConversion<Agent>((agent, value): Handle | null => {
  if (!isContext(value) && !(value instanceof AbortSignal)) return null;
  const known = addressesOf(agent);
  const address = known.get(value) ?? share(agent, value);
  known.set(value, address);
  return { [ADDRESS]: () => address };
});

/** Reports whether `value` is a Context, of this package or any other. */
function isContext(value: object): value is Context {
  const { deadline, done, err, value: valueOf } = value as Partial<Record<keyof Context, unknown>>;
  return [deadline, done, err, valueOf].every((method) => typeof method === "function");
}

/**
 * The followers of contexts that may never end. Each is kept alive by its context, since the parents would keep it
 * forever.
 */
const followers = new WeakMap<object, CancelContext>();

function share(agent: Agent, value: Context | AbortSignal): number {
  const { heap, handles } = agent;
  const { words } = heap;
  const address = handles.allocate(KIND.context, CONTEXT_WORDS);
  const ctx = value instanceof AbortSignal ? contextFromSignal(value) : value;
  const neverEnds = ctx.done() === NEVER;
  words[address + FLAGS] = (ctx === value ? 0 : IS_SIGNAL) | (neverEnds ? NEVER_ENDS : 0);
  words[address + counter.COUNT] = 1;
  putDeadline(words, address, ctx.deadline() ?? Number.POSITIVE_INFINITY);
  handles.hold(value, address, makeAbandon(agent, address));
  if (neverEnds) return address;
  // The shared memory lives as long as `value`. `holdAlive` makes the parents of `ctx` keep it alive until it ends.
  const follower = new CancelContext(ctx);
  follower.atEnd(() => publishEnd(agent, address, follower));
  propagate(follower);
  if (nearestCancellable(ctx)?.isLoose === true) followers.set(value, follower);
  else follower.holdAlive();
  return address;
}

function publishEnd(agent: Agent, address: number, ended: CancelContext): void {
  const { words } = agent.heap;
  const err = ended.err() === DeadlineExceeded ? DeadlineExceeded : Canceled;
  let flags = words[address + FLAGS] as number;
  if (err === DeadlineExceeded) flags |= BY_DEADLINE;
  if (ended.endCause === err) flags |= CAUSE_IS_ERR;
  else putCause(agent, ended.endCause, address + CAUSE);
  words[address + FLAGS] = flags;
  attempt(agent.thread, address, counter.finish, 0);
}

// Returns the function to call when the original has been garbage-collected. It ends the watches of other threads,
// which would otherwise keep their signals alive forever. (Made here, so that it does not refer to the original.)
function makeAbandon({ heap, thread }: Agent, address: number): () => void {
  const { words } = heap;
  return () => {
    if (words[address + counter.COUNT] === 0) return;
    words[address + FLAGS] = (words[address + FLAGS] as number) | IS_ABANDONED;
    attempt(thread, address, counter.finish, 0);
  };
}

// Writes the cause, or a description of it if it cannot cross. If shared memory has no room for either, the
// context ends without a cause: cancelling must not fail.
function putCause({ heap, slots }: Agent, cause: unknown, at: number): void {
  try {
    packThrown(cause, (packed) => {
      slots.put(packed, heap.words, at);
      if (slots.isPlain(heap.words, at)) return;
      // Every thread reads the cause, but an attachment can be taken only once.
      slots.discard(heap.words, at);
      throw new Error("the cause has attachments");
    });
  } catch {
    slots.put(undefined, heap.words, at);
  }
}

const double = new Float64Array(1);
const doubleWords = new Int32Array(double.buffer);

function putDeadline(words: Int32Array, address: number, deadlineMs: number): void {
  double[0] = deadlineMs;
  words.set(doubleWords, address + DEADLINE);
}

function deadlineOf(words: Int32Array, address: number): number | undefined {
  doubleWords.set(words.subarray(address + DEADLINE, address + DEADLINE + 2));
  return double[0] === Number.POSITIVE_INFINITY ? undefined : double[0];
}

// ------------------------------------------------------------------------------------------- receiving

/** A context that was made on another thread. */
class ReceivedContext extends CancelContext {
  readonly #address: number;
  readonly #deadlineMs: number | undefined;

  constructor(parent: Context, address: number, deadlineMs: number | undefined) {
    super(parent);
    this.#address = address;
    this.#deadlineMs = deadlineMs;
  }

  [ADDRESS](): number {
    return this.#address;
  }

  override deadline(): number | undefined {
    return this.#deadlineMs;
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  protected override kindName(): string {
    return "FromThread";
  }
}

// Stops the watch for a context that has been garbage-collected.
let collectedContexts: FinalizationRegistry<() => void> | undefined;

function revive(agent: Agent, address: number): object {
  const { words } = agent.heap;
  const flags = words[address + FLAGS] as number;
  const isSignal = (flags & IS_SIGNAL) !== 0;
  const neverEnds = (flags & NEVER_ENDS) !== 0;
  if (neverEnds && !isSignal) return background();
  // `source` represents the original on this thread, and cancelling it ends everything derived from the original
  // here. Like any parent, it refers to its children weakly.
  const source = new CancelContext(background());
  const controller = isSignal ? new AbortController() : null;
  const end = () => {
    const last = words[address + FLAGS] as number;
    if (source.hasEnded || (last & IS_ABANDONED) !== 0) return;
    const err = (last & BY_DEADLINE) !== 0 ? DeadlineExceeded : Canceled;
    const causeIsErr = (last & CAUSE_IS_ERR) !== 0;
    const cause = causeIsErr ? err : causeOf(agent, address);
    source.cancelTree(err, cause);
    // Reading the error removes what earlier receivers have written on it.
    controller?.abort(causeIsErr ? source.err() : cause);
  };
  const refresh = () => {
    if (Atomics.load(words, address + counter.COUNT) === 0) end();
  };
  source.addPoll(refresh);
  const ctx = new ReceivedContext(source, address, deadlineOf(words, address));
  ctx.endWith(source);
  const stop = neverEnds ? () => {} : watch(agent, address, end);
  if (controller === null) {
    collectedContexts ??= new FinalizationRegistry((stopWatching) => stopWatching());
    collectedContexts.register(ctx, stop);
    return ctx;
  }
  addressesOf(agent).set(controller.signal, address);
  return polledSignal(controller.signal, refresh);
}

/**
 * Calls `onEnd` once the context at `address` has ended, or can no longer end because a thread has died. Does
 * not keep the process alive. Returns a function that stops the watch.
 */
function watch(agent: Agent, address: number, onEnd: () => void): () => void {
  const { handles, loop, thread } = agent;
  const waiter = thread.waiter();
  if (begin(thread, address, counter.waitForZero, waiter) !== WAITS) {
    thread.putBack(waiter);
    onEnd();
    return () => {};
  }
  handles.refer(address);
  let isWatching = true;
  const end = () => {
    isWatching = false;
    thread.putBack(waiter);
  };
  loop.awaitUnref(waiter, () => {
    end();
    onEnd();
    handles.drop(address);
  });
  return () => {
    if (!isWatching || !withdraw(thread, address, waiter)) return;
    end();
    loop.forget(waiter);
    handles.drop(address);
  };
}

function causeOf({ heap, slots }: Agent, address: number): unknown {
  const { words } = heap;
  // No cause was written if the wait was ended by the death of a thread.
  const packed = words[address + CAUSE] === 0 ? undefined : slots.peek(words, address + CAUSE);
  return packed && unpackError(packed as PackedError, "    at another thread");
}

registerKind<Agent>(KIND.context, {
  revive,
  // The slot of the cause is empty if the context has not ended, or its cause is its error.
  dispose: ({ heap, handles, slots }, address) => {
    slots.discard(heap.words, address + CAUSE);
    handles.free(address, CONTEXT_WORDS);
  },
});
