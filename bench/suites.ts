/** The suites of the comparison, in running order. */

import type { Suite } from "../src/cli/compare/rounds/suite.ts";
import { channelsSuite } from "./suites/channels/suite.ts";
import { parallelSuite } from "./suites/parallel/suite.ts";
import { raftSuite } from "./suites/raft/suite.ts";
import { threadingSuite } from "./suites/threading/suite.ts";

export const SUITES: readonly Suite[] = [channelsSuite, threadingSuite, parallelSuite, raftSuite];
