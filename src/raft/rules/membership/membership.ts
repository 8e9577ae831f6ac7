/**
 * The steps from one configuration to the next, as functions of plain data: single-server changes (thesis
 * 4.1), and entering and leaving joint consensus (Raft paper 6, thesis 4.3). reconfiguration.ts decides when
 * a change may start.
 *
 * Invariants:
 * - Results pass `checkConfiguration`. Arguments are not modified.
 * - simpleChange changes the vote of at most one node, so every majority before the change overlaps with
 *   every majority after it (thesis 4.1).
 * - Changes are idempotent: adding a voter twice is the same as adding it once.
 */

import { ConfigurationError } from "../errors.ts";
import {
  ascending,
  type Configuration,
  checkConfiguration,
  isJoint,
  type NodeId,
} from "./configuration.ts";

/** A change of one node: make it a voter, make it a learner, or remove it. */
export interface MembershipChange {
  /** The change. */
  readonly kind: "addVoter" | "addLearner" | "remove";
  /** The node's id. */
  readonly node: NodeId;
}

/** The way to leave a joint configuration: by the leader on its own once it is committed, or on request. */
export type Leaving = "automatic" | "explicit";

/**
 * Returns the configuration after the changes, without a joint phase.
 *
 * @throws {ConfigurationError} if the vote of more than one node changes, no voter is left, or a joint
 *   configuration is in force.
 */
export function simpleChange(
  configuration: Configuration,
  changes: readonly MembershipChange[],
): Configuration {
  if (isJoint(configuration))
    throw new ConfigurationError("a joint configuration must be left before the next change");
  const changed = applyChanges(configuration, changes);
  const altered = difference(configuration.voters, changed.voters);
  if (altered.length > 1)
    throw new ConfigurationError(
      `nodes ${altered.join(" ")} would gain or lose their vote in one step; ` +
        "more than one needs joint consensus",
    );
  return changed;
}

/** Reports whether the vote of more than one node changes, which is safe only with joint consensus. */
export function needsJoint(
  configuration: Configuration,
  changes: readonly MembershipChange[],
): boolean {
  const changed = applyChanges(configuration, changes);
  return difference(configuration.voters, changed.voters).length > 1;
}

/**
 * Returns the voters after the changes, whether or not these need a joint phase.
 *
 * @throws {ConfigurationError} if no voter is left.
 */
export function votersAfter(
  configuration: Configuration,
  changes: readonly MembershipChange[],
): readonly NodeId[] {
  return applyChanges(configuration, changes).voters;
}

/**
 * Returns the joint configuration (C-old,new) for the changes.
 *
 * @throws {ConfigurationError} if a joint configuration is already in force, there are no voters yet, or none
 *   would be left.
 */
export function enterJoint(
  configuration: Configuration,
  changes: readonly MembershipChange[],
  leaving: Leaving,
): Configuration {
  if (isJoint(configuration))
    throw new ConfigurationError("a joint configuration is already in force");
  if (configuration.voters.length === 0)
    throw new ConfigurationError("a configuration without voters cannot become joint");
  return applyChanges(
    { ...configuration, outgoing: configuration.voters, autoLeave: leaving === "automatic" },
    changes,
  );
}

/**
 * Returns the new configuration (C-new) of a joint one.
 *
 * @throws {ConfigurationError} if the configuration is not joint.
 */
export function leaveJoint(configuration: Configuration): Configuration {
  if (!isJoint(configuration)) throw new ConfigurationError("the configuration is not joint");
  return checkConfiguration({
    voters: configuration.voters,
    outgoing: [],
    learners: ascending([...configuration.learners, ...configuration.learnersNext]),
    learnersNext: [],
    autoLeave: false,
  });
}

/** Applies the changes in order. In a joint configuration they affect only the new half. */
function applyChanges(
  configuration: Configuration,
  changes: readonly MembershipChange[],
): Configuration {
  const outgoing = configuration.outgoing;
  const voters = new Set(configuration.voters);
  const learners = new Set(configuration.learners);
  const learnersNext = new Set(configuration.learnersNext);
  for (const { kind, node } of changes) {
    voters.delete(node);
    learners.delete(node);
    learnersNext.delete(node);
    if (kind === "addVoter") voters.add(node);
    else if (kind === "addLearner") (outgoing.includes(node) ? learnersNext : learners).add(node);
    else if (kind !== "remove")
      throw new ConfigurationError(`"${String(kind)}" for node ${node} is not a membership change`);
  }
  if (voters.size === 0) throw new ConfigurationError("the change would leave no voter");
  return checkConfiguration({
    voters: ascending(voters),
    outgoing,
    learners: ascending(learners),
    learnersNext: ascending(learnersNext),
    autoLeave: configuration.autoLeave,
  });
}

/** Returns the nodes that are in only one of the lists. */
function difference(one: readonly NodeId[], other: readonly NodeId[]): NodeId[] {
  return [
    ...one.filter((node) => !other.includes(node)),
    ...other.filter((node) => !one.includes(node)),
  ];
}
