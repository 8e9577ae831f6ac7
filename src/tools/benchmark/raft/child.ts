/** The measured process of `goroutine-kit compare`. */

import { EventLoopCluster } from "./event-loop.ts";
import { FaultyCluster } from "./faulty.ts";
import { measureAndExit } from "./process.ts";

await measureAndExit(
  async () => (settings) =>
    settings.loss === undefined ? new EventLoopCluster(settings) : new FaultyCluster(settings),
);
