// The two implementations of a Raft node, for tests that run with each.

import { newNode as newCspNode } from "../../src/raft/csp/node.ts";
import type { NodeOptions, RaftNode } from "../../src/raft/node/index.ts";
import { newNode as newThreadsNode } from "../../src/raft/threads/node.ts";

export type NewNode = <Answer>(options: NodeOptions<Answer>) => RaftNode<Answer>;

export const bothRafts: readonly (readonly [name: string, makeNode: NewNode])[] = [
  ["goroutines", newCspNode],
  ["threads", newThreadsNode],
];
