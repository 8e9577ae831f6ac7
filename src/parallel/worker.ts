/**
 * A pool worker, as seen by the main thread. The other side is server.ts.
 *
 * Invariants:
 * - `load` is the number of calls that were given to the worker and have not ended.
 * - A worker that is leaving gets no more calls.
 */

import { type Agent, CallThread, type HostEnd, type Message } from "../workers/index.ts";
import { startServer } from "./server.ts";

/** Receives the events of workers. */
export interface WorkerListener {
  /** The worker has sent a message. */
  onMessage(worker: PoolWorker, message: Message): void;
  /** A worker that was full can take calls again. */
  hasRoom(): void;
  /** The worker has ended. It had not received the messages in `unread`. */
  ended(worker: PoolWorker, end: HostEnd, unread: readonly Message[]): void;
}

export class PoolWorker {
  /** Workers are numbered from 1 in the order in which they were started. */
  readonly number: number;
  load = 0;
  /** True while one call has the worker to itself. */
  isDedicated = false;
  /** True once the worker has sent a message. */
  isReady = false;
  /**
   * Functions that cancel the calls made by goroutines on this worker, by call number. Only calls made by
   * `until` have one.
   */
  readonly cancels: Map<number, (reason: unknown) => void> = new Map();
  #isLeaving = false;
  readonly #thread: CallThread;

  constructor(agent: Agent, number: number, listener: WorkerListener) {
    this.number = number;
    this.#thread = new CallThread(
      agent,
      {
        onMessage: (message) => {
          this.isReady = true;
          listener.onMessage(this, message);
        },
        hasRoom: () => listener.hasRoom(),
        ended: (end, unread) => {
          this.#isLeaving = true;
          listener.ended(this, end, unread);
        },
      },
      (channels, onEnd) => startServer(channels, `goroutine-kit ${number}`, onEnd),
    );
  }

  /** True if a goroutine has blocked the worker for long. No other goroutine runs there meanwhile. */
  get isBlocked(): boolean {
    return this.load > 0 && this.#thread.isBlocked;
  }

  /** Withdraws and returns the messages that the worker has not received. */
  takeBack(): readonly Message[] {
    return this.#thread.takeBack();
  }

  /** True if a new message would have to wait before it could be sent. */
  get isFull(): boolean {
    return this.#thread.isFull;
  }

  /** True once the worker gets no more calls. */
  get isLeaving(): boolean {
    return this.#isLeaving;
  }

  post(message: Message): void {
    this.#thread.post(message);
  }

  /** Lets the worker end once it has received everything that was sent to it. */
  leave(): void {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    this.#thread.close();
  }

  /** Ends the worker at once. */
  terminate(): Promise<void> {
    this.#isLeaving = true;
    return this.#thread.terminate();
  }
}
