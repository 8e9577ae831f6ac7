/**
 * A watch that continues on another node if its node fails.
 *
 * Invariant: on each node, it starts after the last change that it received, or after the last version up to
 * which the previous node reported no other changes. So no change is lost or repeated.
 */

import { HistoryGoneError, KvInputError, WatchLaggedError } from "../errors.ts";
import type { Response } from "../protocol.ts";
import { ChangeFeed, type Keys } from "../store/change-feed.ts";
import type { ClientCalls } from "./calls.ts";

const maxQueued = 65_536;

/** Starts a watch after the version `since`; null means from now on. `onEnd` is called when it ends. */
export function startWatch(
  calls: ClientCalls,
  keys: Keys,
  since: number | null,
  onEnd: () => void,
): ChangeFeed {
  let after = since;
  const feed = new ChangeFeed(keys, since ?? 0, maxQueued, () => {
    calls.end(id);
    calls.notify({ id, kind: "unwatch" });
    onEnd();
  });
  const id = calls.begin({
    request: (number) => ({ id: number, kind: "watch", keys, after }),
    answered: (response) => {
      switch (response.kind) {
        case "watching":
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
  if (response.reason === "gone") return new HistoryGoneError(after);
  if (response.reason === "lagged") return new WatchLaggedError();
  return new KvInputError(response.message);
}
