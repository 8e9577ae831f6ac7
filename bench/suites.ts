/** The suites of the comparison, in running order: the main question first. */

import type { Suite } from "../src/measure/suite.ts";
import { channelsSuite } from "./suites/channels/suite.ts";
import { coresSuite } from "./suites/cores/suite.ts";
import { everydaySuite } from "./suites/everyday/suite.ts";
import { parallelSuite } from "./suites/parallel/suite.ts";
import { raftSuite } from "./suites/raft/suite.ts";
import { smallRaftSuite } from "./suites/small-raft/suite.ts";
import { threadingSuite } from "./suites/threading/suite.ts";
import { weightSuite } from "./suites/weight/suite.ts";

export const SUITES: readonly Suite[] = [
  raftSuite,
  smallRaftSuite,
  coresSuite,
  channelsSuite,
  parallelSuite,
  threadingSuite,
  everydaySuite,
  weightSuite,
];

/** The time that the default run plans for, builds included. */
export const BUDGET_MS = 222_000;
/** The time at which it is stopped on a slow machine, so that the report is written within four minutes. */
export const LIMIT_MS = 233_000;
