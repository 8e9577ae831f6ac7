// Every argument that is a duration or a point in time takes Temporal's values, and acts as it does with the number.

import { afterAll, describe, expect, expectTypeOf, it } from "vitest";
import { shutdown } from "../../src/csp/parallel/index.ts";
import { batch, debounce, idleTimeout, retry, throttle } from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import * as py from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";
import { hang } from "../csp/parallel/fork-join-functions.ts";

const { background, chan, now } = kit;
type Wait = (duration: kit.Duration) => unknown;

afterAll(shutdown);

const fail = () => Promise.reject(new Error("again"));
const never = () => new py.Future();
const channelOf = (...values: number[]) => {
  const channel = chan<number>(values.length);
  for (const value of values) channel.trySend(value);
  return channel;
};
async function twoOf(stream: AsyncIterable<unknown>, count = 2) {
  for await (const _ of stream) if (--count === 0) break;
}
const done = ([ctx]: [kit.Context, unknown]) => ctx.done().recv();

/** Calls `wait` while another thread holds `lock`. */
async function whileHeld(lock: py.Lock | py.RLock | py.Condition, wait: () => unknown) {
  const thread = new py.Thread({ target: () => lock.acquire() });
  thread.start();
  await thread.join();
  return wait();
}
async function holding(condition: py.Condition | os.SharedCondition, wait: () => unknown) {
  using _ = await condition.acquire();
  return await wait();
}

/** Each waits for its duration, and may then throw. */
const local: Record<string, Wait> = {
  sleep: (d) => kit.sleep(d),
  "gen.sleep": (d, group = new kit.errgroup.Group()) =>
    group
      .go(function* () {
        yield* gen.sleep(d);
      })
      .then(() => group.wait()),
  after: (d) => kit.after(d).recv(),
  newTimer: (d) => kit.newTimer(d).c.recv(),
  "Timer.reset": (d, timer = kit.newTimer(Infinity)) => (timer.reset(d), timer.c.recv()),
  newTicker: (d) => kit.newTicker(d).c.recv(),
  "Ticker.reset": (d, ticker = kit.newTicker(1)) => (ticker.reset(d), ticker.c.recv()),
  tick: (d) => kit.tick(d).recv(),
  afterFunc: (d) => new Promise<void>((resolve) => kit.afterFunc(d, resolve)),
  "FuncTimer.reset": (d) => new Promise<void>((end) => kit.afterFunc(Infinity, end).reset(d)),
  withTimeout: (d) => done(kit.withTimeout(background(), d)),
  withTimeoutCause: (d) => done(kit.withTimeoutCause(background(), d, "slow")),
  batch: (d) => twoOf(batch(channelOf(1), 2, d), 1),
  idleTimeout: (d) => idleTimeout(chan(), d).then(),
  throttle: (d) => twoOf(throttle(channelOf(1, 2), d)),
  debounce: (d) => twoOf(debounce(channelOf(1), d), 1),
  firstDelayMs: (d) => retry(fail, { attempts: 2, firstDelayMs: d, maxDelayMs: Infinity }),
  maxDelayMs: (d) => retry(fail, { attempts: 2, firstDelayMs: 1e12, maxDelayMs: d }),
  delayMs: (d) => retry(fail, { attempts: 2, delayMs: () => d }),
  attemptTimeoutMs: (d) => retry((_, ctx) => ctx.done().recv(), { attemptTimeoutMs: d }),
  "threading.sleep": (d) => py.sleep(d),
  "threading.Timer": (d, timer = new py.Timer(d, () => {})) => (timer.start(), timer.join()),
  "Thread.join": (d, thread = new py.Thread({ target: () => new py.Event().wait() })) => (
    thread.start(), thread.join(d)
  ),
  Lock: (d, lock = new py.Lock()) => whileHeld(lock, () => lock.acquire(d)),
  RLock: (d, lock = new py.RLock()) => whileHeld(lock, () => lock.acquire(d)),
  withLock: (d, lock = new py.Lock()) => whileHeld(lock, () => py.withLock(lock, () => {}, d)),
  "Condition.acquire": (d, c = new py.Condition()) => whileHeld(c, () => c.acquire(d)),
  "Condition.wait": (d, c = new py.Condition()) => holding(c, () => c.wait(d)),
  "Condition.waitFor": (d, c = new py.Condition()) => holding(c, () => c.waitFor(() => false, d)),
  Semaphore: (d) => new py.Semaphore(0).acquire(d),
  Event: (d) => new py.Event().wait(d),
  Barrier: (d) => new py.Barrier(2, undefined, d).wait(),
  "Barrier.wait": (d) => new py.Barrier(2).wait(d),
  "Queue.get": (d) => new py.Queue().get(d),
  "Queue.put": (d, queue = new py.Queue(1)) => queue.put(1).then(() => queue.put(2, d)),
  SimpleQueue: (d) => new py.SimpleQueue().get(d),
  "Future.result": (d) => never().result(d),
  "Future.exception": (d) => never().exception(d),
  wait: (timeoutMs) => py.wait([never()], { timeoutMs }),
  asCompleted: (timeoutMs) => twoOf(py.asCompleted([never()], { timeoutMs })),
  "Executor.map": (timeoutMs) =>
    twoOf(
      new py.ThreadPoolExecutor().map((_id: number) => new py.Event().wait(), [1], { timeoutMs }),
    ),
};

const takenLock = (lock = new os.SharedLock()) => (lock.acquireSync(), lock);
const fullQueue = (queue = new os.SharedQueue<number>(1)) => (queue.putSync(1), queue);
const hanging = () => {
  const thread = new os.OsThread({ target: hang, args: [new Int32Array(1)], daemon: true });
  thread.start();
  return thread;
};

/** These wait in real time. */
const shared: Record<string, Wait> = {
  "SharedLock.acquire": (d) => takenLock().acquire(d),
  "SharedLock.acquireSync": (d) => takenLock().acquireSync(d),
  "SharedSemaphore.acquire": (d) => new os.SharedSemaphore(0).acquire(d),
  "SharedSemaphore.acquireSync": (d) => new os.SharedSemaphore(0).acquireSync(d),
  "SharedEvent.wait": (d) => new os.SharedEvent().wait(d),
  "SharedEvent.waitSync": (d) => new os.SharedEvent().waitSync(d),
  SharedBarrier: (d) => new os.SharedBarrier(2, d).wait(),
  "SharedBarrier.wait": (d) => new os.SharedBarrier(2).wait(d),
  "SharedBarrier.waitSync": (d) => new os.SharedBarrier(2).waitSync(d),
  "SharedQueue.get": (d) => new os.SharedQueue().get(d),
  "SharedQueue.getSync": (d) => new os.SharedQueue().getSync(d),
  "SharedQueue.put": (d) => fullQueue().put(2, d),
  "SharedQueue.putSync": (d) => fullQueue().putSync(2, d),
  "SharedCondition.acquire": (d) => new os.SharedCondition(takenLock()).acquire(d),
  "SharedCondition.acquireSync": (d) => new os.SharedCondition(takenLock()).acquireSync(d),
  "SharedCondition.wait": (d, c = new os.SharedCondition()) => holding(c, () => c.wait(d)),
  "SharedCondition.waitSync": (d, c = new os.SharedCondition()) => holding(c, () => c.waitSync(d)),
  "SharedCondition.waitFor": (d, c = new os.SharedCondition()) =>
    holding(c, () => c.waitFor(() => false, d)),
  "SharedCondition.waitForSync": (d, c = new os.SharedCondition()) =>
    holding(c, () => c.waitForSync(() => false, d)),
  "OsThread.join": (d) => hanging().join(d),
  "OsThread.joinSync": (d) => hanging().joinSync(d),
};

/** Returns the result or the message of the error. */
const outcomeOf = (wait: Wait, duration: kit.Duration) =>
  Promise.try(wait, duration).then(
    (result) => typeof result,
    (error: Error) => error.message,
  );

const simulated = (wait: Wait, duration: kit.Duration) =>
  simulate(
    1,
    async (began = now()) => ({ outcome: await outcomeOf(wait, duration), ms: now() - began }),
    { leaks: "abandon" },
  );

const MONTH = Temporal.Duration.from({ months: 1 });
const NO_FIXED_LENGTH = /must not have months, which have no fixed length, but got P1M; use days$/;

describe("a duration", () => {
  it.each(Object.entries(local))("of %s", async (_name, wait) => {
    const withNumber = await simulated(wait, 90_000);
    expect(withNumber.ms).toBeGreaterThan(0);
    expect(await simulated(wait, Temporal.Duration.from("PT1M30S"))).toEqual(withNumber);
    expect((await simulated(wait, MONTH)).outcome).toMatch(NO_FIXED_LENGTH);
  });

  it.each(Object.entries(shared))("of %s", async (_name, wait) => {
    const began = now();
    const outcome = await outcomeOf(wait, Temporal.Duration.from({ milliseconds: 20 }));
    expect(now() - began).toBeGreaterThan(18);
    expect(outcome).toBe(await outcomeOf(wait, 20));
    expect(await outcomeOf(wait, MONTH)).toMatch(NO_FIXED_LENGTH);
  });

  it.each([
    ["P1W2DT3H", 219 * 3_600_000],
    ["PT0.0015S", 1.5],
    ["-P1W", 0],
  ])("%s lasts %d ms", async (text, ms) => {
    expect((await simulated(kit.sleep, Temporal.Duration.from(text))).ms).toBe(ms);
  });

  it.each<[unknown, string]>([
    [Temporal.Duration.from("P1Y2M"), "sleep: the duration must not have years"],
    [Temporal.Now.instant(), "or a Temporal.Duration, but got an object of class Instant"],
    [{ seconds: 1 }, "sleep: the duration must be a number of milliseconds, but got an object"],
  ])("is not %s", async (value, message) => {
    await expect(kit.sleep(value as number)).rejects.toThrow(message);
  });
});

describe("a point in time", () => {
  const uses: Record<string, (time: kit.Time) => unknown> = {
    since: kit.since,
    until: kit.until,
    withDeadline: (time) => kit.withDeadline(background(), time)[0].deadline(),
    withDeadlineCause: (time) => kit.withDeadlineCause(background(), time, 1)[0].deadline(),
  };
  const instant = Temporal.Instant.from("2000-01-02T03:04:05.678Z");
  const zoned = instant.toZonedDateTimeISO("Asia/Tokyo");

  it.each(Object.entries(uses))("of %s", async (name, use) => {
    const ms = instant.epochMilliseconds;
    const [first, ...others] = await simulate(1, () =>
      [ms, new Date(ms), instant, zoned].map((time) => use(time)),
    );
    expect(others).toEqual([first, first, first]);
    for (const wrong of [zoned.toPlainDateTime(), MONTH])
      expect(() => use(wrong as never)).toThrow(
        new RegExp(`^${name.replace("Cause", "")}: .* must be a point in time`),
      );
  });
});

it("the types tell the kinds apart", () => {
  expectTypeOf<Temporal.Instant>().not.toExtend<kit.Duration>();
  expectTypeOf<Temporal.Duration | Temporal.PlainDateTime>().extract<kit.Time>().toBeNever();
});
