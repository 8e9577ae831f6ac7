/**
 * The source or sink of a transferred stream stays on the thread that sent it, and the chunks
 * travel through a port. If that thread ends, the platform tells the receiver nothing, and a read
 * or a write waits forever. So the main thread, through which every transfer passes, puts a stream
 * of its own in front of each.
 *
 * Invariants:
 * - Once the thread has ended, every read, write and close finishes or fails. A stream that it had
 *   sent in full finishes.
 * - When the readable side of a TransformStream fails for that reason, so does its writable side, which makes a pipe
 *   cancel its source.
 * - Until then, the stream in front buffers nothing, and passes on every error, cancellation and close.
 */

import { realTimer } from "../../runtime/platform/host.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { TransferLostError } from "../errors.ts";
import { Hold } from "../platform/keep-alive.ts";
import { isBuffer } from "../wire/built-ins.ts";
import { beforeTransfer } from "../wire/transfer-list.ts";
import type { Parcel } from "./parcel.ts";

/** The time in which the last messages of a thread that has ended arrive. */
const LAST_MESSAGES_MS = 100;
const ENDED =
  "the thread that sent this stream ended before the stream did; to keep a worker until the last chunk, use an async generator";

const setTimeout = realTimer("setTimeout");
const SIDES = ["readable", "writable"] as const;
const ignore = (): void => {};

type Lock = ReadableStreamDefaultReader | WritableStreamDefaultWriter;

type Stream = ReadableStream | WritableStream;

/** The stream in front of another. It locks that one at its first use, or at `connect`. */
interface Front {
  readonly front: Stream;
  readonly connect: () => Lock;
}

/** The state that both sides of a TransformStream share. Any other stream has its own. */
interface Sides {
  readonly locks: Lock[];
  /** Set once the readable side was lost. */
  error?: Error;
  writable?: WritableStreamDefaultController;
}

/** The streams that one thread has sent. */
export class RemoteStreams {
  /** For each unfinished stream, the function to call when the thread has ended. */
  readonly #open: Set<() => void> = new Set();
  #hasEnded = false;

  /** Returns the parcel with its streams replaced. */
  guard(parcel: Parcel): Parcel {
    if (parcel.transferList.every(isBuffer) || typeof ReadableStream !== "function") return parcel;
    const guarded = new Map<object, object>();
    for (const object of parcel.transferList)
      if (parcel.objects.includes(object)) guarded.set(object, this.#guard(object));
    const swap = (object: object): object => guarded.get(object) ?? object;
    return { objects: parcel.objects.map(swap), transferList: parcel.transferList.map(swap) };
  }

  threadEnded(): void {
    this.#hasEnded = true;
    for (const onEnd of this.#open) onEnd();
  }

  /** Returns the object to use in place of this one. */
  #guard(object: object): object {
    if (object instanceof TransformStream) this.#guardSides(object);
    if (!(object instanceof ReadableStream || object instanceof WritableStream)) return object;
    const { front, connect } = this.#frontOf(object);
    connect();
    return front;
  }

  #frontOf(stream: Stream, sides: Sides = { locks: [] }): Front {
    return stream instanceof ReadableStream
      ? this.#readable(stream, sides)
      : this.#writable(stream, sides);
  }

  // A TransformStream cannot be made from two sides, and one with a locked side cannot be transferred. So a side is
  // connected only when the program uses it, and that is undone if the program passes the whole stream to `transfer`.
  #guardSides(stream: TransformStream): void {
    const sides: Sides = { locks: [] };
    const fronts: Record<string, Stream> = {};
    const guard = (side: Stream): Stream => {
      const { front, connect } = this.#frontOf(side, sides);
      // A reader or a writer may do no more than wait for `closed`.
      const method = side instanceof ReadableStream ? "getReader" : "getWriter";
      const value = (...args: unknown[]): unknown => {
        connect();
        return Reflect.get(side, method).apply(front, args);
      };
      return Object.defineProperty(front, method, { value, configurable: true, writable: true });
    };
    for (const name of SIDES) {
      const side = stream[name];
      const get = () => (fronts[name] ??= side.locked ? side : guard(side));
      Object.defineProperty(stream, name, { get, configurable: true });
    }
    beforeTransfer.set(stream, () => {
      if (Object.values(fronts).some(({ locked }) => locked)) return;
      for (const lock of sides.locks.splice(0)) lock.releaseLock();
      for (const name of SIDES) Reflect.deleteProperty(stream, name);
    });
  }

  #readable(stream: ReadableStream, sides: Sides): Front {
    let reader: ReadableStreamDefaultReader | undefined;
    let out: ReadableStreamDefaultController;
    let isOpen = true;
    let isLost = false;
    const forward = async (): Promise<void> => {
      const { done, value } = await stayAliveFor(connect().read());
      if (!isOpen) return;
      isOpen = !done;
      if (done) out.close();
      else out.enqueue(value);
    };
    const cancel = (reason?: unknown): Promise<void> => {
      isOpen = false;
      return connect().cancel(reason);
    };
    const fail = (error: unknown): void => {
      if (isOpen) out.error(error);
      cancel().catch(ignore);
    };
    const forwardAll = async (): Promise<void> => {
      while (isOpen) await forward();
    };
    // Only a read fails a stream that is lost, so that a program which merely cancels it gets no error.
    const lose = (): void => {
      isLost = isOpen;
      cancel().catch(ignore);
    };
    const pull = async (): Promise<void> => {
      await forward();
      if (!isLost) return;
      sides.error = new TransferLostError(ENDED);
      sides.writable?.error(sides.error);
      throw sides.error;
    };
    const connect = (): ReadableStreamDefaultReader => {
      if (reader !== undefined) return reader;
      reader = stream.getReader();
      sides.locks.push(reader);
      reader.closed.then(forwardAll).catch(fail);
      this.#watch(reader.closed, () => {
        forwardAll().catch(fail);
        // If this thread was busy, the timer runs before the ports are read.
        setTimeout(() => macrotask(lose), LAST_MESSAGES_MS);
      });
      return reader;
    };
    const front = new ReadableStream(
      { start: (controller) => void (out = controller), pull, cancel },
      { highWaterMark: 0 },
    );
    return { front, connect };
  }

  #writable(stream: WritableStream, sides: Sides): Front {
    let writer: WritableStreamDefaultWriter | undefined;
    let failWrite: (error: unknown) => void = ignore;
    const connect = (): WritableStreamDefaultWriter => {
      if (writer !== undefined) return writer;
      writer = stream.getWriter();
      sides.locks.push(writer);
      writer.closed.catch((error: unknown) => {
        sides.writable?.error(error);
        failWrite(error);
      });
      this.#watch(writer.closed, () => failWrite(new TransferLostError(ENDED)));
      return writer;
    };
    // Only a write or a close fails a stream that is lost, so that an idle one raises no error.
    const living = (): WritableStreamDefaultWriter => {
      if (this.#hasEnded) throw new TransferLostError(ENDED);
      return connect();
    };
    const front = new WritableStream({
      start: (controller) => void (sides.writable = controller),
      write: (chunk) =>
        stayAliveFor(
          new Promise<void>((resolve, reject) => {
            failWrite = reject;
            living().write(chunk).then(resolve, reject);
          }),
        ),
      close: () => living().close(),
      abort: (reason) => connect().abort(reason),
    });
    if (sides.error) sides.writable?.error(sides.error);
    return { front, connect };
  }

  /** Calls `onEnd` if the thread ends before `closed` settles. */
  #watch(closed: Promise<unknown>, onEnd: () => void): void {
    if (this.#hasEnded) return onEnd();
    const forget = () => this.#open.delete(onEnd);
    this.#open.add(onEnd);
    closed.then(forget, forget);
  }
}

const hold = new Hold();
let pending = 0;

/** A stream's port keeps the process alive too, but it closes before the end of its thread is reported. */
function stayAliveFor<T>(operation: Promise<T>): Promise<T> {
  hold.set(++pending > 0);
  return operation.finally(() => hold.set(--pending > 0));
}
