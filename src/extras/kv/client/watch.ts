/**
 * A watch that continues on another node if its node fails.
 *
 * Invariants:
 * - On each node, it starts after the last change that it received, or after the last version up to which the
 *   previous node reported no other changes. So no change is lost or repeated.
 * - A watch without a starting version holds back the client's later requests until that version is known. Otherwise,
 *   in `watch(keys); set(key, value)`, the set could be applied first, and the watch would miss it. So the watch
 *   returns the changes of those requests, and every change that their reads have not seen.
 * - It fails if it has not started after the timeout, or if nodes keep refusing it for that long. Once started, it
 *   outlasts any time in which no node can be reached, such as a restart of the whole cluster.
 */

import { monotonicNow, startTimer } from "../../../runtime/time/clock.ts";
import { HistoryGoneError, KvInputError, KvTimeoutError, WatchLaggedError } from "../errors.ts";
import type { Response } from "../protocol.ts";
import { ChangeFeed, type Keys } from "../store/change-feed.ts";
import type { ClientCalls } from "./calls.ts";

const MAX_QUEUED = 65_536;

/**
 * Starts a watch after the version `since`; null means from now on. `onEnd` is called when it ends, and `onServed`
 * whenever a node confirms that it serves the watch.
 */
export function startWatch(
  calls: ClientCalls,
  keys: Keys,
  since: number | null,
  timeoutMs: number,
  onEnd: () => void,
  onServed?: () => void,
): ChangeFeed {
  let after = since;
  let clusterId: string | undefined;
  /** The time for which nodes have refused the watch since one served it, and the time of the last refusal. */
  let refused: { readonly forMs: number; readonly lastMs: number } | null = null;
  /** The id of the request for the first version, if a busy node has refused the watch. */
  let versionCall: number | null = null;
  /** True while a watch request is in flight that lets the node choose the starting version. */
  let isStartOpen = false;
  const timeOut = (reason: string) => feed.fail(new KvTimeoutError("watch", timeoutMs, reason));
  const starting = startTimer(timeoutMs, () => timeOut(calls.lastError));
  const feed: ChangeFeed = new ChangeFeed(keys, since ?? 0, MAX_QUEUED, () => {
    starting.stop();
    if (versionCall !== null) calls.end(versionCall);
    calls.end(id);
    calls.notify({ id, kind: "unwatch" });
    onEnd();
  });
  const id: number = calls.begin({
    order: since === null ? "barrier" : "overtakes",
    request: (number) => {
      isStartOpen = after === null;
      return { id: number, kind: "watch", keys, after, clusterId };
    },
    deferred: (message, reason) => {
      isStartOpen = false;
      // A node with too many watches still serves other requests, so these must not wait for the watch to start.
      if (after !== null) calls.lift(id);
      else if (reason === "busy")
        versionCall ??= readVersion(calls, (version) => {
          after ??= version;
          if (!isStartOpen || after === null) calls.lift(id);
        });
      // A long gap between two refusals is time in which the nodes were down, so only a part of it counts.
      const forMs =
        refused === null
          ? 0
          : refused.forMs + Math.min(monotonicNow() - refused.lastMs, timeoutMs / 3);
      refused = { forMs, lastMs: monotonicNow() };
      if (forMs >= timeoutMs) timeOut(message);
    },
    answered: (response) => {
      switch (response.kind) {
        case "watching":
          starting.stop();
          refused = null;
          clusterId = response.clusterId ?? clusterId;
          after = Math.max(after ?? 0, response.version);
          calls.lift(id);
          onServed?.();
          return false;
        case "change":
          after = response.change.version;
          feed.push(response.change);
          return false;
        default:
          feed.fail(errorOf(response, after ?? 0));
          return true;
      }
    },
  });
  return feed;
}

/**
 * Requests the current version of the store, which is null if the request is refused. Returns the
 * id of the request.
 */
function readVersion(calls: ClientCalls, onVersion: (version: number | null) => void): number {
  // The answer to any list has the version of the store. This prefix almost never matches a key.
  const list = { prefix: "\0", from: "", limit: 1, consistency: "quorum" } as const;
  return calls.begin({
    order: "overtakes",
    request: (id) => ({ id, kind: "list", ...list }),
    answered: (response) => {
      onVersion(response.kind === "entries" ? (response.version ?? null) : null);
      return true;
    },
  });
}

function errorOf(response: Response, after: number): Error {
  if (response.kind !== "refused")
    return new KvInputError(`unexpected response to a watch: ${response.kind}`);
  if (response.reason === "gone")
    return Object.assign(new HistoryGoneError(after), { message: response.message });
  if (response.reason === "lagged") return new WatchLaggedError();
  return new KvInputError(response.message);
}
