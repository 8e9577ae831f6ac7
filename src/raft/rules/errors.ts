/**
 * The errors of the rules, one class each. All are thrown before any state has changed, so the caller may
 * catch them and continue.
 *
 * There are two families. A RefusedError rejects a request that may succeed later or on another node: this
 * node is not the leader, or a limit has been reached. A BadInputError rejects input that is never valid,
 * such as a malformed message or an impossible option.
 *
 * Two errors belong to neither, and the node must stop after them. A BrokenSafetyError means that a guarantee
 * of Raft no longer holds, because storage was lost or two clusters share node ids. A RemovedError means that
 * the node is no longer a member.
 */

export class RefusedError extends Error {
  override name = "RefusedError";
}

export class BadInputError extends Error {
  override name = "BadInputError";
}

export class BrokenSafetyError extends Error {
  override name = "BrokenSafetyError";
}

/** The node has been removed from the cluster and must stop. */
export class RemovedError extends Error {
  override name = "RemovedError";

  constructor(node: number, index: number) {
    super(`node ${node} was removed from the cluster by the configuration at log index ${index}`);
  }
}

/**
 * The operation needs the leader. `leader` is the node to ask instead, or null if this node does not know it.
 */
export class NotLeaderError extends RefusedError {
  override name = "NotLeaderError";
  /** The leader as far as this node knows; null if unknown. */
  readonly leader: number | null;

  constructor(node: number, role: string, leader: number | null, reason = "") {
    const where = leader === null ? "the leader is not known" : `the leader is node ${leader}`;
    super(`node ${node} is a ${role}, not the leader; ${where}${reason && `; ${reason}`}`);
    this.leader = leader;
  }
}

/** The leader is transferring its leadership and accepts no proposals meanwhile (thesis 3.10). */
export class TransferInProgressError extends RefusedError {
  override name = "TransferInProgressError";

  constructor(target: number) {
    super(`leadership is being transferred to node ${target}; retry once that has finished`);
  }
}

/** A limit would be exceeded. */
export class LimitError extends RefusedError {
  override name = "LimitError";
  /** The value that exceeds the limit. */
  readonly value: number;
  /** The limit. */
  readonly limit: number;

  constructor(what: string, value: number, limit: number) {
    super(`${what}: ${value} is over the limit of ${limit}`);
    this.value = value;
    this.limit = limit;
  }
}

/**
 * A membership change cannot start yet: another one is in progress, or the leader has not committed an entry
 * of its own term.
 */
export class ChangePendingError extends RefusedError {
  override name = "ChangePendingError";
}

/** After the change, no majority of the voters would be alive, and nothing could be committed. */
export class NoLiveMajorityError extends RefusedError {
  override name = "NoLiveMajorityError";
}

/** No other voter is alive to take over the leadership. */
export class NoSuccessorError extends RefusedError {
  override name = "NoSuccessorError";
}

/** A configuration is invalid, or the change to it skips a step that safety requires. */
export class ConfigurationError extends BadInputError {
  override name = "ConfigurationError";
}

/** An option is out of range. */
export class OptionError extends BadInputError {
  override name = "OptionError";
}

/** A message is malformed, addressed to another node, or one that no correct node would send. */
export class MessageError extends BadInputError {
  override name = "MessageError";
}

/** An index, a time or the number of a write is out of range. */
export class RangeOfStateError extends BadInputError {
  override name = "RangeOfStateError";
}
