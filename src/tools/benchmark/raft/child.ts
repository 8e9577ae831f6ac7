/** The measured process of `goroutine-kit compare`. */

import { newLoopCluster } from "./faulty.ts";
import { measureAndExit } from "./process.ts";

await measureAndExit(async () => newLoopCluster);
