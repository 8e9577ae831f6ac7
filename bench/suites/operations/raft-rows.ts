/** The cost of a commit on three nodes in memory, with the copies of each command and without them. */

import type { Program } from "../../harness/program.ts";
import { type Rows, summing } from "./row.ts";

const [IDS, CLIENTS, COMMITS] = [[1, 2, 3], 256, 51_200];

const commits =
  (sharesCommands: boolean): Program =>
  async (size) => {
    const { configurationOf } = await import("goroutine-kit/raft");
    const { newNode } = await import("goroutine-kit/raft/csp");
    const { MemoryDisk, MemoryStorage } = await import("goroutine-kit/raft/storage");
    const network = new (await import("goroutine-kit/raft/transport")).MemoryNetwork();
    // The nodes' time stops once node 1 leads. Otherwise, a pause of a busy machine would make it step down.
    let stopMs = Number.POSITIVE_INFINITY;
    const clock = { now: () => Math.min(performance.now(), stopMs), lastsMs: (ms: number) => ms };
    const nodes = IDS.map((id) => {
      let count = 0;
      return newNode({
        id,
        bootstrap: configurationOf(IDS),
        storage: new MemoryStorage(new MemoryDisk()),
        transport: network.endpoint(id),
        stateMachine: { apply: () => count++, capture: () => () => new Uint8Array(), restore() {} },
        electionTimeoutMs: id === 1 ? 100 : 10_000, // so node 1 leads
        heartbeatMs: 25,
        clock,
        sharesCommands,
      });
    });
    await Promise.all(nodes.map((node) => node.start()));
    const [leader] = nodes as [(typeof nodes)[number]];
    await leader.applied(1);
    stopMs = performance.now();
    const command = new Uint8Array(16);
    let sum = 0;
    const client = async () => {
      for (let i = 0; i < size / CLIENTS; i++) sum = (await leader.propose(command)) + sum;
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    await Promise.all(nodes.map((node) => node.stop()));
    return sum;
  };

export const RAFT_ROWS: Rows = new Map([
  ["raft/copied", summing(commits(false), COMMITS)],
  ["raft/shared", summing(commits(true), COMMITS)],
]);
