/**
 * The way in which a node has ended, for both implementations.
 *
 * Invariant: a failure is never lost. `start`, `ended` or `stop` throws it, or else it is reported like that of an
 * errgroup for which nobody has waited. A removal from the cluster is no failure.
 */

import {
  type Failure,
  noteFailure,
  noteWait,
} from "../../runtime/diagnostics/unreported-errors.ts";
import { type NodeId, RemovedError } from "../rules/index.ts";

export class Outcome {
  #failure: Failure | null = null;
  #isAwaited = false;

  /** The first error; undefined if there is none. */
  get error(): unknown {
    return this.#failure?.error;
  }

  /** Records a failure, unless there is an earlier one. */
  fail(failure: Failure | null): void {
    this.#failure ??= failure;
  }

  /** Records that a caller waits for the end, and so will get the error. */
  noteAwaited(): void {
    this.#isAwaited = true;
    if (this.#failure !== null) noteWait(this.#failure);
  }

  /** Called once a node that has run has ended. The program can still get the error through `node`. */
  reportUnlessAwaited(node: { readonly id: NodeId }): void {
    if (this.#failure === null || this.#isAwaited || this.error instanceof RemovedError) return;
    const heading = `Raft node ${node.id} has failed, and nobody has called its ended() or stop()`;
    noteFailure(node, this.#failure, heading);
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.error;
  }
}
