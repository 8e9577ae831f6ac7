/** Saves a captured state as a snapshot, for both node implementations. */

import { warnOnce } from "../../runtime/options.ts";
import { StateNotBytesError, typeOf } from "../storage/captured-state.ts";
import type { Storage } from "../storage/storage.ts";
import type { SnapshotToSave } from "./pending-work.ts";

/** Returns false, after a warning, if the storage has refused the state. The caller must then keep the log. */
export async function saveSnapshot(
  storage: Storage,
  { description, capture: { encode } }: SnapshotToSave,
): Promise<boolean> {
  if (typeof encode !== "function")
    throw new TypeError(
      `the state machine's capture returned ${typeOf(encode)}; ` +
        "it must be synchronous, and return a function that produces the snapshot's bytes",
    );
  try {
    await storage.saveSnapshot(description, await encode());
    return true;
  } catch (error) {
    if (!(error instanceof StateNotBytesError)) throw error;
    warnOnce(
      `Raft: ${error.message}. No snapshot was saved, so the log is kept and grows until this is fixed.`,
      "GOROUTINE_KIT_SNAPSHOT_NOT_BYTES",
    );
    return false;
  }
}
