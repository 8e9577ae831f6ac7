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
 *   thread. A custom context's own error arrives as the cause of `Canceled`.
 * - A context ends on other threads only once its own thread has ended it, which is late if that thread is blocked. A
 *   goroutine that never pauses gets no wake-up, so every query of the received context, or of one derived from it,
 *   reads the counter.
 * - If a thread dies inside the counter's lock, the context lives on. A notice then announces its end.
 * - An ended context refers to as little as possible. It is the target of a weak reference, so V8 keeps it, and all that
 *   it refers to, until a full garbage collection.
 */

import {
  ADDRESS,
  type Agent,
  attempt,
  begin,
  counter,
  DIED,
  type Handle,
  KIND,
  notifyAll,
  type PackedError,
  packThrown,
  registerConversion,
  registerKind,
  unpackError,
  WAITS,
  withdraw,
} from "../../../workers/index.ts";
import { CancelContext, nearestCancellable, polledSignal } from "../../context/cancel-context.ts";
import type { ChildRef } from "../../context/children.ts";
import { NEVER } from "../../context/context.ts";
import { restore } from "../../context/errors.ts";
import {
  background,
  Canceled,
  type Context,
  contextFromSignal,
  DeadlineExceeded,
} from "../../context/index.ts";
import { propagate } from "../../context/parents.ts";
import "../crossable.ts";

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
  // Asking a cancellable context for its done channel would make one, which is several times its own size.
  const neverEnds = !(ctx instanceof CancelContext) && ctx.done() === NEVER;
  words[address + FLAGS] = (ctx === value ? 0 : IS_SIGNAL) | (neverEnds ? NEVER_ENDS : 0);
  words[address + counter.COUNT] = 1;
  putDeadline(words, address, ctx.deadline() ?? Number.POSITIVE_INFINITY);
  handles.hold(value, address, abandon);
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
  finish(agent, address);
}

function finish(agent: Agent, address: number): void {
  if (attempt(agent.thread, address, counter.finish, 0) !== DIED) return;
  Atomics.store(agent.heap.words, address + counter.COUNT, 0);
  notifyAll(agent);
}

// Called when the original has been garbage-collected. It ends the watches of other threads, which would otherwise keep
// their signals alive forever.
function abandon(agent: Agent, address: number): void {
  const { words } = agent.heap;
  if (words[address + counter.COUNT] === 0) return;
  words[address + FLAGS] = (words[address + FLAGS] as number) | IS_ABANDONED;
  finish(agent, address);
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

  constructor(address: number, deadlineMs: number | undefined) {
    super(background());
    this.countHolds();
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
    return "WithCancel.FromThread";
  }
}

// Stops the watch for a context that has been garbage-collected.
let collectedContexts: FinalizationRegistry<() => void> | undefined;

function revive(agent: Agent, address: number): object {
  const canEnd = !hasFlag(agent, address, NEVER_ENDS);
  if (hasFlag(agent, address, IS_SIGNAL)) return reviveSignal(agent, address, canEnd);
  return canEnd ? reviveContext(agent, address) : background();
}

function reviveContext(agent: Agent, address: number): ReceivedContext {
  const ctx = new ReceivedContext(address, deadlineOf(agent.heap.words, address));
  // The watch refers to the context as a parent would: weakly, unless something depends on its end.
  const ref = ctx.childRef as ChildRef<CancelContext>;
  const end = () => {
    const { child } = ref;
    if (child === undefined || child.hasEnded || hasFlag(agent, address, IS_ABANDONED)) return;
    collectedContexts?.unregister(child);
    child.cancelTree(errorOf(agent, address), causeOf(agent, address));
  };
  ctx.addPoll(pollOf(agent, address, end));
  const stop = watch(agent, address, end);
  collectedContexts ??= new FinalizationRegistry((stopWatching) => stopWatching());
  if (!ctx.hasEnded) collectedContexts.register(ctx, stop, ctx);
  return ctx;
}

function reviveSignal(agent: Agent, address: number, canEnd: boolean): AbortSignal {
  const controller = new AbortController();
  let hasEnded = false;
  const end = () => {
    if (hasEnded || hasFlag(agent, address, IS_ABANDONED)) return;
    hasEnded = true;
    const [err, cause] = [errorOf(agent, address), causeOf(agent, address)];
    // The error is shared, and earlier receivers may have written on it.
    if (cause === err) restore(err);
    controller.abort(cause);
  };
  if (canEnd) watch(agent, address, end);
  addressesOf(agent).set(controller.signal, address);
  return polledSignal(controller.signal, pollOf(agent, address, end));
}

/** Returns a function that calls `end` if the original has ended. */
function pollOf({ heap }: Agent, address: number, end: () => void): () => void {
  return () => {
    if (Atomics.load(heap.words, address + counter.COUNT) === 0) end();
  };
}

function hasFlag({ heap }: Agent, address: number, flag: number): boolean {
  return ((heap.words[address + FLAGS] as number) & flag) !== 0;
}

function errorOf(agent: Agent, address: number): Error {
  return hasFlag(agent, address, BY_DEADLINE) ? DeadlineExceeded : Canceled;
}

/**
 * Calls `onEnd` once the context at `address` has ended. Does not keep the process alive. Returns a function that stops
 * the watch.
 */
function watch(agent: Agent, address: number, onEnd: () => void): () => void {
  const { handles, loop, thread } = agent;
  const pin = handles.pin(address);
  const waiter = thread.waiter();
  let isQueued = true;
  const check = (): void => {
    if (Atomics.load(thread.words, address + counter.COUNT) !== 0) {
      loop.noticeListeners.add(check); // the lock is broken
      return;
    }
    loop.noticeListeners.delete(check);
    onEnd();
    handles.unpin(pin);
  };
  const leaveQueue = (): void => {
    isQueued = false;
    thread.putBack(waiter);
  };
  const woken = (): void => {
    leaveQueue();
    check();
  };
  if (begin(thread, address, counter.waitForZero, waiter) === WAITS) loop.awaitUnref(waiter, woken);
  else woken();
  return () => {
    if (isQueued && withdraw(thread, address, waiter)) {
      leaveQueue();
      loop.forget(waiter);
    } else if (!loop.noticeListeners.delete(check)) return;
    handles.unpin(pin);
  };
}

function causeOf(agent: Agent, address: number): unknown {
  if (hasFlag(agent, address, CAUSE_IS_ERR)) return errorOf(agent, address);
  const packed = agent.slots.peek(agent.heap.words, address + CAUSE);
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
