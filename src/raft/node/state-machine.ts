/**
 * The interface of a replicated state machine (Raft paper 2).
 *
 * The node never makes two of these calls at the same time. If one throws, the node fails, since replicas
 * that continued after an error could diverge.
 */

import type { StateBytes } from "../storage/storage.ts";

/** A state machine that a cluster replicates. */
export interface StateMachine<Answer> {
  /**
   * Applies a committed command. Its log index is higher than that of the previous command. The return value
   * is the answer to the caller of `propose`. Must be deterministic: the result may depend only on the state
   * and the command, not on a clock or random numbers.
   */
  apply(command: Uint8Array, index: number): Answer;

  /**
   * Captures the current state and returns at once. The returned function is called once, later, and encodes
   * the captured state, while the state machine keeps applying commands. It may return the bytes in pieces,
   * so that the node can do other work in between.
   */
  capture(): () => StateBytes | PromiseLike<StateBytes>;

  /**
   * Replaces the state with the encoded one. If that takes long, return a promise and yield to the event loop
   * now and then. Until it resolves, the node makes no other call, but your own reads of the state machine
   * may still come.
   */
  restore(state: Uint8Array): void | Promise<void>;

  /**
   * If present, called instead of `restore`, with the state in pieces. So it can be larger than one array, which has
   * at most 4 GiB on Node 20. If `pieces` throws, reject with that error and leave the state unchanged.
   */
  restoreFrom?(pieces: AsyncIterable<Uint8Array>): Promise<void>;
}
