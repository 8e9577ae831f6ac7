/**
 * `npm run bench:raft`: measures the throughput, latency and failover of Raft clusters, and compares both
 * idioms with each other and with Go libraries. bench/README.md explains the method.
 */

import { runSuiteCommand } from "../../report/suite-command.ts";
import { raftSuite } from "./suite.ts";

await runSuiteCommand({
  suite: raftSuite,
  aliases: { "generators-event-loop": "csp-event-loop" },
});
