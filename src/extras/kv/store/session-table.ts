/**
 * The client sessions of a store. They can hold millions of responses, so neither a capture nor a restore copies them
 * all in one time slice.
 *
 * Invariant: a session that a capture shares is replaced by a copy before it changes.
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
  /** The sessions that were copied since the last capture. */
  #unshared: WeakSet<object> = new WeakSet();

  /** Returns the table of a snapshot. Yields to the event loop now and then. */
  static async of(images: Iterable<SessionImage>): Promise<SessionTable> {
    const table = new SessionTable();
    const slice = new WorkSlice();
    for (const { id, firstUnacknowledged, responses } of images) {
      table.all.byId.set(id, { firstUnacknowledged, responses: new Map(responses) });
      if (slice.isOver) await slice.next();
    }
    return table;
  }

  /** Must be called before a session changes. */
  own(id: number): void {
    const session = this.all.byId.get(id);
    if (session === undefined || this.#unshared.has(session)) return;
    const copy = { ...session, responses: new Map(session.responses) };
    this.all.byId.set(id, copy);
    this.#unshared.add(copy);
  }

  /** Returns the sessions of this moment, for one reader. */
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
