/** The measured process of `goroutine-kit compare`. */

import { EventLoopCluster } from "./event-loop.ts";
import { measureAndExit } from "./process.ts";

await measureAndExit(async () => (settings) => new EventLoopCluster(settings));
