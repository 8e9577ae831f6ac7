/** The notice for a cluster that has no majority left. */

import { type Links, linkOf } from "./actions.ts";
import type { Moment } from "./recording.ts";

/** Returns the notice, or "" if a node can reach a majority. Only direct links count, since Raft relays nothing. */
export function missingMajority(
  moments: readonly Pick<Moment, "node" | "role">[],
  members: readonly number[],
  { cut }: Links,
): string {
  const needed = Math.floor(members.length / 2) + 1;
  const running = members.filter((id) => moments.find(({ node }) => node === id)?.role !== "down");
  const reach = (node: number) => running.filter((other) => !cut.has(linkOf(node, other))).length;
  if (running.some((node) => reach(node) >= needed)) return "";
  const why =
    running.length < needed
      ? `${running.length} ${running.length === 1 ? "has" : "have"} power`
      : "too many links are cut";
  return `No majority is left: it takes ${needed} of ${members.length}, and ${why}. No leader can be elected, and no new write can commit.`;
}
