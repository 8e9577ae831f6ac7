/**
 * Watches as server-sent events. The id of an event is a version, from which a client can continue.
 *
 * Invariant: a change is encoded once, however many watches send it.
 */

import type { Refusal } from "../refusals.ts";
import type { Change } from "../store/change-feed.ts";

export const eventStreamHeaders = {
  "content-type": "text/event-stream",
  "cache-control": "no-store",
} as const;

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns an entry or change for JSON. The value becomes text if it is valid UTF-8, otherwise base64. */
export function jsonOf({ key, version, value }: Change): object {
  if (value === null) return { key, version, deleted: true };
  try {
    return { key, version, value: utf8.decode(value) };
  } catch {
    return {
      key,
      version,
      base64: Buffer.from(value.buffer, value.byteOffset, value.length).toString("base64"),
    };
  }
}

const events: WeakMap<Change, Uint8Array> = new WeakMap();

export function changeEvent(change: Change): Uint8Array {
  let event = events.get(change);
  if (event === undefined) {
    const kind = change.value === null ? "delete" : "set";
    event = Buffer.from(
      `id: ${change.version}\nevent: ${kind}\ndata: ${JSON.stringify(jsonOf(change))}\n\n`,
    );
    events.set(change, event);
  }
  return event;
}

/** The last event of a watch that has failed. */
export function errorEvent({ reason, message }: Refusal): string {
  return `event: error\ndata: ${JSON.stringify({ error: reason, message })}\n\n`;
}
