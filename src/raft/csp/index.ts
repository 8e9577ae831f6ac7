/** Raft in goroutines and channels. */

export { newGeneratorNode } from "./compat/old-names.ts";
export { newNode } from "./node.ts";
