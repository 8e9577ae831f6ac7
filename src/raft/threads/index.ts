/** The Raft that is written with threads, which share its state under a lock and wait on conditions. */

export { newNode } from "./node.ts";
