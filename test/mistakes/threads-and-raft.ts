// The entry points for threads, workers, Raft and the stores, without their types, as a program that runs under tsx sees them.

import { onTestFinished } from "vitest";
import * as parallelApi from "../../src/csp/parallel/index.ts";
import * as kv from "../../src/extras/kv/index.ts";
import * as nats from "../../src/extras/nats/index.ts";
import { newNode } from "../../src/raft/csp/index.ts";
import * as node from "../../src/raft/node/index.ts";
import * as simulation from "../../src/raft/simulation/index.ts";
import * as storage from "../../src/raft/storage/index.ts";
import * as transport from "../../src/raft/transport/index.ts";
import * as threading from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";

type Untyped = ReturnType<typeof JSON.parse>;

export const py: Untyped = { ...threading, ...os };
export const parallel: Untyped = parallelApi;
export const raft: Untyped = {
  ...node,
  ...storage,
  ...transport,
  ...simulation,
  ...kv,
  ...nats,
  newNode,
};

export const nothing = (): void => {};
export const machine = { apply: () => 7, capture: () => () => new Uint8Array(), restore: nothing };
export const pool = (): Untyped => {
  const executor = new py.ThreadPoolExecutor();
  onTestFinished(() => executor.shutdown());
  return executor;
};

/** Starts a cluster of one node, and waits until it leads. */
export async function leader(options: object = {}): Promise<Untyped> {
  const elected = new threading.Event();
  const started = raft.newNode({
    id: 1,
    bootstrap: node.configurationOf([1]),
    electionTimeoutMs: 50,
    heartbeatMs: 5,
    storage: new storage.MemoryStorage(new storage.MemoryDisk()),
    transport: new transport.MemoryNetwork().endpoint(1),
    stateMachine: machine,
    onLeaderChange: () => elected.set(),
    ...options,
  });
  await started.start();
  onTestFinished(() => started.stop());
  await elected.wait();
  await started.propose(new Uint8Array(1));
  return started;
}
