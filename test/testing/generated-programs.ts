// Small random programs that use every primitive of `sync`, channels, plain awaits and the platform's callbacks. None
// can deadlock or throw. Each returns the order of its events, with what each event saw.

import * as fc from "fast-check";
import * as gen from "../../src/gen.ts";
import {
  Cond,
  chan,
  errgroup,
  Gosched,
  go,
  Mutex,
  NumGoroutine,
  Once,
  onceValue,
  RWMutex,
  recv,
  Semaphore,
  select,
  singleflight,
  sleep,
  WaitGroup,
} from "../../src/index.ts";

/** All timers have this delay, so that the speed of the machine does not decide their order. */
const DELAY_MS = 4;

const stub = async () => {};

function sharedState() {
  const [tokens, others] = [chan<number>(20), chan<number>(20)];
  for (let n = 0; n < 9; n++) for (const each of [tokens, others]) each.trySend(n);
  const mutex = new Mutex();
  return {
    tokens,
    others,
    mutex,
    cond: new Cond(mutex),
    rw: new RWMutex(),
    semaphore: new Semaphore(1),
    once: new Once(),
    value: onceValue(stub),
    flights: new singleflight.Group<string, void>(),
    group: new WaitGroup(),
    controller: new AbortController(),
    goroutines: 0,
    /** An operation that one goroutine starts and others await. */
    pending: null as Promise<unknown> | null,
  };
}

type Shared = ReturnType<typeof sharedState>;
type Log = (seen: unknown) => void;

async function holding(taken: Promise<Disposable>): Promise<void> {
  using _ = await taken;
  await stub();
}

const AWAITED = {
  stub,
  nested: async () => stub(),
  tick: () => new Promise((resolve) => process.nextTick(resolve)),
  microtask: () => new Promise<void>((resolve) => queueMicrotask(resolve)),
  immediate: () => new Promise((resolve) => setImmediate(resolve)),
  timeout: () => new Promise((resolve) => setTimeout(resolve, DELAY_MS)),
  sleep: () => sleep(DELAY_MS),
  yield: () => Gosched(),
  send: (s) => s.tokens.send(0),
  receive: (s) => s.tokens.recv(),
  select: (s) => select({ a: recv(s.tokens), b: recv(s.others) }).then((event) => event.case),
  race: (s) => Promise.race([s.tokens.recv(), stub()]),
  shared: (s) => (s.pending ??= s.tokens.recv()),
  mutex: (s) => holding(s.mutex.lock()),
  read: (s) => holding(s.rw.rLock()),
  write: (s) => holding(s.rw.lock()),
  semaphore: (s) => holding(s.semaphore.acquire()),
  cond: async ({ mutex, cond }) => {
    using _ = await mutex.lock();
    go(() => cond.broadcast());
    await cond.wait();
  },
  once: (s) => s.once.do(stub),
  onceValue: (s) => s.value(),
  flight: (s) => s.flights.do("key", stub).then((flight) => flight.shared),
  errgroup: () => {
    const group = new errgroup.Group();
    group.tryGo(stub);
    return group.wait();
  },
} satisfies Record<string, (s: Shared) => Promise<unknown>>;

/** Actions that do not wait. */
const INSTANT = {
  job: (_, log) => void stub().then(() => log("j"), log),
  laterTick: (_, log) => process.nextTick(log, "t"),
  laterImmediate: (_, log) => void setImmediate(log, "i"),
  laterSend: (s, log) => void s.tokens.send(0).then(() => log("s"), log),
  go: (_, log) => go(() => log("g")),
  tryLock: (s) => s.mutex.tryLock() && s.mutex.unlock(),
  count: (s) => NumGoroutine() - s.goroutines,
  abort: (s) => s.controller.abort(),
} satisfies Record<string, (s: Shared, log: Log) => unknown>;

/** The operations that a generator performs itself. It awaits the promises of the other actions. */
const OPERATIONS: Partial<Record<Action, (s: Shared) => gen.Operation<unknown>>> = {
  sleep: () => gen.sleep(DELAY_MS),
  yield: () => gen.Gosched(),
  send: (s) => gen.send(s.tokens, 0),
  receive: (s) => gen.recv(s.tokens),
  once: (s) => gen.doOnce(s.once, stub),
};

type Action = keyof typeof AWAITED | keyof typeof INSTANT;

export interface Script {
  /** An async goroutine, a generator goroutine, or a plain call of an async function. */
  readonly kind: "async" | "generator" | "call";
  readonly actions: readonly Action[];
}

export interface Plan {
  readonly scripts: readonly Script[];
  /** Whether the action `abort` ends the wait for the goroutines. */
  readonly isCancellable: boolean;
}

const ACTIONS = [...Object.keys(AWAITED), ...Object.keys(INSTANT)] as Action[];

export const plans: fc.Arbitrary<Plan> = fc.record({
  scripts: fc
    .array(
      fc.record({
        kind: fc.constantFrom("async" as const, "generator" as const, "call" as const),
        actions: fc.array(fc.constantFrom(...ACTIONS), { minLength: 1, maxLength: 2 }),
      }),
      { minLength: 2, maxLength: 3 },
    )
    .filter((scripts) => scripts.flatMap(({ actions }) => actions).length <= 3),
  isCancellable: fc.boolean(),
});

function isInstant(action: Action): action is keyof typeof INSTANT {
  return action in INSTANT;
}

async function playAsync(s: Shared, actions: readonly Action[], log: Log): Promise<void> {
  for (const action of actions)
    log(isInstant(action) ? INSTANT[action](s, log) : await AWAITED[action](s));
}

function* playGenerator(
  s: Shared,
  actions: readonly Action[],
  log: Log,
): Generator<gen.Parked, void, unknown> {
  for (const action of actions) {
    if (isInstant(action)) log(INSTANT[action](s, log));
    else log(yield* OPERATIONS[action]?.(s) ?? gen.awaiting<unknown>(AWAITED[action](s)));
  }
}

export function programOf({ scripts, isCancellable }: Plan): () => Promise<string> {
  const counts = scripts.some(({ actions }) => actions.includes("count"));
  return async () => {
    const s = sharedState();
    if (counts) s.goroutines = NumGoroutine();
    const events: string[] = [];
    const calls: Promise<void>[] = [];
    scripts.forEach(({ kind, actions }, id) => {
      const log: Log = (seen) => void events.push(`${"ABC"[id]}${JSON.stringify(seen) ?? ""}`);
      if (kind === "call") calls.push(playAsync(s, actions, log));
      else if (kind === "async") s.group.go(playAsync, s, actions, log);
      else s.group.go(playGenerator, s, actions, log);
    });
    try {
      await s.group.wait(isCancellable ? s.controller.signal : undefined);
    } catch {
      events.push("cancelled");
    }
    for (const call of calls) await call;
    return events.join(" ");
  };
}

type Caller = (program: () => Promise<string>) => Promise<string>;

function callerBy(later: (call: () => void) => unknown): Caller {
  return (program) => new Promise((resolve) => later(() => resolve(program())));
}

/** The places from which real code calls a program. */
export const CALLERS: Readonly<Record<string, Caller>> = {
  "a promise job": callerBy((call) => stub().then(call)),
  "a tick": callerBy((call) => process.nextTick(call)),
  "an immediate": callerBy((call) => setImmediate(call)),
  "a timeout": callerBy((call) => setTimeout(call)),
  "a goroutine": (program) =>
    new Promise((resolve) => {
      go(() => program().then(resolve));
    }),
};
