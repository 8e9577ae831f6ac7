// The ways in which an operation can end without waiting, besides those of blocking-operations.ts. A row's name starts with
// that of the operation. It makes its objects once, and returns the call that a loop repeats.

import { Chan as TsChan } from "ts-chan";
import { onTestFinished } from "vitest";
import * as tsChan from "../../src/csp/interop/ts-chan.ts";
import * as shared from "../../src/csp/parallel/index.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import { KvClient } from "../../src/extras/kv/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import * as cspRaft from "../../src/raft/csp/index.ts";
import { configurationOf } from "../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../src/raft/storage/index.ts";
import * as threadRaft from "../../src/raft/threads/index.ts";
import { MemoryNetwork } from "../../src/raft/transport/index.ts";
import * as threading from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";

export type Row<Result> = () => (() => Result) | Promise<() => Result>;

/** Makes a row that calls `use` with the one object that `make` returns. */
const on =
  <T, Result>(make: () => T, use: (object: T) => Result): Row<Result> =>
  () => {
    const object = make();
    return () => use(object);
  };
const just =
  <Result>(call: () => Result): Row<Result> =>
  () =>
    call;
const after = <T>(object: T, change: (object: T) => unknown): T => (change(object), object);

const wrong = "wrong" as never;
const ended = AbortSignal.abort();
const failure = new Error("failed");
const fail = (): never => {
  throw failure;
};
const nothing = () => {};

const closed = () => after(kit.chan<number>(), (ch) => ch.close());
const closedShared = () => after(shared.sharedChan<number>(), (ch) => ch.close());
const left = <T>(values: AsyncIterator<T>) => after(values, () => values.return?.());
const failedStream = () => pipeline.map([1], fail, { limit: 1 });
const emptyStream = () => pipeline.merge([[]]);
const failedGroup = () => after(new kit.errgroup.Group(), (group) => group.tryGo(fail));
const job = shared.parallel(import.meta.url, function job(_value?: unknown) {});
const values = shared.parallel(import.meta.url, async function* values() {});

const ofChannels: Record<string, Row<unknown>> = {
  "Chan#send, closed": on(closed, (ch) => ch.send(1)),
  "Chan#recv, closed": on(closed, (ch) => ch.recv()),
  "Chan#until, cancelled": just(() => kit.chan().until(ended).next()),
  "ChannelIterator#next, left": on(
    () => left(kit.chan()[Symbol.asyncIterator]()),
    (each) => each.next(),
  ),
  "ChannelIterator#next of until, left": on(
    () => left(kit.chan().until(kit.background())),
    (each) => each.next(),
  ),
  "ChannelIterator#next of range, left": on(
    () => left(kit.range(kit.chan(), kit.background())),
    (each) => each.next(),
  ),
  "ChannelIterator#next of a shared channel, left": on(
    () => left(shared.sharedChan()[Symbol.asyncIterator]()),
    (each) => each.next(),
  ),
  "range, closed": on(closed, (ch) => kit.range(ch, kit.background()).next()),
  "select, with a closed send": on(closed, (ch) => kit.select({ sent: kit.send(ch, 1) })),
  "select, with a wrong case": just(() => kit.select({ wrong })),
  "select, with a failed stream": on(failedStream, (stream) =>
    kit.select({ got: kit.recv(stream) }),
  ),
  "sendTo, closed": on(
    () => after(new TsChan<number>(), (ch) => ch.close()),
    (ch) => kit.select({ sent: tsChan.sendTo(ch, 1) }),
  ),
  "recvFrom, closed": on(
    () => after(new TsChan<number>(), (ch) => ch.close()),
    (ch) => kit.select({ got: tsChan.recvFrom(ch) }),
  ),
  "sleep, for no time": just(() => kit.sleep(0)),
  "sleep, with a wrong time": just(() => kit.sleep(wrong)),
  Gosched: just(() => kit.Gosched()),
  stacks: just(() => kit.stacks()),
};

const ofSync: Record<string, Row<unknown>> = {
  "Cond#wait, unlocked": just(() => kit.newCond(new kit.Mutex()).wait()),
  "Semaphore#acquire, with a wrong weight": just(() => new kit.Semaphore(1).acquire(-1)),
  "withLock, without a function": just(() => kit.withLock(new kit.Mutex(), wrong)),
  "Once#do, done": on(
    () => new kit.Once(),
    (once) => once.do(nothing),
  ),
  "Once#do, for the first time": just(() => new kit.Once().do(nothing)),
  "Once#do, without a function": just(() => new kit.Once().do(wrong)),
  "errgroup.Group#go, without a function": just(() => new kit.errgroup.Group().go(wrong)),
  "errgroup.Group#go, disposed": on(
    () => after(new kit.errgroup.Group(), (group) => group[Symbol.asyncDispose]()),
    (group) => group.go(nothing),
  ),
  "errgroup.Group#wait, failed": on(failedGroup, (group) => group.wait()),
  "errgroup.Group#[Symbol.asyncDispose]": just(() =>
    new kit.errgroup.Group()[Symbol.asyncDispose](),
  ),
  "singleflight.Group#do, without a function": just(() =>
    new kit.singleflight.Group().do("key", wrong),
  ),
};

const ofPipelines: Record<string, Row<unknown>> = {
  "RateLimiter#wait, for too much": just(() => new pipeline.RateLimiter(1, 1).wait(2)),
  "retry, which throws": just(() => pipeline.retry(fail, { attempts: 1 })),
  "retry, which rejects": just(() => pipeline.retry(async () => fail(), { attempts: 1 })),
  "retry, with a wrong option": just(() => pipeline.retry(nothing, { attempts: 0 })),
  "Stream#then, failed": on(failedStream, (stream) => stream.then()),
  "Stream#catch, ended": on(emptyStream, (stream) => stream.catch()),
  "Stream#finally, ended": on(emptyStream, (stream) => stream.finally()),
  "Stream#recv, failed": on(failedStream, (stream) => stream.recv()),
  "Stream#recvOk, failed": on(failedStream, (stream) => stream.recvOk()),
  "Stream#until, cancelled": on(emptyStream, (stream) => stream.until(ended).next()),
  "Stream#[Symbol.asyncIterator], failed": on(failedStream, (stream) =>
    stream[Symbol.asyncIterator]().next(),
  ),
  "Stream#[Symbol.asyncDispose]": on(emptyStream, (stream) => stream[Symbol.asyncDispose]()),
};

const ofWorkers: Record<string, Row<unknown>> = {
  "ParallelFunction, with a value that cannot cross": just(() => job(nothing)),
  "ParallelFunction#until, cancelled": just(() => job.until(ended)),
  "ParallelFunction#until, with a value that cannot cross": just(() =>
    job.until(kit.background(), nothing),
  ),
  "ParallelFunction#warmUp, with a wrong option": just(() => job.warmUp({ until: wrong })),
  "ParallelGeneratorFunction#until, cancelled": just(() => values.until(ended).next()),
  "ParallelGeneratorFunction#warmUp, with a wrong option": just(() =>
    values.warmUp({ until: wrong }),
  ),
  recycleWorkers: just(() => shared.recycleWorkers()),
  "recycleWorkers, with a wrong option": just(() => shared.recycleWorkers({ warmFirst: wrong })),
  shutdown: just(() => shared.shutdown()),
  "SharedChan#send, closed": on(closedShared, (ch) => ch.send(1)),
  "SharedChan#send, with a value that cannot cross": on(
    () => shared.sharedChan(1),
    (ch) => ch.send(nothing),
  ),
  "SharedChan#recv, closed": on(closedShared, (ch) => ch.recv()),
  "SharedChan#sendBatch, closed": on(closedShared, (ch) => ch.sendBatch([1])),
  "SharedChan#recvBatch, closed": on(closedShared, (ch) => ch.recvBatch(1)),
  "SharedChan#recvBatch, of none": on(closedShared, (ch) => ch.recvBatch(0)),
  "SharedCond#wait, unlocked": on(
    () => new shared.SharedCond(new shared.SharedMutex()),
    (cond) => cond.wait(),
  ),
  "SharedMutex#repair": on(
    () => new shared.SharedMutex(),
    (lock) => lock.repair(nothing),
  ),
  "SharedRWMutex#repair": on(
    () => new shared.SharedRWMutex(),
    (lock) => lock.repair(nothing),
  ),
  "SharedRWMutex#lock, cancelled": on(
    () => new shared.SharedRWMutex(),
    (lock) => lock.lock(ended),
  ),
  "SharedSemaphore#acquire, with a wrong weight": on(
    () => new shared.SharedSemaphore(1),
    (slots) => slots.acquire(-1),
  ),
  "SharedOnce#do, done": on(
    () => new shared.SharedOnce(),
    (once) => once.do(nothing),
  ),
  "SharedOnce#do, without a function": on(
    () => new shared.SharedOnce(),
    (once) => once.do(wrong),
  ),
};

interface Timed {
  acquire(timeoutMs: number): Promise<unknown>;
  tryAcquire(): unknown;
}

/** Has another thread take the lock for good. */
async function taken<L extends Timed>(lock: L): Promise<L> {
  const thread = new threading.Thread({ target: () => lock.tryAcquire() });
  thread.start();
  await thread.join();
  return lock;
}

const locks: Record<string, () => Timed> = {
  Lock: () => new threading.Lock(),
  RLock: () => new threading.RLock(),
  Condition: () => new threading.Condition(),
  "threading.Semaphore": () => new threading.Semaphore(),
  SharedLockable: () => new os.SharedLock(),
  SharedCondition: () => new os.SharedCondition(new os.SharedLock()),
  "os.SharedSemaphore": () => new os.SharedSemaphore(),
};

const queues = {
  Queue: () => new threading.Queue<number>(1),
  SharedQueue: () => new os.SharedQueue<number>(1),
};

const pending = () => new threading.Future<number>();
const done = () => after(pending(), (future) => future.setResult(1));
const unstarted = () => new threading.Thread({ target: nothing });

/** A timeout that has run out, and one that a late caller has computed from its deadline. */
const timed = (timeoutMs: number): [string, Row<unknown>][] => {
  const rows: Record<string, Row<unknown>> = {
    "SimpleQueue#get": on(
      () => new threading.SimpleQueue(),
      (queue) => queue.get(timeoutMs),
    ),
    "Event#wait": on(
      () => new threading.Event(),
      (event) => event.wait(timeoutMs),
    ),
    "SharedEvent#wait": on(
      () => new os.SharedEvent(),
      (event) => event.wait(timeoutMs),
    ),
    "Barrier#wait": just(() => new threading.Barrier(2).wait(timeoutMs)),
    "SharedBarrier#wait": on(
      () => new os.SharedBarrier(2),
      (barrier) => barrier.wait(timeoutMs),
    ),
    "Future#result": on(pending, (future) => future.result(timeoutMs)),
    "Future#exception": on(pending, (future) => future.exception(timeoutMs)),
    "threading.wait": on(pending, (future) => threading.wait([future], { timeoutMs })),
    asCompleted: on(pending, (future) => threading.asCompleted([future], { timeoutMs }).next()),
    "threading.sleep": just(() => threading.sleep(timeoutMs)),
    "threading.withLock": on(
      () => after(new threading.Lock(), (lock) => lock.tryAcquire()),
      (lock) => threading.withLock(lock, nothing, timeoutMs),
    ),
  };
  for (const [name, make] of Object.entries(locks))
    rows[`${name}#acquire`] = async () => {
      const lock = await taken(make());
      return () => lock.acquire(timeoutMs);
    };
  for (const [name, make] of Object.entries(queues)) {
    rows[`${name}#get`] = on(make as typeof queues.Queue, (queue) => queue.get(timeoutMs));
    rows[`${name}#put`] = on(make as typeof queues.Queue, (queue) => queue.put(1, timeoutMs));
  }
  return Object.entries(rows).map(([name, row]) => [`${name}, within ${timeoutMs} ms`, row]);
};

const shutDown = () => after(new threading.Queue<number>(), (queue) => queue.shutdown());
const pool = () => {
  const executor = new threading.ThreadPoolExecutor({ maxWorkers: 1 });
  onTestFinished(() => executor.shutdown());
  return executor;
};

const ofThreads: Record<string, Row<unknown>> = {
  ...Object.fromEntries([...timed(0), ...timed(-1)]),
  "Queue#get, shut down": on(shutDown, (queue) => queue.get()),
  "Queue#get, shut down, with a timeout": on(shutDown, (queue) => queue.get(10)),
  "Queue#put, shut down": on(shutDown, (queue) => queue.put(1)),
  "Queue#put, shut down, with a timeout": on(shutDown, (queue) => queue.put(1, 10)),
  "Queue#join": on(queues.Queue, (queue) => queue.join()),
  "SharedQueue#join": on(queues.SharedQueue, (queue) => queue.join()),
  "Barrier#wait, alone": on(
    () => new threading.Barrier(1),
    (barrier) => barrier.wait(),
  ),
  "Barrier#wait, broken": on(
    () => after(new threading.Barrier(2), (barrier) => barrier.abort()),
    (barrier) => barrier.wait(),
  ),
  "SharedBarrier#wait, alone": on(
    () => new os.SharedBarrier(1),
    (barrier) => barrier.wait(),
  ),
  "Condition#wait, unlocked": on(
    () => new threading.Condition(),
    (condition) => condition.wait(),
  ),
  "Condition#waitFor, true": on(
    () => new threading.Condition(),
    (condition) => condition.waitFor(() => true),
  ),
  "SharedCondition#wait, unlocked": on(
    () => new os.SharedCondition(),
    (condition) => condition.wait(),
  ),
  "SharedCondition#waitFor, true": on(
    () => new os.SharedCondition(),
    (condition) => condition.waitFor(() => true),
  ),
  "SharedCondition#repair": on(
    () => new os.SharedCondition(),
    (condition) => condition.repair(nothing),
  ),
  "SharedLockable#repair": on(
    () => new os.SharedLock(),
    (lock) => lock.repair(nothing),
  ),
  "threading.withLock, without a function": just(() =>
    threading.withLock(new threading.Lock(), wrong),
  ),
  "threading.sleep, with a wrong time": just(() => threading.sleep(wrong)),
  "Thread#join, not started": on(unstarted, (thread) => thread.join()),
  "Thread#join, of the caller": just(() => threading.currentThread().join()),
  "OsThread#join, not started": on(
    () => new os.OsThread({ target: os.portable(import.meta.url, function idle() {}) }),
    (thread) => thread.join(),
  ),
  "Future#result, done": on(done, (future) => future.result()),
  "Future#result, cancelled": on(
    () => after(pending(), (future) => future.cancel()),
    (future) => future.result(),
  ),
  "threading.wait, done": on(done, (future) => threading.wait([future])),
  "threading.wait, with a wrong option": just(() => threading.wait([], { returnWhen: wrong })),
  "asCompleted, done": on(done, (future) => threading.asCompleted([future]).next()),
  "asCompleted, of none": just(() => threading.asCompleted([]).next()),
  "ThreadPoolExecutor#map, of none": on(pool, (executor) =>
    executor.map(Math.abs, [] as number[]).next(),
  ),
  "ThreadPoolExecutor#[Symbol.asyncDispose]": on(pool, (executor) =>
    executor[Symbol.asyncDispose](),
  ),
  "ThreadPoolExecutor#shutdown": on(pool, (executor) => executor.shutdown({ wait: false })),
  "ProcessPoolExecutor#shutdown": on(
    () => new os.ProcessPoolExecutor(),
    (executor) => executor.shutdown(),
  ),
};

type Node = ReturnType<typeof cspRaft.newNode<void>>;

const requests: Record<string, (node: Node, cancel?: kit.Cancel) => unknown> = {
  start: (node) => node.start(),
  propose: (node, cancel) => node.propose(new Uint8Array(1), cancel),
  read: (node, cancel) => node.read(nothing, "quorum", cancel),
  status: (node, cancel) => node.status(cancel),
  applied: (node, cancel) => node.applied(1000, cancel),
  changeMembership: (node, cancel) => node.changeMembership([], cancel),
  transferLeadership: (node, cancel) => node.transferLeadership(null, cancel),
};

const ofRaft: Record<string, Row<unknown>> = {};
for (const [style, { newNode }] of Object.entries({ goroutines: cspRaft, threads: threadRaft })) {
  const started = async () => {
    const node = newNode<void>({
      id: 1,
      bootstrap: configurationOf([1]),
      transport: new MemoryNetwork().endpoint(1),
      storage: new MemoryStorage(new MemoryDisk()),
      stateMachine: { apply: nothing, capture: () => () => new Uint8Array(), restore: nothing },
      heartbeatMs: 10,
      electionTimeoutMs: 100,
    });
    onTestFinished(() => node.stop());
    await node.start();
    return node;
  };
  const ends = {
    stop: (node: Node) => node.stop(),
    ended: (node: Node) => node.ended(),
    "[Symbol.asyncDispose]": (node: Node) => node[Symbol.asyncDispose](),
  };
  for (const [name, call] of Object.entries({ ...requests, ...ends }))
    ofRaft[`RaftNode#${name}, stopped, with ${style}`] = async () => {
      const node = await started();
      await node.stop();
      return () => call(node);
    };
  for (const [name, call] of Object.entries(requests))
    ofRaft[`RaftNode#${name}, cancelled, with ${style}`] = async () => {
      const node = await started();
      return () => call(node, ended);
    };
}

const kvCalls: Record<string, (client: KvClient, key: string, cancel?: kit.Cancel) => unknown> = {
  get: (client, key, cancel) => client.get(key, "quorum", cancel),
  getText: (client, key, cancel) => client.getText(key, "quorum", cancel),
  list: (client, key, cancel) => client.list(key, {}, cancel),
  set: (client, key, cancel) => client.set(key, key, cancel),
  delete: (client, key, cancel) => client.delete(key, cancel),
  compareAndSwap: (client, key, cancel) => client.compareAndSwap(key, null, key, cancel),
  change: (client, key, cancel) => client.change({ kind: "delete", key, condition: null }, cancel),
  openWatch: (client, key, cancel) => client.openWatch({ key }, null, cancel),
};

/** A closed client makes no connection. */
const closedClient = () =>
  after(new KvClient({ nodes: ["127.0.0.1:1"] }), (client) => client.close());

const ofStore: Record<string, Row<unknown>> = {};
for (const [name, call] of Object.entries(kvCalls)) {
  ofStore[`KvClient#${name}, closed`] = on(closedClient, (client) => call(client, "key"));
  ofStore[`KvClient#${name}, cancelled`] = on(closedClient, (client) => call(client, "key", ended));
  ofStore[`KvClient#${name}, with a wrong text`] = on(closedClient, (client) =>
    call(client, "\ud800"),
  );
}

export const awaitedOutcomes = {
  ...ofChannels,
  ...ofSync,
  ...ofPipelines,
  ...ofWorkers,
  ...ofThreads,
  ...ofRaft,
  ...ofStore,
};

export const yieldedOutcomes: Record<string, Row<Iterable<gen.Parked>>> = {
  "gen.send, closed": on(closed, (ch) => gen.send(ch, 1)),
  "gen.send, shared and closed": on(closedShared, (ch) => gen.send(ch, 1)),
  "gen.recv, closed": on(closed, (ch) => gen.recv(ch)),
  "gen.recv, failed": on(failedStream, (stream) => gen.recv(stream)),
  "gen.recvOk, failed": on(failedStream, (stream) => gen.recvOk(stream)),
  "gen.select, with a closed send": on(closed, (ch) => gen.select({ sent: gen.send(ch, 1) })),
  "gen.Gosched": just(() => gen.Gosched()),
  "gen.awaiting, rejected": just(() => gen.awaiting(Promise.reject(failure))),
  "gen.wait, failed": on(failedGroup, (group) => gen.wait(group)),
  "gen.wait, unlocked": just(() => gen.wait(kit.newCond(new kit.Mutex()))),
  "gen.wait, shared and unlocked": on(
    () => new shared.SharedCond(new shared.SharedMutex()),
    (cond) => gen.wait(cond),
  ),
  "gen.wait, for too much": just(() => gen.wait(new pipeline.RateLimiter(1, 0))),
  "gen.retry, which throws": just(() => gen.retry(fail, { attempts: 1 })),
  "gen.retry, with a wrong option": just(() => gen.retry(nothing, { attempts: 0 })),
};
