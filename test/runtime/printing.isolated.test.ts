// What `console.log` prints for channels, locks, wait groups, contexts and the objects of `threading`.

import { inspect } from "node:util";
import * as kit from "goroutine-kit";
import * as parallel from "goroutine-kit/parallel";
import * as threading from "goroutine-kit/threading";
import * as os from "goroutine-kit/threading/os";
import { expect, it } from "vitest";
import { nextWaitedOnId } from "../../src/runtime/scheduler/wait-registry.ts";

it.each([
  ["Chan", kit.chan],
  ["SharedChan", parallel.sharedChan],
])("a %s prints its length, its capacity and whether it is closed", (name, make) => {
  const ch = make<string>(7);
  expect(inspect(ch)).toBe(`${name} { len: 0, cap: 7, closed: false }`);
  ch.trySend("secret");
  ch.close();
  expect(inspect({ ch })).toBe(`{ ch: ${name} { len: 1, cap: 7, closed: true } }`);
});

it("printing a channel does not change the numbers in reports", () => {
  const before = nextWaitedOnId();
  inspect(kit.chan());
  expect(nextWaitedOnId()).toBe(before + 1);
});

it("a proxy of a channel prints without an error, also in a failed assertion", () => {
  const proxy = new Proxy(kit.chan(), {});
  expect(inspect(proxy)).toMatch(/Chan/);
  expect(() => expect(proxy).toBeNull()).toThrow("to be null");
});

it("a program can still choose what an object prints", () => {
  expect(inspect(Object.assign(kit.chan(), { [inspect.custom]: () => "jobs" }))).toBe("jobs");
});

it("a mutex prints whether it is locked, and how many wait", () => {
  const mutex = new kit.Mutex();
  expect(inspect(mutex)).toBe("Mutex { locked: false, waiting: 0 }");
  for (let n = 0; n < 3; n++) mutex.lock().catch(expect.unreachable);
  expect(inspect(mutex)).toBe("Mutex { locked: true, waiting: 2 }");
});

it("an RWMutex counts waiting readers and writers", () => {
  const rw = new kit.RWMutex();
  Promise.all([rw.rLock(), rw.lock(), rw.rLock()]).catch(expect.unreachable);
  expect(inspect(rw)).toBe("RWMutex { writing: false, readers: 1, waiting: 2 }");
  expect(inspect(rw.rLocker())).toBe("RLocker { waiting: 1 }");
  rw.rUnlock();
  expect(inspect(rw)).toBe("RWMutex { writing: true, readers: 0, waiting: 1 }");
});

it("shared mutexes print whether they are held", () => {
  const [mutex, rw] = [new parallel.SharedMutex(), new parallel.SharedRWMutex()];
  expect(inspect(mutex)).toBe("SharedMutex { locked: false }");
  mutex.tryLock();
  expect(inspect(mutex)).toBe("SharedMutex { locked: true }");
  rw.tryRLock();
  expect(inspect(rw)).toBe("SharedRWMutex { writing: false, readers: 1 }");
  rw.rUnlock();
  rw.tryLock();
  expect(inspect(rw)).toBe("SharedRWMutex { writing: true, readers: 0 }");
});

it("semaphores print how much is held", () => {
  const [local, shared] = [new kit.Semaphore(5), new parallel.SharedSemaphore(5)];
  Promise.all([local.acquire(3), local.acquire(3), shared.acquire(3)]).catch(expect.unreachable);
  expect(inspect(local)).toBe("Semaphore { size: 5, held: 3, waiting: 1 }");
  expect(inspect(shared)).toBe("SharedSemaphore { size: 5, held: 3 }");
});

it.each([
  ["WaitGroup", kit.WaitGroup],
  ["SharedWaitGroup", parallel.SharedWaitGroup],
])("a %s prints its counter", (name, Group) => {
  const group = new Group();
  group.add(2);
  expect(inspect(group)).toBe(`${name} { counter: 2 }`);
});

it.each([
  ["<unlocked Lock>", () => new threading.Lock()],
  ["<unlocked RLock owner=none count=0>", () => new threading.RLock()],
  ["<BoundedSemaphore: value=2/2>", () => new threading.BoundedSemaphore(2)],
  ["<unlocked SharedLock>", () => new os.SharedLock()],
  ["<unlocked SharedRLock owner=none count=0>", () => new os.SharedRLock()],
  ["<SharedSemaphore: value=2>", () => new os.SharedSemaphore(2)],
  ["<Barrier: waiters=0/2>", () => new threading.Barrier(2)],
  ["<Condition(<unlocked Lock>, 0)>", () => new threading.Condition(new threading.Lock())],
  ["<Event: unset>", () => new threading.Event()],
  ["<Future state=pending>", () => new threading.Future()],
  ["<Thread(poller, initial)>", () => new threading.Thread({ name: "poller" })],
  ["<SimpleQueue: qsize=0>", () => new threading.SimpleQueue()],
  ["<ProcessPoolExecutor: open, queued=0>", () => new os.ProcessPoolExecutor()],
  ["<SharedBarrier: waiters=0/2>", () => new os.SharedBarrier(2)],
  ["<SharedCondition(<unlocked SharedLock>)>", () => new os.SharedCondition(new os.SharedLock())],
  ["<SharedEvent: unset>", () => new os.SharedEvent()],
])("%s prints in Python's style", (line, make) => {
  expect(inspect(make())).toBe(line);
});

it("no class of threading or threading/os is left without a printed form", () => {
  const blank = Object.entries({ ...threading, ...os }).filter(([name, value]) => {
    if (typeof value !== "function" || !/^[A-Z]/.test(name)) return false;
    return !(value.prototype instanceof Error || inspect.custom in value.prototype);
  });
  expect(blank.map(([name]) => name)).toEqual(["Executor"]); // abstract, and without state
});

it("a queue prints its size, but not its items", async () => {
  for (const Queue of [threading.Queue, threading.LifoQueue, os.SharedQueue]) {
    const queue = new Queue<string>(3);
    await queue.put("secret");
    expect(inspect(queue)).toBe(`<${Queue.name}: qsize=1 of 3>`);
  }
});

it("an executor prints its state, and how many calls have not begun", async () => {
  const pool = new threading.ThreadPoolExecutor({ maxWorkers: 1 });
  const first = pool.submit(() => inspect(pool));
  pool.submit(() => {});
  expect(await first.result()).toBe("<ThreadPoolExecutor: open, queued=1>");
  await pool.shutdown();
  expect(inspect(pool)).toBe("<ThreadPoolExecutor: shut down, queued=0>");
});

it("the result of acquire prints whether it was disposed of", async () => {
  const held = await new threading.Lock().acquire();
  expect(inspect(held)).toBe("<Held: not disposed>");
  held[Symbol.dispose]();
  expect(inspect(held)).toBe("<Held: disposed>");
});

it("a local prints the properties of the calling thread", async () => {
  const mine = threading.local(() => ({ count: 0 }));
  mine.count++;
  await using pool = new threading.ThreadPoolExecutor();
  expect(await pool.submit(() => inspect([mine.count, mine])).result()).toContain("{ count: 0 }");
  expect(inspect(mine)).toContain("{ count: 1 }");
  expect(Reflect.ownKeys(mine)).toEqual(["count"]);
});

it("a context prints its error and deadline, but not its values", async () => {
  const open = "Context { err: undefined, deadline: undefined }";
  expect(inspect(kit.background())).toBe(open);
  const [parent, cancel] = kit.withDeadline(kit.background(), 9_000_000_000_000);
  const ctx = kit.withValue(parent, "token", "secret");
  expect(inspect(ctx)).toBe("Context { err: undefined, deadline: 9000000000000 }");
  const flight = await new kit.singleflight.Group().doContext("key", (own) => inspect(own), ctx);
  expect(flight.value).toBe(open);
  cancel();
  expect(inspect(ctx)).toBe("Context { err: CanceledError, deadline: 9000000000000 }");
});

it("keeps the fields of a thread's subclass, and does not initialise a local", () => {
  class Sum extends threading.Thread {
    result: unknown = 42;
  }
  const thread = new Sum({ name: "sum" });
  expect(inspect(thread)).toBe("<Sum(sum, initial)> { result: 42 }");
  thread.result = [[[42]]];
  expect(inspect(thread, { depth: 1 })).toContain("[ [Array] ]");
  expect(inspect(thread, { depth: null })).toContain("[ [ [ 42 ] ] ]");
  thread.result = thread;
  expect(inspect(thread, { depth: null })).toBe(
    "<Sum(sum, initial)> { result: <Sum(sum, initial)> }",
  );
  expect(inspect(threading.local(() => ({ count: 0 })))).toBe("<local>");
});

it.each<[{ new (...args: never[]): object }, ...unknown[]]>([
  [threading.Barrier, 2],
  [threading.Condition],
  [threading.Event],
  [threading.Future],
  [threading.Queue],
  [threading.SimpleQueue],
  [threading.ThreadPoolExecutor],
  [os.ProcessPoolExecutor],
  [os.SharedBarrier, 2],
  [os.SharedCondition],
  [os.SharedEvent],
  [os.SharedQueue],
])("a subclass of %O prints its own fields after the state", (Base, ...args) => {
  class Labelled extends Base {
    label = "jobs";
  }
  expect(inspect(Reflect.construct(Labelled, args))).toMatch(/^<.*> \{ label: 'jobs' \}$/);
});

it("the results of an executor's map print how many calls are still to be read", async () => {
  await using pool = new threading.ThreadPoolExecutor();
  const results = pool.map((n: number) => n, [1, 2, 3]);
  await results.next();
  expect(inspect(results)).toBe("<Results: unread=2>");
});

it("prints the fields of each of a group of peers once, and runs no getter", () => {
  const peers = Array.from({ length: 5 }, () => new threading.Queue());
  for (const queue of peers) Object.assign(queue, { peers });
  Object.defineProperty(peers[0], "lazy", { enumerable: true, get: expect.unreachable });
  const text = inspect(peers[0], { depth: null });
  expect(text.match(/peers:/g)).toHaveLength(5);
  expect(text).toContain("lazy: [Getter]");
  expect(inspect(peers[0], { depth: null })).toBe(text);
});
