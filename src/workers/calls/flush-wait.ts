/**
 * The starter's wait for the `beforeExit` listeners of a thread, which keeps the process alive for
 * a limited time.
 *
 * A worker runs its listeners when it is closed (flush.ts). An OsThread may have work left after its
 * target, so it runs them only once its event loop is empty. An open connection prevents that
 * forever. So if they are still pending when the program ends, the OsThread is closed like a worker.
 */

import { isEventLoopWatched } from "../../runtime/platform/event-loop.ts";
import { realTimer } from "../../runtime/platform/host.ts";
import { isMainThread } from "../../runtime/platform/threads.ts";
import { onLoopEmpty } from "../platform/before-exit.ts";
import { KeepAlive } from "../platform/keep-alive.ts";
import { FLUSH_MS } from "./flush.ts";

/** The longest wait in each state. A closed thread ends by itself sooner, unless it never pauses. */
const WAIT_MS = FLUSH_MS + 1000;

const setTimeout = realTimer("setTimeout");
const clearTimeout = realTimer("clearTimeout");

/** The state of the listeners. They are over when the thread has ended. */
type State = "unannounced" | "pending" | "begun" | "over";

interface FlushingThread {
  close(): void;
  /** Called when a wait has timed out. */
  giveUp(): void;
}

export class FlushWait {
  /** The waits in the state "pending". Null until there has been one. */
  static #pending: Set<FlushWait> | null = null;

  readonly #thread: FlushingThread;
  #state: State = "unannounced";
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(thread: FlushingThread) {
    this.#thread = thread;
  }

  /** True once the thread has said that it has listeners, even after its end. */
  get isAnnounced(): boolean {
    return this.#state !== "unannounced";
  }

  /** Enters `state`, and restarts the time limit. */
  become(state: Exclude<State, "unannounced">): void {
    if (state === "over" && !this.isAnnounced) return;
    this.#state = state;
    clearTimeout(this.#timer);
    if (state !== "over") this.#timer = setTimeout(() => this.#thread.giveUp(), WAIT_MS);
    if (state !== "pending") FlushWait.#pending?.delete(this);
    else if (isMainThread) FlushWait.#closeAtEnd(this);
  }

  static #closeAtEnd(wait: FlushWait): void {
    if (FlushWait.#pending === null) onLoopEmpty(() => FlushWait.#closePending());
    (FlushWait.#pending ??= new Set()).add(wait);
  }

  static #closePending(): void {
    // The loop also runs empty while the program waits for another thread or for a signal.
    if (KeepAlive.isAnyOn || isEventLoopWatched()) return;
    for (const wait of FlushWait.#pending ?? []) {
      wait.#thread.close();
      wait.become("begun");
    }
  }
}
