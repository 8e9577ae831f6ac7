/**
 * `AbortSignal.timeout` in virtual time.
 *
 * In Node, such a timeout does not keep the process alive. So it fires only while another timer is pending, or while `main`
 * runs and an operation of the library waits for it.
 */

import { parkedWaits } from "../../src/runtime/diagnostics/report.ts";
import { hasTimeout } from "../../src/runtime/platform/event-loop.ts";
import { startTimer } from "../../src/runtime/time/clock.ts";

interface Surroundings {
  /** The number of pending timers of the program. */
  timerCount(): number;
  hasMain(): boolean;
  doubt(reason: string): void;
}

export class Signals {
  readonly #process: Surroundings;
  #pending = 0;
  /** The timeouts for which the library has waited. */
  readonly #awaited = new Set<AbortSignal>();

  constructor(process: Surroundings) {
    this.#process = process;
  }

  readonly timeout = (ms: number): AbortSignal => {
    if (ms >>> 0 !== ms || ms >= 2 ** 31)
      this.#process.doubt(`calls AbortSignal.timeout(${ms}), which Node refuses or warns of`);
    const controller = new AbortController();
    this.#pending++;
    startTimer(Math.max(ms, 1), () => this.#expire(controller));
    return whenAwaited(controller.signal, () => this.#awaited.add(controller.signal));
  };

  readonly any = (signals: AbortSignal[]): AbortSignal =>
    whenAwaited(AbortSignal.any(signals), () => signals.forEach(hasTimeout));

  #expire(controller: AbortController): void {
    const isAlive = this.#process.timerCount() > --this.#pending;
    if (!isAlive && !(this.#process.hasMain() && this.#awaited.size > 0)) return;
    const waits = parkedWaits().length;
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
    if (isAlive || (this.#awaited.has(controller.signal) && parkedWaits().length < waits)) return;
    this.#process.doubt("has an AbortSignal.timeout for which Node may not wait");
  }
}

/** The library reads Node's mark of a timeout when it begins to wait for a signal. */
function whenAwaited(signal: AbortSignal, listener: () => unknown): AbortSignal {
  return Object.defineProperty(signal, Symbol("kTimeout"), { get: () => void listener() });
}
