/** Saves a captured state as a snapshot, for both node implementations. */

import { typeOf } from "../storage/captured-state.ts";
import type { Storage } from "../storage/storage.ts";
import type { SnapshotToSave } from "./pending-work.ts";

/** @throws {TypeError} if the state is not bytes. The node then fails, and keeps its log. */
export async function saveSnapshot(
  storage: Storage,
  { description, capture: { encode } }: SnapshotToSave,
): Promise<void> {
  if (typeof encode !== "function")
    throw new TypeError(
      `the state machine's capture returned ${typeOf(encode)}; ` +
        "it must be synchronous, and return a function that produces the snapshot's bytes",
    );
  await storage.saveSnapshot(description, await encode());
}
