/** The refusal of a request that needs the leader, with the reason why there is none if the transport knows it. */

import { NotLeaderError } from "../errors.ts";
import { votersOf } from "../membership/configuration.ts";
import { currentConfiguration, type Raft } from "../raft.ts";

/** Keeps the message short in a large cluster. */
const MAX_NAMED_PEERS = 4;

export function notLeader(
  raft: Raft,
  reason: string = raft.leader === null ? unreachableVoters(raft) : "",
): NotLeaderError {
  return new NotLeaderError(raft.options.id, raft.role, raft.leader, reason);
}

/** Names the voters that the transport cannot reach, each with the cause. Returns "" if there are none. */
export function unreachableVoters(raft: Raft): string {
  const causes = votersOf(currentConfiguration(raft))
    .filter((node) => node !== raft.options.id)
    .flatMap((node) => raft.whyUnreachable(node) ?? []);
  const { length: more } = causes.splice(MAX_NAMED_PEERS);
  return causes.join("; ") + (more > 0 ? `; and ${more} more` : "");
}
