import type { ClusterSettings } from "./cluster.ts";
import { EventLoopCluster } from "./event-loop.ts";
import { FaultyCluster } from "./faulty.ts";

/** Returns a cluster on one event loop, which is faulty if the settings have a `loss`. */
export function newLoopCluster(settings: ClusterSettings): EventLoopCluster {
  return new (settings.loss === undefined ? EventLoopCluster : FaultyCluster)(settings);
}
