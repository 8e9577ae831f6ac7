/**
 * `npm run bench:channels`: compares channels, select, goroutines and locks with other libraries, Go and
 * Python. bench/README.md explains the workloads and the method.
 */

import { runSuiteCommand } from "../../report/suite-command.ts";
import { AIMS } from "./aims.ts";
import { channelsSuite } from "./suite.ts";

await runSuiteCommand({ suite: channelsSuite, aims: AIMS });
