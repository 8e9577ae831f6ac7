/**
 * The outcome of a simulation.
 *
 * Invariant: the first failure wins, also over a value that the program has returned before it,
 * until the verdict is closed.
 */

import { snapshot, withLeaks } from "../../runtime/diagnostics/report.ts";
import { PanicError } from "../../runtime/goroutines/panic.ts";
import type { AnyGoroutine } from "../../runtime/running.ts";
import { dumpOfRun } from "../errors/dump.ts";
import { UnhandledRejectionError } from "../errors/errors.ts";
import { type Origin, replay } from "../errors/origin.ts";
import type { Texts } from "./result-texts.ts";
import { CancelSites } from "./sites.ts";

/** The error is created where the caller awaits it, so that the stack trace leads there. */
export type Outcome<T> = { readonly value: T; texts?: Texts } | { readonly error: () => unknown };

export class Verdict<T> {
  readonly cancelSites: CancelSites = new CancelSites();
  readonly #origin: Origin;
  #outcome: Outcome<T> | null = null;
  #isClosed = false;

  constructor(origin: Origin) {
    this.#origin = origin;
  }

  /** Null until the program has returned or the run has failed. */
  get outcome(): Outcome<T> | null {
    return this.#outcome;
  }

  get isFinal(): boolean {
    return this.#isClosed || (this.#outcome !== null && "error" in this.#outcome);
  }

  returned(value: T): void {
    this.#outcome ??= { value };
  }

  /** Ignores all later failures. */
  close(): void {
    this.#isClosed = true;
  }

  fail(error: (origin: Origin) => unknown): void {
    if (!this.isFinal) this.#outcome = { error: () => error(this.#origin) };
  }

  /** Like `fail`, with a dump of the goroutines as they are now. */
  failWithDump(error: (origin: Origin, dump: string) => unknown): void {
    if (this.isFinal) return;
    const text = withLeaks(dumpOfRun(snapshot(false)));
    this.fail((origin) => error(origin, text));
  }

  panicked(goroutine: AnyGoroutine, cause: unknown): void {
    const sites = this.cancelSites.takeLinesFor(cause);
    this.fail((origin) => new PanicError(goroutine, cause, `${sites}\n(${replay(origin)})`));
  }

  rejected(reason: unknown, note?: string): void {
    const sites = this.cancelSites.takeLinesFor(reason);
    this.failWithDump(
      (origin, text) => new UnhandledRejectionError(origin, reason, text, note, sites),
    );
  }
}
