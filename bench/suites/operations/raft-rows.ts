/** The cost of a commit on three nodes in memory: in both Rafts, and without the copies of each command. */

import { type Row, type Rows, summing } from "./row.ts";

const [IDS, CLIENTS, COMMITS] = [[1, 2, 3], 256, 5_120];

type Style = "csp" | "threads";

/** Starts a cluster and returns its leader, whose result for a command is the number of commands before it. */
async function startCluster(style: Style, sharesCommands: boolean) {
  const { configurationOf } = await import("goroutine-kit/raft");
  const { newNode } = await (style === "csp"
    ? import("goroutine-kit/raft/csp")
    : import("goroutine-kit/raft/threads"));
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
  return leader;
}

/** An election would take longer than a slice, so one cluster serves all runs of the process. */
function commits(style: Style, sharesCommands: boolean): Row {
  let cluster: ReturnType<typeof startCluster> | undefined;
  let committed = 0;
  return summing(async (size) => {
    const leader = await (cluster ??= startCluster(style, sharesCommands));
    const command = new Uint8Array(16);
    let sum = 0;
    const client = async () => {
      for (let i = 0; i < size / CLIENTS; i++)
        sum = (await leader.propose(command)) - committed + sum;
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    committed += size;
    return sum;
  }, COMMITS);
}

export const RAFT_ROWS: Rows = new Map([
  ["raft/copied", commits("csp", false)],
  ["raft/shared", commits("csp", true)],
  ["raft/threads", commits("threads", false)],
]);
