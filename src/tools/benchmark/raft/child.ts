/** The measured process of `goroutine-kit compare`. */

import { newLoopCluster } from "./loop-cluster.ts";
import { measureAndExit } from "./process.ts";

await measureAndExit(async () => newLoopCluster);
