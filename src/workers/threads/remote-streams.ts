/**
 * The source or sink of a transferred stream stays on the thread that sent it, and the chunks travel through a port. If that
 * thread ends, the platform tells the receiver nothing, and a read or a write waits forever. So the main thread, through
 * which every transfer passes, puts a stream of its own in front of each.
 *
 * Invariants:
 * - Once the thread has ended, each of its streams finishes or fails. One that it had sent in full finishes.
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

  /** Returns the object to use in place of this one, and adds any lock that it takes to `locks`. */
  #guard(object: object, locks: Lock[] = []): object {
    const noted = <L extends Lock>(lock: L): L => {
      locks.push(lock);
      return lock;
    };
    if (object instanceof ReadableStream) return this.#readable(noted(object.getReader()));
    if (object instanceof WritableStream) return this.#writable(noted(object.getWriter()));
    if (object instanceof TransformStream) this.#guardSides(object);
    return object;
  }

  // A TransformStream cannot be made from two sides. Guarding one locks it, so that waits until the program asks for it,
  // and is undone if the program passes the whole stream on.
  #guardSides(stream: TransformStream): void {
    const locks: Lock[] = [];
    const fronts: Record<string, { readonly locked: boolean }> = {};
    for (const name of SIDES) {
      const side = stream[name];
      const get = () =>
        (fronts[name] ??= side.locked ? side : (this.#guard(side, locks) as typeof side));
      Object.defineProperty(stream, name, { get, configurable: true });
    }
    beforeTransfer.set(stream, () => {
      if (Object.values(fronts).some(({ locked }) => locked)) return;
      for (const lock of locks.splice(0)) lock.releaseLock();
      for (const name of SIDES) Reflect.deleteProperty(stream, name);
    });
  }

  #readable(reader: ReadableStreamDefaultReader): ReadableStream {
    let out: ReadableStreamDefaultController;
    let isOpen = true;
    let isLost = false;
    const forward = async (): Promise<void> => {
      const { done, value } = await stayAliveFor(reader.read());
      if (!isOpen) return;
      isOpen = !done;
      if (done) out.close();
      else out.enqueue(value);
    };
    const cancel = (reason?: unknown): Promise<void> => {
      isOpen = false;
      return reader.cancel(reason);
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
      if (isLost) throw new TransferLostError(ENDED);
    };
    reader.closed.then(forwardAll).catch(fail);
    this.#watch(reader.closed, () => {
      forwardAll().catch(fail);
      // If this thread was busy, the timer runs before the ports are read.
      setTimeout(() => macrotask(lose), LAST_MESSAGES_MS);
    });
    return new ReadableStream(
      { start: (controller) => void (out = controller), pull, cancel },
      { highWaterMark: 0 },
    );
  }

  #writable(writer: WritableStreamDefaultWriter): WritableStream {
    let failWrite: (error: unknown) => void = ignore;
    return new WritableStream({
      start: (controller) => {
        const fail = (error: unknown): void => {
          controller.error(error);
          failWrite(error);
        };
        writer.closed.catch(fail);
        this.#watch(writer.closed, () => fail(new TransferLostError(ENDED)));
      },
      write: (chunk) =>
        stayAliveFor(
          new Promise<void>((resolve, reject) => {
            failWrite = reject;
            writer.write(chunk).then(resolve, reject);
          }),
        ),
      close: () => writer.close(),
      abort: (reason) => writer.abort(reason),
    });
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
