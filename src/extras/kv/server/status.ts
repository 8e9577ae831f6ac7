/** The state of a node for monitoring, as `GET /status` returns it. */

import type { NodeStatus } from "../../../raft/node/node.ts";
import type { NodeId, Role } from "../../../raft/rules/index.ts";
import type { PeerStatus } from "../../../raft/transport/tcp.ts";

/** A member of the cluster, as seen by the node that returns the status. */
export interface KvMember {
  /** The id of the node. */
  readonly node: NodeId;
  /** Voters elect the leader and commit entries; learners only receive them. */
  readonly kind: "voter" | "learner";
  /** Its address for other nodes; null if unknown. */
  readonly address: string | null;
  /** Its HTTP address; null if unknown. */
  readonly service: string | null;
  /** Its last report; null if it has sent none since it was last connected. */
  readonly report: NodeReport | null;
}

/** The status of a node, its store and its cluster. */
export interface KvStatus extends NodeStatus {
  /** The name of the cluster. */
  readonly cluster: string;
  /** The leader's HTTP address; null if unknown. */
  readonly leaderService: string | null;
  /** "needed" if clients must send a token. */
  readonly token: "needed" | "none";
  /** The id of the cluster; null if it has none yet. */
  readonly clusterId: string | null;
  /** The number of keys. */
  readonly keys: number;
  /** The size of all keys and values, in bytes, plus 256 bytes for each key. */
  readonly bytes: number;
  /** The maximum of `bytes`. Beyond it, keys can only be deleted. */
  readonly maxBytes: number;
  /** The number of client sessions. */
  readonly sessions: number;
  /** The number of open watches. */
  readonly watchers: number;
  /** The size of the changes that are not in a finished snapshot yet, in bytes. */
  readonly unsavedBytes: number;
  /** All members, including this node. */
  readonly members: readonly KvMember[];
  /** The connections to the other nodes. */
  readonly peers: readonly PeerStatus[];
}

/** The state of a node as it reports it to the others, so that the status of any node shows all of them. */
export interface NodeReport {
  readonly role: Role;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
}

const roles: readonly Role[] = ["follower", "preCandidate", "candidate", "leader"];

export function reportOn({
  role,
  term,
  lastIndex,
  commitIndex,
  appliedIndex,
}: NodeStatus): NodeReport {
  return { role, term, lastIndex, commitIndex, appliedIndex };
}

export function valueOfReport({ role, term, ...indexes }: NodeReport): unknown {
  return [roles.indexOf(role), term, indexes.lastIndex, indexes.commitIndex, indexes.appliedIndex];
}

/** Returns null if the value is not a report. */
export function readReport(value: unknown): NodeReport | null {
  if (!Array.isArray(value) || !value.every((each) => Number.isSafeInteger(each))) return null;
  const [number, term, lastIndex, commitIndex, appliedIndex] = value as readonly number[];
  const role = roles[number ?? -1];
  if (role === undefined || term === undefined || lastIndex === undefined) return null;
  if (commitIndex === undefined || appliedIndex === undefined) return null;
  return { role, term, lastIndex, commitIndex, appliedIndex };
}
