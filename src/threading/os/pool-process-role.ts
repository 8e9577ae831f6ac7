/**
 * The worker thread of a ProcessPoolExecutor. It runs the calls that it receives, one after another, until
 * there are no more. If there is an initializer, that is the first call.
 *
 * Invariant: a worker whose initializer fails, or cannot be called, ends before it runs a call, as in Python.
 */

import {
  type CallChannels,
  type CallEnd,
  CallServer,
  currentAgent,
  endThread,
  type Place,
  type PortableFunction,
  type Runner,
  role,
  type Start,
  stayUntilClosed,
} from "../../workers/index.ts";
import { selectIdents } from "../idents.ts";
import { findAtStart } from "./portable.ts";
import "./shared-objects.ts";

/** The call number of the initializer. */
export const INITIALIZER = 0;

/** Starts a worker. */
export const startPoolProcess: Start<CallChannels> = role(
  "ProcessPoolExecutor",
  import.meta.url,
  (channels) => {
    selectIdents(currentAgent().thread.threadNumber);
    new SerialRunner(channels).server.serve(channels);
  },
);

class SerialRunner implements Runner {
  readonly server: CallServer;
  readonly closed = stayUntilClosed((outgoing) => this.server.post(outgoing));
  #hasReturned = false;
  #lastFind: Promise<unknown> = Promise.resolve();
  #lastRun: Promise<void> = Promise.resolve();

  constructor(channels: CallChannels) {
    this.server = new CallServer(currentAgent(), channels, this);
  }

  // One at a time, so that a call cannot overtake an initializer whose module takes longer to import.
  find(place: Place): Promise<PortableFunction> {
    const found = this.#lastFind.then(() => findAtStart(place));
    this.#lastFind = found.catch(() => {});
    return found;
  }

  run(fn: PortableFunction, args: unknown[], { returned, threw }: CallEnd): void {
    this.#lastRun = this.#lastRun
      .then(() => fn(...(args as never[])))
      .then((result) => {
        this.#hasReturned = true;
        returned(result);
      }, threw);
  }

  answered(call: number): void {
    if (call === INITIALIZER && !this.#hasReturned) endThread();
  }
}
