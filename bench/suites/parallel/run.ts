/**
 * `npm run bench:parallel`: compares channels, calls and computation between threads with MessagePort, worker
 * pools, Go and Python. bench/README.md explains the workloads and the method.
 */

import { runSuiteCommand } from "../../report/suite-command.ts";
import { aimsTable } from "./aims.ts";
import { REFERENCE } from "./roster.ts";
import { parallelSuite } from "./suite.ts";

await runSuiteCommand({ suite: parallelSuite, reference: REFERENCE, conclusion: aimsTable });
