/**
 * The announcement: a JSON text in the no-op that begins a term, with two facts that no other entry holds.
 *
 * - The *founders*, until the members first change. They come from `bootstrap`, so a founder that has lost its disk and
 *   restarts with `noConfiguration` would be refilled without learning that it is a voter, and could never lead.
 * - The *origin*, a random name that the first leader gives its cluster (origin.ts).
 *
 *     {"origin":"1+mxk3f9a2.a9e3","founders":{"voters":[1,2,3]}}
 *
 * Every leader announces both, so they also reach a log that began without them. Snapshots keep them.
 *
 * Invariants:
 * - An announcement never replaces a configuration that has voters.
 * - One that is too large for the transport or the storage is divided among consecutive no-ops.
 */

import { isBytes } from "../bytes.ts";
import { appendOwn } from "../clients/propose.ts";
import type { Raft } from "../raft.ts";
import { type Entry, lastIndex } from "../replication/log.ts";
import {
  type Configuration,
  checkConfiguration,
  inForce,
  noConfiguration,
} from "./configuration.ts";
import { adoptOriginOf, newOrigin, noteOrigin } from "./origin.ts";

export interface Announcement {
  readonly origin: string;
  readonly founders?: Configuration;
}

/** The last byte of an announcement. The receipt of a forwarded batch, which is a no-op too, ends with a digit. */
const CLOSING_BRACE = 0x7d;

/** Appends the no-op with which a new leader begins its term. */
export function announce(raft: Raft): void {
  const origin = raft.origin ?? newOrigin(raft);
  const { index, configuration } = inForce(raft.history);
  const announcement: Announcement = raft.decisions.announcesFounders(index)
    ? { origin, founders: configuration }
    : { origin };
  const data = new TextEncoder().encode(JSON.stringify(announcement, omitEmpty));
  const step = Math.max(1, raft.maxEntryBytes);
  for (let at = 0; at < data.length; at += step) appendOwn(raft, "noop", data.slice(at, at + step));
  noteOrigin(raft, origin, lastIndex(raft.log));
}

/** Leaves out the fields of a configuration that are as in `noConfiguration`. */
function omitEmpty(_name: string, value: unknown): unknown {
  return value === false || (Array.isArray(value) && value.length === 0) ? undefined : value;
}

/** Adopts the announcement that ends with `entries[at]`, if there is one. */
export function noteAnnouncement(raft: Raft, entries: readonly Entry[], at: number): void {
  const announcement = announcementAt(entries, at);
  if (announcement === null) return;
  const { origin, founders } = announcement;
  noteOrigin(raft, origin, (entries[at] as Entry).index);
  if (founders !== undefined && raft.history[0]?.configuration.voters.length === 0)
    raft.history[0] = { index: 0, configuration: founders };
}

/** Adopts what the snapshot and the log announce, after a start or once the origin's entry was removed. */
export function recallAnnouncements(raft: Raft): void {
  const { log, snapshot } = raft;
  adoptOriginOf(raft, snapshot);
  for (let at = 0; at < log.entries.length; at++) noteAnnouncement(raft, log.entries, at);
}

/** Returns the announcement that ends with `entries[at]`, or null if there is none. */
export function announcementAt(entries: readonly Entry[], at: number): Announcement | null {
  const { kind, term, data } = entries[at] as Entry;
  // A custom transport or storage may have dropped the data of a no-op.
  if (kind !== "noop" || !isBytes(data) || data.at(-1) !== CLOSING_BRACE) return null;
  let first = at;
  while (entries[first - 1]?.term === term) first--;
  const decoder = new TextDecoder();
  try {
    const parts = entries.slice(first, at + 1).map((entry) => decoder.decode(entry.data));
    const { origin, founders } = JSON.parse(parts.join("")) as Announcement;
    if (typeof origin !== "string") return null;
    if (founders === undefined) return { origin };
    return { origin, founders: checkConfiguration({ ...noConfiguration, ...founders }) };
  } catch {
    // These parts are not the whole text: more will follow, or a snapshot has replaced the first.
    return null;
  }
}
