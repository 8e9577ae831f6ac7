// Rows for temporal.isolated.test.ts: the durations of the Raft, the store, NATS and simulations, and all arguments of options.

import { EventEmitter } from "node:events";
import * as events from "../../src/csp/interop/events.ts";
import * as streams from "../../src/csp/interop/streams.ts";
import * as parallel from "../../src/csp/parallel/index.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import { KvClient, KvServer } from "../../src/extras/kv/index.ts";
import { Delivery } from "../../src/extras/nats/delivery.ts";
import { NatsLeases, NatsQueue } from "../../src/extras/nats/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import { flightRecorder } from "../../src/observe/index.ts";
import { newNode } from "../../src/raft/csp/index.ts";
import { Cluster, type ClusterOptions } from "../../src/raft/simulation/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  nodeDirectory,
} from "../../src/raft/storage/index.ts";
import {
  MemoryNetwork,
  reliableNetwork,
  TcpTransport,
  WorkerTransport,
} from "../../src/raft/transport/index.ts";
import * as testing from "../../src/testing/index.ts";
import * as py from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";
import { identity } from "../csp/parallel/map-parallel-functions.ts";
import { range } from "../csp/parallel/streaming-functions.ts";
import { inGenerator } from "../csp/pipeline/consumers.ts";

type Use = (duration: kit.Duration) => unknown;

const nothing = () => {};
const HOUR_MS = 3_600_000;
const listen = { host: "127.0.0.1", port: 0 };

const cluster = (options?: Partial<ClusterOptions>) =>
  new Cluster({
    makeNode: newNode,
    voters: 1,
    electionTimeoutMs: HOUR_MS,
    heartbeatMs: 1000,
    ...options,
  });

/** Starts a cluster, and waits until its leader has answered a read. */
async function read(options: Partial<ClusterOptions>): Promise<void> {
  const nodes = cluster({ electionTimeoutMs: 200_000, ...options });
  await nodes.startAll();
  while (nodes.leaderNow() === null) await kit.sleep(1000);
  await nodes.node((await nodes.leader()).id).read(nothing);
}

/** Waits until a message has crossed the network. */
async function cross(network: MemoryNetwork): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const sender = network.endpoint(1);
  await sender.open({ deliver: nothing, unreachable: nothing });
  await network.endpoint(2).open({ deliver: resolve, unreachable: nothing });
  sender.send({ from: 1, to: 2 } as never);
  await promise;
}

/** Each waits for a time that depends on its duration, in a simulation. */
export const simulatedDurations: Record<string, Use> = {
  "Cluster.leader": (d) => cluster().leader(d),
  async "Cluster.settle"(d) {
    const nodes = cluster({ spares: 1, electionTimeoutMs: 2000 });
    await nodes.start(1);
    await nodes.node((await nodes.leader()).id).read(nothing);
    await nodes.settle([2], d);
  },
  "ClusterOptions.electionTimeoutMs": (d) => read({ voters: 2, electionTimeoutMs: d }),
  "ClusterOptions.heartbeatMs": (d) => read({ voters: 2, heartbeatMs: d }),
  "ClusterOptions.syncMs": (d) => read({ syncMs: [d, d] }),
  async "ClusterOptions.readMs"(d) {
    const nodes = cluster({ readMs: [d, d], snapshotEveryEntries: 1, electionTimeoutMs: 2000 });
    await nodes.startAll();
    await kit.sleep(10_000);
    await nodes.stopAll();
    await nodes.startAll();
  },
  async "Member.slowDiskMs"(slowDiskMs) {
    const nodes = cluster({ syncMs: [0, 0], electionTimeoutMs: 2000 });
    Object.assign(nodes.member(1), { slowDiskMs });
    await nodes.start(1);
    await kit.sleep(5000);
    await nodes.stop(1); // waits for the disk
  },
  "MemoryNetwork.slow": (d, network = new MemoryNetwork()) => (
    network.slow(1, 2, d), cross(network)
  ),
  "NetworkFaults.minDelayMs": (d) =>
    cross(new MemoryNetwork({ ...reliableNetwork, minDelayMs: d, maxDelayMs: HOUR_MS })),
  "NetworkFaults.maxDelayMs": (d) =>
    cross(cluster({ network: { ...reliableNetwork, maxDelayMs: d } }).network),
  "NetworkFaults.reorderMs": (d, network = new MemoryNetwork()) => {
    network.faults = { ...reliableNetwork, reorderRate: 1, reorderMs: d };
    return cross(network);
  },
  "Delivery.nack": (d) => {
    const { promise, resolve } = Promise.withResolvers<string>();
    new Delivery({ respond: resolve } as never, { release: nothing } as never).nack(d);
    return promise.then((answer) => kit.sleep(JSON.parse(answer.slice(5)).delay / 1e6));
  },
};

const node = (options: object) =>
  newNode({ electionTimeoutMs: 300, heartbeatMs: 50, ...options } as never);
const tcp = (options: object) => new TcpTransport({ id: 1, cluster: "test", listen, ...options });
const server = (options: object) =>
  new KvServer({
    id: 1,
    makeNode: newNode,
    storage: new MemoryStorage(new MemoryDisk()),
    listen,
    peers: new Map([[1, listen]]),
    membership: "founder",
    ...options,
  });
/** These objects have no server, which the checks of their arguments do not need. */
const leases: NatsLeases = Reflect.construct(NatsLeases, [{}]);
const queue: NatsQueue<number> = NatsQueue.prototype;

/** Each refuses a negative duration, and shows its milliseconds in the error. */
export const checkedDurations: Record<string, Use> = {
  "DiskOptions.sealAfterMs": (sealAfterMs) =>
    new DiskStorage(nodeDirectory("unused"), { sealAfterMs }),
  "KvClientOptions.timeoutMs": (timeoutMs) => new KvClient({ nodes: ["127.0.0.1:1"], timeoutMs }),
  "KvServerOptions.electionTimeoutMs": (electionTimeoutMs) => server({ electionTimeoutMs }),
  "KvServerOptions.heartbeatMs": (heartbeatMs) => server({ heartbeatMs }),
  "LeaseOptions.ttlMs": (ttlMs) => leases.tryAcquire("lease", { ttlMs }),
  "NodeOptions.electionTimeoutMs": (electionTimeoutMs) => node({ electionTimeoutMs }),
  "NodeOptions.heartbeatMs": (heartbeatMs) => node({ heartbeatMs }),
  "QueueOptions.ackWaitMs": (ackWaitMs) => NatsQueue.open({} as never, "jobs", { ackWaitMs }),
  "SimulateOptions.maxTimeMs": (maxTimeMs) => testing.simulate(1, nothing, { maxTimeMs }),
  "SimulateOptions.stepMs": (stepMs) => testing.explore(1, nothing, { stepMs }),
  "TcpOptions.maxBackoffMs": (maxBackoffMs) => tcp({ maxBackoffMs }),
  "TcpOptions.minBackoffMs": (minBackoffMs) => tcp({ minBackoffMs }),
  "TcpOptions.pingMs": (pingMs) => tcp({ pingMs }),
  "TcpOptions.silenceMs": (silenceMs) => tcp({ silenceMs }),
};

const operation = (make: () => kit.Operation<unknown>) =>
  inGenerator(function* () {
    yield* make();
  });

/** Each passes its argument as the options. */
export const optionsArguments: Record<string, (options: never) => unknown> = {
  broadcast: (o) => pipeline.broadcast([], o),
  Cluster: (o) => new Cluster(o),
  "ClusterOptions.limits": (limits) => cluster({ limits }).start(1),
  configureWorkers: (o) => parallel.configureWorkers(o),
  DiskStorage: (o) => new DiskStorage(nodeDirectory("unused"), o),
  explore: (o) => testing.explore(1, nothing, o),
  exploreAll: (o) => testing.exploreAll(nothing, o),
  flightRecorder: (o) => flightRecorder(o),
  fromAsyncIterable: (o) => events.fromAsyncIterable((async function* () {})(), o),
  fromEmitter: (o) => events.fromEmitter(new EventEmitter(), "event", o),
  fromEventTarget: (o) => events.fromEventTarget(new EventTarget(), "event", o),
  fromReadableStream: (o) => streams.fromReadableStream(new ReadableStream(), o),
  "gen.retry": (o) => operation(() => gen.retry(nothing, o)),
  "gen.withLock": (o) => operation(() => gen.withLock(new kit.Mutex(), nothing, o)),
  KvClient: (o) => new KvClient(o),
  "KvClient.list": (o) => new KvClient({ nodes: ["127.0.0.1:1"] }).list("", o),
  KvServer: (o) => new KvServer(o),
  "KvServerOptions.limits": (limits) => server({ limits }),
  map: (o) => pipeline.map([], nothing, o),
  mapParallel: (o) => pipeline.mapParallel([], identity, o),
  mapUnordered: (o) => pipeline.mapUnordered([], nothing, o),
  MemoryNetwork: (o) => new MemoryNetwork(o),
  "MemoryNetwork.faults": (faults) => Object.assign(new MemoryNetwork(), { faults }),
  "NatsLeases.acquire": (o) => leases.acquire("lease", undefined, o),
  "NatsLeases.open": (o) => NatsLeases.open({} as never, "leases", o),
  "NatsLeases.tryAcquire": (o) => leases.tryAcquire("lease", o),
  "NatsQueue.open": (o) => NatsQueue.open({} as never, "jobs", o),
  "NatsQueue.receiver": (o) => queue.receiver(o),
  "NatsQueue.send": (o) => queue.send(1, undefined, o),
  newNode: (o) => newNode(o),
  "NodeOptions.limits": (limits) => node({ limits }),
  "ParallelFunction.warmUp": (o) =>
    parallel.parallel(import.meta.url, function unused() {}).warmUp(o),
  "ParallelGeneratorFunction.warmUp": (o) => range.warmUp(o),
  ProcessPoolExecutor: (o) => new os.ProcessPoolExecutor(o),
  "ProcessPoolExecutor.shutdown": (o) => new os.ProcessPoolExecutor().shutdown(o),
  "py.asCompleted": (o) => py.asCompleted([], o),
  "py.Executor.map": (o) => new py.ThreadPoolExecutor().map(Math.abs, [1], o),
  "py.Executor.shutdown": (o) => (new py.ThreadPoolExecutor() as py.Executor).shutdown(o),
  "py.Queue.shutdown": (o) => new py.Queue().shutdown(o),
  "py.Thread": (o) => new py.Thread(o),
  "py.ThreadPoolExecutor": (o) => new py.ThreadPoolExecutor(o),
  "py.ThreadPoolExecutor.shutdown": (o) => new py.ThreadPoolExecutor().shutdown(o),
  "py.wait": (o) => py.wait([], o),
  record: (o) => testing.record(1, nothing, o),
  recycleWorkers: (o) => parallel.recycleWorkers(o),
  retry: (o) => pipeline.retry(nothing, o),
  "SharedCondition.repair": (o) => new os.SharedCondition().repair(nothing, o),
  "SharedLockable.repair": (o) => new os.SharedLock().repair(nothing, o),
  "SharedLocker.repair": (o) => new parallel.SharedRWMutex().rLocker().repair(nothing, o),
  "SharedMutex.repair": (o) => new parallel.SharedMutex().repair(nothing, o),
  "SharedQueue.shutdown": (o) => new os.SharedQueue().shutdown(o),
  "SharedRWMutex.repair": (o) => new parallel.SharedRWMutex().repair(nothing, o),
  simulate: (o) => testing.simulate(1, nothing, o),
  TcpTransport: (o) => new TcpTransport(o),
  toReadableStream: (o) => streams.toReadableStream(kit.chan(), o),
  toWritableStream: (o) => streams.toWritableStream(kit.chan(), o),
  withContext: (o) => kit.errgroup.withContext(kit.background(), o),
  withLock: (o) => kit.withLock(new kit.Mutex(), nothing, o),
  withResults: (o) => kit.errgroup.withResults(kit.background(), o),
  WorkerTransport: (o) => new WorkerTransport(1, new Map(), o),
};
