/** The lists of suites. */

import type { Benchmark } from "../src/measure/report/presentation.ts";
import type { Suite } from "../src/measure/suite.ts";
import { channelsSuite } from "./suites/channels/suite.ts";
import { coresSuite } from "./suites/cores/suite.ts";
import { electionsSuite } from "./suites/elections/suite.ts";
import { everydaySuite } from "./suites/everyday/suite.ts";
import { microSuite } from "./suites/micro/suite.ts";
import { natsSuite } from "./suites/nats/suite.ts";
import { operationsSuite } from "./suites/operations/suite.ts";
import { parallelSuite } from "./suites/parallel/suite.ts";
import { lossSuite } from "./suites/raft/loss/suite.ts";
import { raftPeers, raftSuite } from "./suites/raft/suite.ts";
import { loadSuite, raftSweep } from "./suites/raft/sweep.ts";
import { scaleSuite } from "./suites/small-raft/scale/suite.ts";
import { smallRaftPeers, smallRaftSuite } from "./suites/small-raft/suite.ts";
import { smallRaftSweep } from "./suites/small-raft/sweep.ts";
import { threadingSuite } from "./suites/threading/suite.ts";
import { weightSuite } from "./suites/weight/suite.ts";

/** Only the reference run measures this suite. `npm run bench` has `--rate` instead. */
export const fixedRates: Benchmark = loadSuite([10_000, 50_000, 200_000, 500_000, 2_000_000]);

/** The suites of `npm start` and of the reference run, in running order: the main question first. */
export const SUITES: readonly Suite[] = [
  raftSuite,
  smallRaftSuite,
  coresSuite,
  channelsSuite,
  parallelSuite,
  threadingSuite,
  everydaySuite,
  weightSuite,
  electionsSuite,
  scaleSuite,
  fixedRates,
];

/** The suites of `npm run bench`. The first is its default. */
export const BENCHMARKS: readonly Benchmark[] = [
  raftSweep,
  smallRaftSweep,
  raftPeers,
  smallRaftPeers,
  ...SUITES.filter((suite) => ![raftSuite, smallRaftSuite, fixedRates].includes(suite)),
  lossSuite,
  operationsSuite,
  microSuite,
  natsSuite,
];

/** The time that the default run plans for, builds included. */
export const BUDGET_MS = 222_000;
/** The time at which it is stopped on a slow machine, so that the report is written within four minutes. */
export const LIMIT_MS = 233_000;
