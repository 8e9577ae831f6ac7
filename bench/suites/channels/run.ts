/**
 * `npm run bench:channels`: compares channels, select, goroutines and locks with other libraries, Go and
 * Python. bench/README.md explains the workloads and the method.
 */

import { runSuiteCommand } from "../../report/suite-command.ts";
import { aimsTable } from "./aims.ts";
import { REFERENCE } from "./roster.ts";
import { channelsSuite } from "./suite.ts";

await runSuiteCommand({ suite: channelsSuite, reference: REFERENCE, conclusion: aimsTable });
