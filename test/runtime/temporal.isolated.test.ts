// Every argument that is a duration or a point in time takes Temporal's values, and acts as it does with the number. One in
// place of options is refused. The tables are checked against the API reports, so a new argument or option needs a row.

import { afterAll, describe, expect, expectTypeOf, it } from "vitest";
import { shutdown } from "../../src/csp/parallel/index.ts";
import { batch, debounce, idleTimeout, retry, throttle } from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import * as py from "../../src/threading/index.ts";
import * as os from "../../src/threading/os/index.ts";
import { declarationsWith } from "../api/reported-inputs.ts";
import { hang } from "../csp/parallel/fork-join-functions.ts";
import { checkedDurations, optionsArguments, simulatedDurations } from "./temporal-arguments.ts";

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
  ...simulatedDurations,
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
  "RetryOptions.firstDelayMs": (d) =>
    retry(fail, { attempts: 2, firstDelayMs: d, maxDelayMs: Infinity }),
  "RetryOptions.maxDelayMs": (d) => retry(fail, { attempts: 2, firstDelayMs: 1e12, maxDelayMs: d }),
  "RetryOptions.delayMs": (d) => retry(fail, { attempts: 2, delayMs: () => d }),
  "RetryOptions.attemptTimeoutMs": (d) =>
    retry((_, ctx) => ctx.done().recv(), { attemptTimeoutMs: d }),
  "py.sleep": (d) => py.sleep(d),
  "py.Timer": (d, timer = new py.Timer(d, () => {})) => (timer.start(), timer.join()),
  "py.Timer.intervalMs": (intervalMs) =>
    Object.assign(new py.Timer(1, () => {}), { intervalMs }).run(),
  "py.Thread.join": (d, thread = new py.Thread({ target: () => new py.Event().wait() })) => (
    thread.start(), thread.join(d)
  ),
  "py.Lock.acquire": (d, lock = new py.Lock()) => whileHeld(lock, () => lock.acquire(d)),
  "py.RLock.acquire": (d, lock = new py.RLock()) => whileHeld(lock, () => lock.acquire(d)),
  "py.withLock": (d, lock = new py.Lock()) => whileHeld(lock, () => py.withLock(lock, () => {}, d)),
  "py.Condition.acquire": (d, c = new py.Condition()) => whileHeld(c, () => c.acquire(d)),
  "py.Condition.wait": (d, c = new py.Condition()) => holding(c, () => c.wait(d)),
  "py.Condition.waitFor": (d, c = new py.Condition()) =>
    holding(c, () => c.waitFor(() => false, d)),
  "py.Semaphore.acquire": (d) => new py.Semaphore(0).acquire(d),
  "py.Event.wait": (d) => new py.Event().wait(d),
  "py.Barrier": (d) => new py.Barrier(2, undefined, d).wait(),
  "py.Barrier.wait": (d) => new py.Barrier(2).wait(d),
  "py.Queue.get": (d) => new py.Queue().get(d),
  "py.Queue.put": (d, queue = new py.Queue(1)) => queue.put(1).then(() => queue.put(2, d)),
  "py.SimpleQueue.get": (d) => new py.SimpleQueue().get(d),
  "py.Future.result": (d) => never().result(d),
  "py.Future.exception": (d) => never().exception(d),
  "py.WaitOptions.timeoutMs": (timeoutMs) => py.wait([never()], { timeoutMs }),
  "py.asCompleted.timeoutMs": (timeoutMs) => twoOf(py.asCompleted([never()], { timeoutMs })),
  "py.MapOptions.timeoutMs": (timeoutMs) =>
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
  "SharedLockable.acquire": (d) => takenLock().acquire(d),
  "SharedLockable.acquireSync": (d) => takenLock().acquireSync(d),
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

/** These are named like durations, but a program passes none to them. */
const others = {
  "are times": "since until",
  "come from the package": `DiskOptions.onSync Exploration.elapsedMs NodeClock.lastsMs NodeStatus.sinceAnswerMs
    Reservation.delayMs Run.elapsedMs py.withLock.acquire`,
  "are set by the package":
    "FuncTimer Ticker Timer RaftOptions.electionTimeoutMs Receiver.electionTimeoutMs",
  "are abstract, or only mention one": "py.Lockable.acquire NodeOptions.limits",
};

describe("a duration", () => {
  it("has a row, wherever the API takes one", () => {
    // A SharedSemaphore inherits its methods.
    const rows = Object.keys({ ...local, ...shared, ...checkedDurations }).filter(
      (name) => !name.startsWith("SharedSemaphore"),
    );
    const listed = [...rows, ...Object.values(others).join(" ").split(/\s+/)];
    expect(declarationsWith(/\wMs\b|: Duration\b/).sort()).toEqual(listed.sort());
  });

  it.each(Object.entries(checkedDurations))("of %s", async (name, use) => {
    const withNumber = await outcomeOf(use, -90_000);
    expect(withNumber).toContain("-90000");
    expect(await outcomeOf(use, Temporal.Duration.from("-PT1M30S"))).toBe(withNumber);
    const refusal = await outcomeOf(use, MONTH);
    expect(refusal).toMatch(NO_FIXED_LENGTH);
    expect(refusal).toContain(name.split(".")[1]);
  });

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
    [
      Temporal.Instant.fromEpochMilliseconds(0),
      "or a Temporal.Duration, but got an object of class Instant",
    ],
    [{ seconds: 1 }, "sleep: the duration must be a number of milliseconds, but got an object"],
  ])("is not %s", async (value, message) => {
    await expect(kit.sleep(value as number)).rejects.toThrow(message);
  });
});

describe("in place of options", () => {
  it.each([5, Temporal.Duration.from("PT5S")])("OsThread misses its target in %o", (value) => {
    expect(() => new os.OsThread(value as never)).toThrow("the target option is missing");
  });

  it("every such argument has a row", () => {
    const passedByThePackage = [
      "ClusterOptions.makeNode",
      "FlightRecorder",
      "KvServerOptions.makeNode",
      "StartWorker",
    ];
    const pattern = /\b(options|limits|faults)\??:|[(,] ?\w+\??: \w*(Options|Settings|Limits)/;
    expect(declarationsWith(pattern).sort()).toEqual(
      [...Object.keys(optionsArguments), "OsThread", ...passedByThePackage].sort(),
    );
  });

  it.each(Object.entries(optionsArguments))(
    "%s refuses a duration or a time, as it does a number",
    async (_name, call) => {
      const errorFor = (value: unknown) =>
        Promise.try(call, value as never).then(
          () => "none",
          (error: unknown) => error,
        );
      const withNumber = await errorFor(5);
      expect(String(withNumber)).toMatch(/a number has no effect|but got 5/);
      for (const value of [Temporal.Duration.from("PT5S"), Temporal.Now.instant()]) {
        const error = await errorFor(value);
        expect(error).toBeInstanceOf((withNumber as Error).constructor);
        expect(String(error)).toMatch(
          /a Temporal\.\w+ has no effect|but got an object of class (Duration|Instant)/,
        );
      }
    },
  );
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
