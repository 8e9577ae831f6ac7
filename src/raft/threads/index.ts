/** The Raft that is written with threads, which share its state under a lock and wait on conditions. */

export { newNode } from "./node.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type * from "../node/signature-types.ts";
