// A store that a user's function sets belongs to that call. It lasts over the call's waits, and reaches neither a sibling nor
// the caller. The table runs twice, since importing /threading makes the runtime follow goroutines.

import { AsyncLocalStorage } from "node:async_hooks";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { fromAsyncIterable } from "../../src/csp/interop/events.ts";
import { GOMAXPROCS, SharedOnce, shutdown } from "../../src/csp/parallel/index.ts";
import { batch, broadcast, map, mapUnordered, merge, retry } from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import {
  afterFunc,
  background,
  contextAfterFunc,
  errgroup,
  go,
  Mutex,
  Once,
  onceValue,
  type Parked,
  singleflight,
  sleep,
  WaitGroup,
  withCancel,
  withLock,
} from "../../src/index.ts";
import { sched } from "../../src/runtime/running.ts";

type Steps = Generator<Parked, void, unknown>;
// oxlint-disable-next-line typescript/no-explicit-any -- it is an async function or a generator function.
type Fn = () => any;
/** Calls `fn` CALLS times, in the way that is tested. `look` checks the store of the code around the calls. */
type Runner = (fn: Fn, look: () => void) => unknown;

const CALLS = 3;
const ids = [0, 1, 2];
const user = new AsyncLocalStorage<unknown>();

/** Runs a generator as a goroutine, and waits for it. */
function inGenerator(body: () => Steps): Promise<void> {
  const group = new errgroup.Group();
  group.tryGo(body);
  return group.wait();
}

const inTurn =
  (operation: (fn: Fn) => Iterable<Parked>): Runner =>
  (fn, look) =>
    inGenerator(function* () {
      for (const _ of ids) {
        yield* operation(fn);
        look();
      }
    });

const together =
  (start: (fn: Fn, id: number) => unknown): Runner =>
  (fn) =>
    Promise.all(ids.map((id) => start(fn, id)));

/** Makes a function whose calls fail once `fn` has ended. */
function failing(fn: Fn): Fn {
  const fail = () => {
    throw new Error("again");
  };
  return () => {
    const result = fn();
    if (result instanceof Promise) return result.then(fail);
    return (function* () {
      yield* result;
      fail();
    })();
  };
}

const again = { attempts: CALLS, firstDelayMs: 0 };
const ignore = () => {};
const sourceOf = (fn: Fn): AsyncIterable<unknown> => ({
  [Symbol.asyncIterator]: () => ({ next: () => fn().then(() => ({ done: true })) }),
});

/** These take async functions and generator functions. */
const goroutines: Record<string, Runner> = {
  go: together((fn) => go(fn)),
  "go of a function that returns it": together((fn) => go(() => fn())),
  "WaitGroup.go": together((fn) => new WaitGroup().go(fn)),
  "an errgroup with a limit": (fn) => {
    const group = new errgroup.Group();
    group.setLimit(1);
    return Promise.all(ids.map(() => group.go(fn))).then(() => group.wait());
  },
  singleflight: together((fn, id) => new singleflight.Group().do(`${id}`, fn)),
  afterFunc: together((fn) => afterFunc(0, fn)),
  contextAfterFunc: (fn) => {
    const [ctx, cancel] = withCancel(background());
    for (const _ of ids) contextAfterFunc(ctx, fn);
    cancel();
  },
  map: (fn) => map(ids, fn, { limit: CALLS }),
  "map with a limit of 1": (fn) => map(ids, fn, { limit: 1 }),
  mapUnordered: (fn) => mapUnordered(ids, fn, { limit: 2 }),
  "a map and its source": (fn, look) => {
    function* source() {
      for (const id of ids) {
        look();
        yield id;
      }
    }
    return map(source(), fn, { limit: 2 });
  },
  "a map after a source that sets a store": (fn) => {
    function* source() {
      user.enterWith("source");
      for (const id of ids) {
        expect(user.getStore()).toBe("source");
        yield id;
      }
    }
    return map(source(), fn, { limit: 1 });
  },
  retry: (fn) => retry(failing(fn), again).catch(ignore),
  "retry in a generator": (fn, look) =>
    inGenerator(function* () {
      try {
        yield* gen.retry(failing(fn), again);
      } catch {
        look();
      }
    }),
  withLock: (fn, _, mutex = new Mutex()) => Promise.all(ids.map(() => withLock(mutex, fn))),
  "withLock in a generator": inTurn((fn) => gen.withLock(new Mutex(), fn)),
  "Once.do": together((fn) => new Once().do(fn)),
  doOnce: inTurn((fn) => gen.doOnce(new Once(), fn)),
  "SharedOnce.do": together((fn) => new SharedOnce().do(fn)),
};

/** These take only async functions. */
const callbacks: Record<string, Runner> = {
  onceValue: together((fn) => onceValue(fn)()),
  shouldRetry: (fn, look) =>
    retry(() => (look(), Promise.reject(new Error("again"))), {
      ...again,
      attempts: CALLS + 1,
      shouldRetry: () => fn().then(() => true),
    }).catch(ignore),
  "the sources of merge": (fn) => merge(ids.map(() => sourceOf(fn))),
  "the source of batch": together((fn) => batch(sourceOf(fn), 2).then(ignore)),
  "the source of broadcast": together((fn) => broadcast(sourceOf(fn)).subscribe().then(ignore)),
  fromAsyncIterable: together((fn) => fromAsyncIterable(sourceOf(fn)).done),
};

let threading: typeof import("../../src/threading/index.ts");

const threads: Record<string, Runner> = {
  Thread: together((target) => new threading.Thread({ target }).start()),
  Timer: together((fn) => new threading.Timer(0, fn).start()),
  "an executor": async (fn) => {
    await using pool = new threading.ThreadPoolExecutor({ maxWorkers: 1 });
    for (const _ of ids) pool.submit(fn);
  },
  "an executor's map": async (fn) => {
    await using pool = new threading.ThreadPoolExecutor({ maxWorkers: 2 });
    await Array.fromAsync(pool.map((_id: number) => fn(), ids, { buffersize: 1 }));
  },
  "an executor's initializer": together(async (initializer) => {
    await using pool = new threading.ThreadPoolExecutor({ initializer });
    expect(await pool.submit(() => user.getStore()).result()).toBe("caller");
  }),
  "done callbacks": (fn) => {
    const future = new threading.Future<number>();
    for (const _ of ids) future.addDoneCallback(fn);
    future.setResult(1);
  },
  "the action of a Barrier": together((fn) => new threading.Barrier(1, fn).wait()),
  "the predicate of waitFor": together((fn) =>
    new threading.Condition().waitFor(() => fn().then(() => true)),
  ),
  "withLock of threads": together((fn) => threading.withLock(new threading.Lock(), fn)),
};

const enterBound = user.enterWith.bind(user);
const ways = {
  "a bound enterWith": (id: number): undefined => void enterBound(id),
  withScope: (id: number): Disposable => user.withScope(id),
  enterWith: (id: number): undefined => void user.enterWith(id),
};

async function wrongStores(runner: Runner, kind: "async" | "generator", way: keyof typeof ways) {
  const wrong: string[] = [];
  const expectStore = (expected: unknown, where: string) => {
    if (user.getStore() !== expected) wrong.push(`${where}: ${String(user.getStore())}`);
  };
  const ended = new WaitGroup();
  ended.add(CALLS);
  let next = 0;
  const begin = () => (expectStore("caller", `call ${next} has begun with`), next++);
  const functions = {
    async async() {
      const id = begin();
      using _ = ways[way](id);
      for (const _wait of ids) {
        await sleep(1);
        expectStore(id, `call ${id} has woken with`);
      }
      ended.done();
    },
    *generator(): Steps {
      const id = begin();
      using _ = ways[way](id);
      for (const _wait of ids) {
        yield* gen.sleep(1);
        expectStore(id, `call ${id} has woken with`);
      }
      ended.done();
    },
  };
  await user.run("caller", async () => {
    const look = () => expectStore("caller", "the caller has");
    const running = runner(functions[kind], look);
    look();
    await Promise.all([running, ended.wait()]);
    look();
  });
  return wrong;
}

function table(runners: Record<string, Runner>, kinds: ("async" | "generator")[]): void {
  for (const [name, runner] of Object.entries(runners))
    for (const kind of kinds)
      it.each(["withScope", "enterWith", "a bound enterWith"] as const)(
        `${name}: %s in ${kind} functions`,
        async (way) => {
          expect(await wrongStores(runner, kind, way)).toEqual([]);
        },
      );
}

describe("while goroutines are not followed", () => {
  beforeAll(() => expect(sched.ambient).toBeNull());
  table(goroutines, ["async", "generator"]);
  table(callbacks, ["async"]);
});

describe("with threads", () => {
  beforeAll(async () => {
    threading = await import("../../src/threading/index.ts");
  });
  table(goroutines, ["async", "generator"]);
  table({ ...callbacks, ...threads }, ["async"]);

  it("calls on a worker thread", async () => {
    const { enterInProcess, enterOnWorker } = await import("../csp/parallel/scope-functions.ts");
    const { ProcessPoolExecutor } = await import("../../src/threading/os/index.ts");
    onTestFinished(shutdown);
    GOMAXPROCS(1);
    await using pool = new ProcessPoolExecutor({ maxWorkers: 1 });
    const expected = ids.map((id) => [undefined, id]);
    expect(await Promise.all(ids.map((id) => enterOnWorker(id)))).toEqual(expected);
    expect(await Array.fromAsync(pool.map(enterInProcess, ids))).toEqual(expected);
  });
});
