/**
 * Errors of requests to a node. Requests can also fail with errors of the rules: NotLeaderError,
 * TransferInProgressError, LimitError, ChangePendingError and ConfigurationError. After these, nothing has
 * changed.
 */

import { RefusedError } from "../rules/index.ts";

/**
 * The node is not running: it was not started, was stopped, or has failed. `cause` is the error it failed
 * with.
 */
export class NotRunningError extends Error {
  override readonly name = "NotRunningError";

  constructor(id: number, why: "not started" | "stopped", cause?: unknown) {
    super(`node ${id} is ${why}${cause === undefined ? "" : " because it has failed"}`, { cause });
  }
}

/**
 * The node cannot tell whether the command will be applied, for example because it lost its leadership or stopped. To
 * retry safely, give the command an id by which the state machine recognizes it (thesis 6.3).
 */
export class OutcomeUnknownError extends Error {
  override readonly name = "OutcomeUnknownError";

  /** @param why what the node did, such as "stopped". */
  constructor(why: string, detail = "") {
    super(
      `the node ${why} before the outcome was known; the request may still take effect${detail && `; ${detail}`}`,
    );
  }
}

/** A new voter did not catch up with the log: it is down or too slow, stores nothing, or was removed. */
export class CatchUpError extends RefusedError {
  override readonly name = "CatchUpError";

  /** @param why what the new voter did, such as "was removed". */
  constructor(node: number, why: string) {
    super(`node ${node} ${why}`);
  }
}

/** The read was not served, because the leader could not be confirmed in time. It can be retried. */
export class ReadAbandonedError extends Error {
  override readonly name = "ReadAbandonedError";

  constructor(id: number, detail = "") {
    super(
      `node ${id} could not confirm the leader in time; retry, perhaps on another node${detail && `; ${detail}`}`,
    );
  }
}

/** The target of a leadership transfer did not become leader: it is down, or its log is too far behind. */
export class TransferFailedError extends Error {
  override readonly name = "TransferFailedError";

  constructor(target: number, leader: number | null) {
    const who = leader === null ? "the leader is not known" : `the leader is node ${leader}`;
    super(`node ${target} did not become leader; ${who}`);
  }
}

/** `start` was called twice. */
export class StartedTwiceError extends Error {
  override readonly name = "StartedTwiceError";

  constructor(id: number) {
    super(`node ${id} was already started; make a new node to start it again`);
  }
}
