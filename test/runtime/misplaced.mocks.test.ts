// A context, a signal or options in the wrong place: every function honours them, throws or warns.

import { EventEmitter } from "node:events";
import { expect, it, vi } from "vitest";
import * as events from "../../src/csp/interop/events.ts";
import * as streams from "../../src/csp/interop/streams.ts";
import * as parallel from "../../src/csp/parallel/index.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import * as testing from "../../src/testing/index.ts";
import * as threading from "../../src/threading/index.ts";
import { inGenerator } from "../csp/pipeline/consumers.ts";
import { blockingOperations, Setup } from "./blocking-operations.ts";
import { captureWarnings } from "./warnings.ts";

// `main` would end the process.
vi.mock("../../src/runtime/platform/exit.ts", async (original) => ({
  ...(await original<object>()),
  exit() {},
}));

const warnings = captureWarnings();

type Callable = (...args: unknown[]) => unknown;

const isFunction = (value: unknown): value is Callable => typeof value === "function";
const isClass = (value: Callable) => Function.prototype.toString.call(value).startsWith("class");
const prefixed = (prefix: string, values: object) =>
  Object.entries(values).map(([name, value]) => [prefix + name, value as unknown] as const);

/** The functions and classes of the entry points, without the errors. */
const exported = new Map(
  [
    ...prefixed("", { ...kit, ...pipeline, ...events, ...streams }),
    ...prefixed("gen.", gen),
    ...prefixed("errgroup.", kit.errgroup),
    ...prefixed("singleflight.", kit.singleflight),
  ].filter(
    (entry): entry is [string, Callable] => isFunction(entry[1]) && !entry[0].endsWith("Error"),
  ),
);

const nothing = () => {};
const live = kit.background();
const never = Number.POSITIVE_INFINITY;
const eventOptions = { capacity: 1, overflow: "fail" };

/** Makes an object of each class that has methods which wait. */
const objects: Record<string, () => object> = {
  Chan: () => kit.chan(),
  Cond: () => kit.newCond(new kit.Mutex()),
  KeyedSemaphore: () => new kit.KeyedSemaphore(1),
  Mutex: () => new kit.Mutex(),
  Once: () => new kit.Once(),
  RateLimiter: () => new pipeline.RateLimiter(1, 1),
  RWMutex: () => new kit.RWMutex(),
  Semaphore: () => new kit.Semaphore(1),
  WaitGroup: () => new kit.WaitGroup(),
  "errgroup.Group": () => new kit.errgroup.Group(),
  "singleflight.Group": () => new kit.singleflight.Group(),
};
const make = (name: string) => objects[name]?.();

/** Calls a function, a constructor or a method by its name, and waits for a promise, a stream or an operation. */
async function call(name: string, args: unknown[]): Promise<unknown> {
  const [owner = "", method = name] = name.split("#");
  const object = owner === method ? undefined : make(owner);
  const fn = (object === undefined ? exported.get(name) : Reflect.get(object, method)) as Callable;
  const result: unknown = isClass(fn) ? Reflect.construct(fn, args) : fn.apply(object, args);
  if (!name.startsWith("gen.")) return result;
  return inGenerator(function* () {
    return yield* result as kit.Operation<unknown>;
  });
}

/** The arguments after which a context or a signal is refused. */
const refusing: [string, unknown[]][] = [
  ["batch", [[1], 1]],
  ["gen.acquire", [make("Semaphore")]],
  ["idleTimeout", [[1]]],
  ["map", [[1], nothing]],
  ["notifyContext", [live]],
  ["RateLimiter#wait", []],
  ["Semaphore#acquire", []],
];

/** The arguments after which a context, a signal or options are one too many. */
const warning: [string, unknown[]][] = [
  ["after", [1]],
  ["afterFunc", [never, nothing]],
  ["chan", [1]],
  ["contextAfterFunc", [live, nothing]],
  ["contextFromSignal", [new AbortController().signal, live]],
  ["errgroup.Group#tryGo", [nothing]],
  ["fromAsyncIterable", [(async function* () {})(), {}]],
  ["fromEmitter", [new EventEmitter(), "event", eventOptions]],
  ["fromEventTarget", [new EventTarget(), "event", eventOptions]],
  ["fromReadableStream", [new ReadableStream(), {}]],
  ["KeyedSemaphore", [1]],
  ["main", [nothing]],
  ["newTicker", [never]],
  ["newTimer", [never]],
  ["onceFunc", [nothing]],
  ["onceValue", [nothing]],
  ["onceValues", [nothing]],
  ["RateLimiter", [1, 1]],
  ["Semaphore", [1]],
  ["singleflight.Group#doChan", ["key", nothing]],
  ["sleep", [0, undefined]],
  ["tick", [never]],
  ["toReadableStream", [kit.chan(), {}]],
  ["toWritableStream", [kit.chan(), {}]],
  ["withCancel", [live]],
  ["withCancelCause", [live]],
  ["withDeadline", [live, never]],
  ["withLock", [make("Semaphore"), nothing, { weight: 1 }]],
  ["withoutCancel", [live]],
  ["withTimeout", [live, never]],
];

/** The arguments after which options come, in whose place a bare signal is refused. */
const takingOptions: [string, unknown[]][] = [
  ["broadcast", [[]]],
  ["fromAsyncIterable", [(async function* () {})()]],
  ["fromReadableStream", [new ReadableStream()]],
  ["errgroup.withContext", [live]],
  ["errgroup.withResults", [live]],
  ["retry", [nothing]],
  ["toReadableStream", [kit.chan()]],
  ["toWritableStream", [kit.chan()]],
];

const exempt = {
  "never waits": `cause close contextKey ContextKey dump errorIs Goexit Gosched gen.Gosched named now NumGoroutine since
    trace trySelect until withValue add allow broadcast describe done forget forKey held release reserve resize rLocker rUnlock
    setLimit signal tryAcquire tryLock tryRecv tryRecvOk tryRLock trySend unlock waiting`,
  "has no parameters": "background stacks todo Mutex Once RWMutex singleflight.Group",
  "is tested with the other mistakes": "Cond errgroup.Group newCond WaitGroup",
  "takes any value there": "go withDeadlineCause withTimeoutCause",
  "is not for programs to call":
    "abandoned blocker Guard Locker offer Permit poll receiveFor sendFor",
};

const [ended, end] = kit.withCancel(live);
end();
const wrong = [ended, ended.signal, { timeoutMs: 1 }];

it("the tables have every function and method", () => {
  const methods = Object.keys(objects).flatMap((owner) => {
    const names: string[] = [];
    for (
      let on = Object.getPrototypeOf(make(owner));
      on !== Object.prototype;
      on = Object.getPrototypeOf(on)
    ) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(on)))
        if (isFunction(value) && name !== "constructor") names.push(`${owner}#${name}`);
    }
    return names;
  });
  const listed = new Set(
    [...blockingOperations, ...refusing, ...warning, ...takingOptions].map(([name]) => name),
  );
  const others = new Set(Object.values(exempt).join(" ").split(/\s+/));
  const isMissing = (name: string) => !listed.has(name) && !others.has(name.replace(/.*#/, ""));
  expect([...exported.keys(), ...methods].filter(isMissing)).toEqual([]);
});

it.each(blockingOperations)(
  "%s honours a context or a signal as its last argument",
  async (_name, wait) => {
    for (const cancel of [ended, ended.signal, { ...ended }])
      await expect(wait(cancel, new Setup("ready"))).rejects.toBe(kit.Canceled);
    expect(warnings).toEqual([]);
  },
);

it.each(refusing)("%s refuses one that comes too early", async (name, args) => {
  for (const cancel of [ended, ended.signal])
    await expect(call(name, [...args, cancel])).rejects.toBeInstanceOf(RangeError);
});

it("does not warn of what array methods and emitters pass to any callback", async () => {
  for (const other of [0, [], new Event("event"), null, undefined]) await call("chan", [1, other]);
  expect(warnings).toEqual([]);
});

// Each text is printed once, so the rows take the three kinds in turn.
it.each(warning.map(([name, args], n) => [name, args, wrong[n % 3]] as const))(
  "%s warns of one that comes after its arguments",
  async (name, args, extra) => {
    await call(name, [...args, extra]);
    expect(warnings).toEqual([expect.stringMatching(`${name.replace("#", ".")}: .* no effect`)]);
  },
);

it.each(takingOptions)("%s refuses a signal in place of its options", async (name, args) => {
  await expect(call(name, [...args, ended.signal])).rejects.toThrow(
    `${name}: a signal has no effect in place of the options`,
  );
});

it("refuses a function in place of the options", async () => {
  await expect(call("retry", [nothing, nothing])).rejects.toThrow(
    "retry: a function has no effect",
  );
});

it("does not warn of an index or a key in place of the options", async () => {
  for (const key of [0, "key"])
    await call("fromAsyncIterable", [(async function* () {})(), key, []]);
  expect(warnings).toEqual([]);
});

it.each<[string, string, (cancel: kit.Cancel) => unknown]>([
  ["map", "stopOnError", (cancel) => pipeline.map([], nothing, { limit: 1 }, cancel)],
  ["retry", "attempts", (cancel) => pipeline.retry(nothing, {}, cancel)],
  ["broadcast", "keepOpen", (cancel) => pipeline.broadcast([], {}, cancel)],
  ["subscribe", "capacity", (cancel) => pipeline.broadcast([]).subscribe(cancel)],
  ["acquire", "priority", (cancel) => acquirePaused((slots) => slots.acquire(1, cancel))],
  [
    "acquire",
    "weight",
    (cancel) => acquirePaused((slots) => call("gen.acquire", [slots, 1, cancel])),
  ],
])("%s does not warn of a field %s in the object that cancels", async (_name, option, use) => {
  await use({ ...live, [option]: 1 });
  expect(warnings).toEqual([]);
});

async function acquirePaused(acquire: (slots: kit.Semaphore) => Promise<unknown>): Promise<void> {
  const slots = new kit.Semaphore(0);
  const acquired = acquire(slots);
  while (slots.waiting === 0) await kit.Gosched();
  slots.resize(1);
  await acquired;
}

it("select does not warn of a context that is also in a case", async () => {
  const { signal } = new AbortController();
  await kit.select({ sent: kit.send(kit.chan(1), 1, signal) }, signal);
  expect(warnings).toEqual([]);
});

it("does not warn of options that also serve to cancel", async () => {
  const options = { ...live, attempts: 1 };
  await pipeline.retry(nothing, options, options);
  expect(warnings).toEqual([]);
});

it.each<[string, unknown, unknown[]]>([
  ["simulate", testing.simulate, [0, nothing, {}]],
  ["record", testing.record, [0, nothing, {}]],
  ["explore", testing.explore, [1, nothing, {}]],
  ["exploreAll", testing.exploreAll, [() => testing.randomBelow(2), {}]],
  ["sharedChan", parallel.sharedChan, [1]],
])("%s of another entry point warns of a signal after its arguments", async (name, fn, args) => {
  await (fn as Callable)(...args, ended.signal);
  expect(warnings).toEqual([expect.stringContaining(`${name}: an extra argument`)]);
});

it("threading refuses a signal as a timeout", () => {
  expect(() => new threading.Event().wait(ended.signal as never)).toThrow(
    "timeoutMs must be a number of milliseconds",
  );
});
