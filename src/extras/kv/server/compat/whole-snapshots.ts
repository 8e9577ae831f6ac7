/** Snapshots for a storage that was written for release 0.1, and so takes no chunks. */

import type { StateMachine } from "../../../../raft/node/node.ts";
import { wholeState } from "../../../../raft/storage/memory.ts";
import type { KvAnswer } from "../../store/commands.ts";
import type { KvStore } from "../../store/store.ts";

/** Wraps the store so that each snapshot is one array. */
export function capturedWhole(store: KvStore): StateMachine<KvAnswer> {
  return {
    apply: (command, index) => store.apply(command, index),
    restore: (state) => store.restore(state),
    capture() {
      const encode = store.capture();
      return () => wholeState(encode());
    },
  };
}
