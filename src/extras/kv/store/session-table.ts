/**
 * The client sessions of a store, kept copy-on-write. They can hold millions of responses, too many to copy in one time
 * slice when the store saves its state.
 *
 * That state is called an image (image.ts), and is what a snapshot or a backup contains. `capture` provides the
 * sessions for an image. It copies only references, so the capture shares the session objects with this table, and is
 * encoded bit by bit while further commands are applied. Suppose that one of these commands belongs to session 7. The
 * store first calls `own(7)`, which puts a copy of that session into the table. The command changes the copy, and the
 * capture keeps the original.
 *
 * Invariant: a session that a capture may share is replaced by a copy before it changes.
 */

import { newSessions, type Sessions } from "../../../raft/rules/index.ts";
import { WorkSlice } from "../../../raft/storage/work-slice.ts";
import type { KvOutcome } from "./commands.ts";
import type { SessionImage } from "./image.ts";

/** The effect of commands depends on these limits, so they must be the same on all nodes and never change. */
export const sessionLimits = { maxSessions: 65_536, maxResponses: 1_024 } as const;

export class SessionTable {
  readonly all: Sessions<KvOutcome> = newSessions(
    sessionLimits.maxSessions,
    sessionLimits.maxResponses,
  );
  /** The sessions that were copied since the last capture, so that no capture refers to them. */
  #unshared: WeakSet<object> = new WeakSet();

  /** Builds a table from the sessions of an image. Yields to the event loop now and then. */
  static async of(images: Iterable<SessionImage>): Promise<SessionTable> {
    const table = new SessionTable();
    const slice = new WorkSlice();
    for (const { id, firstUnacknowledged, responses } of images) {
      table.all.byId.set(id, { firstUnacknowledged, responses: new Map(responses) });
      if (slice.isOver) await slice.next();
    }
    return table;
  }

  /** Replaces the session by a copy, if a capture may share it. Must be called before a session changes. */
  own(id: number): void {
    const session = this.all.byId.get(id);
    if (session === undefined || this.#unshared.has(session)) return;
    const copy = { ...session, responses: new Map(session.responses) };
    this.all.byId.set(id, copy);
    this.#unshared.add(copy);
  }

  /** Returns the sessions as they are at this moment. The result can be iterated only once. */
  capture(): Iterable<SessionImage> {
    this.#unshared = new WeakSet();
    return imagesOf([...this.all.byId.keys()], [...this.all.byId.values()]);
  }
}

type Session = NonNullable<ReturnType<Sessions<KvOutcome>["byId"]["get"]>>;

function* imagesOf(ids: readonly number[], sessions: readonly Session[]): Iterable<SessionImage> {
  for (const [at, { firstUnacknowledged, responses }] of sessions.entries())
    yield { id: ids[at] as number, firstUnacknowledged, responses: [...responses] };
}
