/**
 * A watch that continues on another node if its node fails.
 *
 * Invariants:
 * - On each node, it starts after the last change that it received, or after the last version up to which the
 *   previous node reported no other changes. So no change is lost or repeated.
 * - It fails if it has not started after the timeout, or if nodes keep refusing it for that long. Once started, it
 *   outlasts any time in which no node can be reached, such as a restart of the whole cluster.
 */

import { now, startTimer } from "../../../runtime/clock.ts";
import { HistoryGoneError, KvInputError, KvTimeoutError, WatchLaggedError } from "../errors.ts";
import type { Response } from "../protocol.ts";
import { ChangeFeed, type Keys } from "../store/change-feed.ts";
import type { ClientCalls } from "./calls.ts";

const maxQueued = 65_536;

/** Starts a watch after the version `since`; null means from now on. `onEnd` is called when it ends. */
export function startWatch(
  calls: ClientCalls,
  keys: Keys,
  since: number | null,
  timeoutMs: number,
  onEnd: () => void,
): ChangeFeed {
  let after = since;
  let clusterId: string | undefined;
  /** The time for which nodes have refused the watch since one served it, and the time of the last refusal. */
  let refused: { readonly forMs: number; readonly lastMs: number } | null = null;
  const timeOut = (reason: string) => feed.fail(new KvTimeoutError("watch", timeoutMs, reason));
  const starting = startTimer(timeoutMs, () => timeOut(calls.lastError));
  const feed: ChangeFeed = new ChangeFeed(keys, since ?? 0, maxQueued, () => {
    starting.stop();
    calls.end(id);
    calls.notify({ id, kind: "unwatch" });
    onEnd();
  });
  const id = calls.begin({
    request: (number) => ({ id: number, kind: "watch", keys, after, clusterId }),
    deferred: (message) => {
      // A long gap between two refusals is time in which the nodes were down, so only a part of it counts.
      const forMs =
        refused === null ? 0 : refused.forMs + Math.min(now() - refused.lastMs, timeoutMs / 3);
      refused = { forMs, lastMs: now() };
      if (forMs >= timeoutMs) timeOut(message);
    },
    answered: (response) => {
      switch (response.kind) {
        case "watching":
          starting.stop();
          refused = null;
          clusterId = response.clusterId ?? clusterId;
          after = Math.max(after ?? 0, response.version);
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

function errorOf(response: Response, after: number): Error {
  if (response.kind !== "refused")
    return new KvInputError(`unexpected response to a watch: ${response.kind}`);
  if (response.reason === "gone")
    return Object.assign(new HistoryGoneError(after), { message: response.message });
  if (response.reason === "lagged") return new WatchLaggedError();
  return new KvInputError(response.message);
}
