// Wrong arguments to threads, workers, Raft and the stores cause one warning, or an error that names the argument.

import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { map } from "../../src/csp/pipeline/index.ts";
import { background, Mutex } from "../../src/index.ts";
import { collectWarnings } from "../runtime/warnings.ts";
import { leader, machine, nothing, parallel, pool, py, raft } from "./threads-and-raft.ts";

class Feed {
  async *[Symbol.asyncIterator]() {}
}

const ctx = background();
const promise = Promise.resolve([1]);
const listen = { host: "127.0.0.1", port: 0 };
const tcp = (options: object) => new raft.TcpTransport({ id: 1, cluster: "c", listen, ...options });
const server = (options: object) =>
  new raft.KvServer({
    id: 1,
    makeNode: raft.newNode,
    storage: new raft.MemoryStorage(new raft.MemoryDisk()),
    listen,
    peers: new Map([[1, listen]]),
    membership: "founder",
    ...options,
  });
const disk = (options: object) => new raft.DiskStorage(raft.nodeDirectory("unused"), options);
const cluster = (options: object) =>
  new raft.Cluster({ makeNode: raft.newNode, voters: 1, ...options });
const remote = parallel.parallel(import.meta.url, () => {});

function started(thread: { start(): void; join(timeoutMs?: unknown): Promise<void> }) {
  thread.start();
  return thread;
}

it.each<[warning: string, call: () => unknown, result?: unknown]>([
  [
    'Event.wait: timeoutMs must be a number of milliseconds, but got the string "1"',
    () => new py.Event().wait("1"),
    false,
  ],
  ["sleep: durationMs must", () => py.sleep("1")],
  ["Queue: maxsize must", () => new py.Queue("1").full(), false],
  ["LifoQueue: an extra argument (a string)", () => new py.LifoQueue(0, "secret")],
  ["BoundedSemaphore: an extra argument (5)", () => new py.BoundedSemaphore(1, 5)],
  ["Queue.join: an extra argument (a context)", () => new py.Queue().join(ctx)],
  ["ThreadPoolExecutor.shutdown: a boolean", () => pool().shutdown(false)],
  ["SharedMutex.lockSync: an extra", () => new parallel.SharedMutex().lockSync(ctx)],
  ["sendBatch: values must be an array", () => parallel.sharedChan(1).sendBatch(new Set([1]))],
  ["parallel: an extra", () => parallel.parallel("#extra", nothing, { workers: 2 })],
  ["through a sharedChan", () => parallel.sharedChan(1).trySend(new Feed()), true],
  ["read: consistency must", async () => (await leader()).read(() => 1, ctx), 1],
  ["applied: index must", async () => (await leader()).applied(null)],
  [
    "changeMembership: node must",
    async () => (await leader()).changeMembership([{ kind: "remove", id: 2 }]),
  ],
  ["...reliableNetwork", () => new raft.MemoryNetwork({ dropRate: 0.1 })],
  ["partition: each group", () => new raft.MemoryNetwork().partition([[1], [2]])],
  ["cut: each argument", () => new raft.MemoryNetwork().cut("1", 2)],
  ["TcpTransport: listen must", () => tcp({ listen: "127.0.0.1:0", exposure: "insecure" })],
  ["KvServer: membership must", () => server({ membership: "leader" })],
  ["Cluster: voters must", () => cluster({ voters: [1, 2] })],
])("warns once: %s", async (warning, call, result) => {
  const warnings = collectWarnings();
  const results = [await call(), await call()];
  if (result !== undefined) expect(results).toEqual([result, result]);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

it.each<[message: string, call: () => unknown]>([
  [
    "Thread.join: timeoutMs must be a number of milliseconds, but got null",
    () => started(new py.Thread()).join(null),
  ],
  ["Timer: intervalMs must", () => started(new py.Timer(null, nothing)).join()],
  ["wait: timeoutMs must", () => py.wait([new py.Future()], { timeoutMs: null })],
  ["Event.wait: timeoutMs must", () => new py.Event().wait(null)],
  ["SharedEvent.waitSync: timeoutMs must", () => new py.SharedEvent().waitSync(ctx)],
  ["no blocking argument", () => new py.Lock().acquire(true, 5000)],
  ["Semaphore.acquire: timeoutMs must", () => new py.Semaphore().acquire(false)],
  ["Queue.put: timeoutMs must", () => new py.Queue().put(1, true)],
  ["sleep: durationMs must", () => py.sleep(null)],
  ["Queue: maxsize must be a number", () => new py.Queue({ maxsize: 2 }).full()],
  ["PriorityQueue: maxsize must", () => new py.PriorityQueue(nothing)],
  ["SimpleQueue: an extra argument (2)", () => new py.SimpleQueue(2)],
  ["Event: an extra argument", () => new py.Event(true).isSet()],
  ["Thread: args must be an array", () => new py.Thread({ target: nothing, args: "ab" })],
  ["ThreadPoolExecutor: a number", () => new py.ThreadPoolExecutor(1)],
  ["SharedQueue.shutdown: a boolean", () => new py.SharedQueue().shutdown(true)],
  ['asCompleted: the option "timeout"', () => py.asCompleted([], { timeout: 1 })],
  ["Future: an extra argument", () => new py.Future(nothing)],
  ["collect its values", () => pool().map(nothing, Readable.from([1]))],
  ["await it first", () => pool().map(nothing, [1], Promise.resolve([1]))],
  ["write map(fn, values)", () => pool().map(nothing, { first: 1 })],
  ["but got undefined; write map(fn, values)", () => pool().map(nothing, undefined)],
  ["wait: futures must be an iterable", () => py.wait(undefined)],
  ["asCompleted: futures must be an iterable", () => py.asCompleted(null)],
  ["wait: a number", () => py.wait([], 10)],
  ["lacks capture(), restore()", () => leader({ stateMachine: { apply: machine.apply } })],
  ["TcpTransport: peers must be a Map", () => tcp({ peers: { 1: listen } })],
  ["nodeDirectory(path)", () => new raft.DiskStorage("data")],
  ["MemoryStorage: disk must", () => new raft.MemoryStorage()],
  ["Condition: lock must", () => new py.Condition(new Mutex())],
  ["local: init must be a function", () => py.local({ count: 0 })],
  ['but got the string "soon"', () => new py.Queue().get("soon")],
  ["Barrier: timeoutMs must", () => new py.Barrier(2, undefined, null)],
  ["waitFor: timeoutMs must", () => new py.Condition().waitFor(() => true, null)],
  ["Thread: an extra argument", () => new py.Thread({ target: nothing }, [1])],
  ['use "maxWorkers"', () => new py.ThreadPoolExecutor({ max_workers: 1 })],
  ['use "timeoutMs"', () => py.wait([], { timeout_ms: 1 })],
  ["PriorityQueue: compare must", () => new py.PriorityQueue(0, "descending")],
  ["SharedWaitGroup: an extra argument (2)", () => new parallel.SharedWaitGroup(2)],
  ["SharedEvent: an extra argument", () => new py.SharedEvent(true)],
  ["SharedOnce: an extra argument", () => new parallel.SharedOnce(nothing)],
  ["waitForSync: timeoutMs must", () => new py.SharedCondition().waitForSync(() => true, null)],
])("refuses with a TypeError: %s", async (message, call) => {
  const warnings = collectWarnings();
  await expect(async () => call()).rejects.toMatchObject({
    name: "TypeError",
    message: expect.stringContaining(message),
  });
  expect(warnings).toEqual([]);
});

it.each<[caller: string, create: (options: object) => unknown, callbacks: string]>([
  ["DiskStorage: ", disk, "onSync onTornTail"],
  ["TcpTransport: ", tcp, "clusterId service report acceptClient"],
  ["TcpTransport: observer.", (observer) => tcp({ observer }), "connected disconnected left"],
  ["KvServer: observer.", (observer) => server({ observer }), "led"],
  ["Cluster: ", cluster, "makeNode corruptDisk transcript"],
])("refuses a callback that is no function at once: %s", (caller, create, callbacks) => {
  for (const name of callbacks.split(" "))
    for (const value of [false, {}])
      expect(() => create({ [name]: value })).toThrow(
        expect.objectContaining({
          name: "TypeError",
          message: expect.stringContaining(`${caller}${name} must be a function`),
        }),
      );
});

/** Each class with its arguments, and its methods whose first parameter is a timeout. */
const timed: [name: string, args: unknown[], methods: string][] = [
  ["Lock", [], "acquire"],
  ["RLock", [], "acquire"],
  ["Semaphore", [], "acquire"],
  ["Condition", [], "acquire wait"],
  ["Event", [], "wait"],
  ["Barrier", [1], "wait"],
  ["Queue", [], "get"],
  ["SimpleQueue", [], "get"],
  ["Future", [], "result exception"],
  ["Thread", [], "join"],
  ["SharedLock", [], "acquire acquireSync"],
  ["SharedRLock", [], "acquire acquireSync"],
  ["SharedSemaphore", [], "acquire acquireSync"],
  ["SharedCondition", [], "acquire acquireSync wait waitSync"],
  ["SharedEvent", [], "wait waitSync"],
  ["SharedBarrier", [1], "wait waitSync"],
  ["SharedQueue", [], "get getSync"],
];

it.each(timed)("%s refuses a boolean or null as a timeout", async (name, args, methods) => {
  for (const method of methods.split(" "))
    for (const timeout of [true, false, null])
      await expect(async () => new py[name](...args)[method](timeout)).rejects.toMatchObject({
        name: "TypeError",
        message: expect.stringContaining("timeoutMs must be a number of milliseconds"),
      });
});

it.each<[name: string, message: string, call: () => unknown]>([
  [
    "ValueError",
    'maxWorkers must be a positive integer, but got the string "4"',
    () => new py.ThreadPoolExecutor({ maxWorkers: "4" }),
  ],
  [
    "ValueError",
    'n must be a positive integer, but got the string "1"',
    () => new py.BoundedSemaphore().release("1"),
  ],
  ["TypeError", "Thread: options must be an object", () => new py.Thread(null, nothing)],
  ["NotPortableError", "new OsThread({ target: fn })", () => new py.OsThread(nothing)],
  ["ModuleUrlError", "portable: the first argument", () => py.portable(nothing)],
  ["TypeError", "parallel: fn must be a function", () => parallel.parallel("#missing")],
  ["TypeError", "portable: fn must be a function", () => py.portable("#object", {})],
  ["TypeError", "parallel: fn must be a function", () => parallel.parallel("#object", {})],
  ["TypeError", "transfer: list must", () => parallel.transfer(new ArrayBuffer(1))],
  ["NotACancelError", "null", () => parallel.sharedChan().send(1, null)],
  ["TypeError", "configurationOf: voters must", () => raft.configurationOf(1, 2, 3)],
  ["ConfigurationError", 'but got the string "1"', () => raft.configurationOf(["1"])],
  ["TypeError", "WorkerTransport: inboxes must", () => new raft.WorkerTransport(1, {})],
  ["TypeError", "KvClient: nodes must", () => new raft.KvClient({ nodes: "127.0.0.1:0" })],
  ["TypeError", "but got a string", () => new raft.KvClient({ nodes: "user:secret@127.0.0.1:0" })],
  [
    "TypeError",
    "TcpTransport: token must",
    () => new raft.TcpTransport({ id: 1, token: Buffer.from("secret") }),
  ],
  ["TypeError", "KvServer: peers must", () => server({ peers: {} })],
])("throws a %s: %s", (name, message, call) => {
  collectWarnings();
  expect(call).toThrow(
    expect.objectContaining({ name, message: expect.stringContaining(message) }),
  );
});

it.each<[name: string, message: string, call: () => unknown]>([
  ["TypeError", "wait: each element must be a Future, but got a promise", () => py.wait([promise])],
  ["TypeError", "asCompleted: each element", () => py.asCompleted([promise]).next()],
  ["TypeError", "withLock: lock must", () => py.withLock(new Mutex(), nothing)],
  ["TypeError", "waitFor: predicate must", () => new py.Condition().waitFor(true)],
  [
    "CannotCrossError",
    "argument 2 is a promise, which cannot be sent to another thread: await it first",
    () => remote(1, promise),
  ],
  ["CannotCrossError", "done in argument 1 is", () => remote({ done: nothing })],
  ["CannotCrossError", "through a sharedChan", () => remote(Readable.from([1]))],
  ["CannotCrossError", "through a sharedChan", () => remote(map([], nothing, { limit: 1 }))],
  ["TypeError", "newNode: transport must", () => leader({ transport: new raft.MemoryNetwork() })],
  ["TypeError", "newNode: storage must", () => leader({ storage: undefined })],
  [
    "OptionError",
    "heartbeatMs must be a number",
    () => leader({ heartbeatMs: "20", electionTimeoutMs: "100" }),
  ],
  ["ConfigurationError", "write configurationOf", () => leader({ bootstrap: [1] })],
  [
    "ConfigurationError",
    'but got the string "1"',
    async () => (await leader()).transferLeadership("1"),
  ],
  ["TypeError", "read: query must", async () => (await leader()).read("key")],
  ["TypeError", "changes must be an array", async () => (await leader()).changeMembership({})],
  ["TypeError", "NatsQueue.open: connection must", () => raft.NatsQueue.open(promise, "jobs")],
])("rejects with a %s: %s", async (name, message, call) => {
  collectWarnings();
  await expect(call()).rejects.toMatchObject({ name, message: expect.stringContaining(message) });
});

it("calls the function that capture returns without a this", async () => {
  const seen = new py.Future();
  function encode(this: unknown): Uint8Array {
    if (!seen.done()) seen.setResult(this);
    return new Uint8Array();
  }
  await leader({ snapshotEveryEntries: 1, stateMachine: { ...machine, capture: () => encode } });
  expect(await seen.result()).toBeUndefined();
});
