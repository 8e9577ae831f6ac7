// leakCheck beside other tests, fixtures and goroutines that never rest.

import { AsyncResource } from "node:async_hooks";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import {
  after,
  background,
  type Chan,
  chan,
  Gosched,
  go,
  newTicker,
  recv,
  select,
  withCancel,
} from "../../src/index.ts";
import { observed } from "../../src/runtime/scheduler/observer.ts";
import { type LeakCheck, LeakError, leakCheck, simulate } from "../../src/testing/index.ts";
import { Thread } from "../../src/threading/index.ts";

const verdictOf = (check: LeakCheck) =>
  check.verify().then(
    () => "passes",
    (error: unknown) => (error instanceof LeakError ? "leaks" : error),
  );

async function drain(values: Chan<unknown>): Promise<void> {
  for await (const _ of values);
}

/** Leaves a plain async function waiting on `ch`. */
// oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
const block = (ch: Chan<unknown>) => void drain(ch);

/** Calls `fn` in an async context that it cannot change for its caller, as a test runner calls a hook. */
const asHook = <T>(fn: () => T): T => new AsyncResource("hook").runInAsyncScope(fn);

function spin(): void {
  let isOver = false;
  onTestFinished(async () => {
    isOver = true;
    await turn();
  });
  go(async function spinner() {
    while (!isOver) await Gosched();
  });
}

it("observes nothing once it has ended", async () => {
  const check = leakCheck();
  expect(observed.watch).not.toBeNull();
  block(chan());
  expect(await verdictOf(check)).toBe("leaks");
  expect(observed.watch).toBeNull();
});

describe("a goroutine that spins", () => {
  it("is a leak", { timeout: 30_000 }, async () => {
    const check = leakCheck();
    spin();
    await expect(check.verify()).rejects.toThrow(/: spinner[\s\S]*a loop that never blocks/);
  });

  it("does not fail a later check", async () => {
    spin();
    const check = leakCheck();
    go(() => turn());
    expect(await verdictOf(check)).toBe("passes");
  });
});

it.each([
  [true, "passes"],
  [false, "leaks"],
])("waits for a plain function that is still sending; it closes: %s", async (closes, verdict) => {
  go(() => {}); // a fixture that is still starting
  const [check, rows] = [leakCheck(), chan()];
  let isSending = true;
  block(rows);
  const sent = (async () => {
    while (isSending) await rows.send(0);
    if (closes) rows.close();
  })();
  const stopped = (async () => {
    for (let n = 0; n < 100; n++) await turn();
    isSending = false;
  })();
  expect([await verdictOf(check), isSending]).toEqual([verdict, false]);
  await Promise.all([sent, stopped]);
  if (!closes) rows.close();
});

it("ignores an older loop that the test has used, but not a second one", async () => {
  const jobs = chan();
  block(jobs);
  const first = leakCheck();
  await jobs.send(1);
  expect(await verdictOf(first)).toBe("passes");
  const second = leakCheck();
  block(jobs);
  expect(await verdictOf(second)).toBe("leaks");
  jobs.close();
});

it("ignores what a simulation has abandoned", async () => {
  const check = leakCheck();
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  await simulate(1, () => void [go(() => chan().recv()), chan().recv()], { leaks: "abandon" });
  expect(await verdictOf(check)).toBe("passes");
});

describe("checks that overlap", () => {
  const blockers = {
    "a plain function": block,
    "a goroutine": (ch: Chan<unknown>) => go(() => drain(ch)),
  };

  describe.each(Object.entries(blockers))("tell whose test has left %s", (_, leave) => {
    it.each(["first", "last"])("if that test ends %s", async (order) => {
      const ends = { leaking: chan<never>(), clean: chan<never>() };
      const test = async (name: keyof typeof ends) => {
        const [check, own] = [leakCheck(), chan()];
        await turn();
        leave(own);
        await ends[name].recv();
        if (name === "clean") own.close();
        return await verdictOf(check);
      };
      const verdicts = { leaking: test("leaking"), clean: test("clean") };
      const names = ["leaking", "clean"] as const;
      for (const name of order === "first" ? names : names.toReversed()) {
        ends[name].close();
        expect(await verdicts[name]).toBe(name === "clean" ? "passes" : "leaks");
      }
    });
  });

  it("leave a wait to the later one, if hooks have begun them", async () => {
    const [earlier, later] = [0, 1].map(() => asHook(leakCheck)) as [LeakCheck, LeakCheck];
    block(chan());
    expect([await verdictOf(earlier), await verdictOf(later)]).toEqual(["passes", "leaks"]);
  });

  it("do not leave a wait to each other", async () => {
    const checks = [0, 1].map(() => asHook(leakCheck));
    block(chan());
    expect(await Promise.all(checks.map(verdictOf))).toEqual(["passes", "leaks"]);
  });
});

describe.concurrent("concurrent tests whose checks a hook begins", () => {
  const checks = new Map<string, LeakCheck>();
  const [began, firstEnded] = [chan<void>(1), chan<never>()];
  beforeEach(({ task }) => void checks.set(task.name, leakCheck()));
  afterEach(async ({ task }) => {
    await checks
      .get(task.name)
      ?.verify()
      .finally(() => task.name === "ends first" && firstEnded.close());
  });

  it("waits meanwhile", async ({ expect }) => {
    await turn();
    began.trySend();
    expect(await firstEnded.recvOk()).toMatchObject({ ok: false });
  });

  it("ends first", async ({ expect }) => {
    expect(await began.recvOk()).toMatchObject({ ok: true });
  });
});

describe.concurrent("concurrent tests that begin their own checks", () => {
  const [began, firstEnded] = [chan<void>(1), chan<never>()];

  it("waits meanwhile", async ({ expect }) => {
    await using _ = leakCheck();
    await turn();
    began.trySend();
    expect(await firstEnded.recvOk()).toMatchObject({ ok: false });
  });

  it("ends first", async ({ expect }) => {
    const check = leakCheck();
    await began.recv();
    const verdict = await verdictOf(check);
    firstEnded.close();
    expect(verdict).toBe("passes");
  });
});

describe("a check that is never verified", () => {
  it("does not blind the next one of the same hook, as after a subtest of node:test", async () => {
    const [forgotten, check] = [0, 1].map(() => asHook(leakCheck)) as [LeakCheck, LeakCheck];
    onTestFinished(async () => void (await verdictOf(forgotten)));
    block(chan());
    expect(await verdictOf(check)).toBe("leaks");
  });

  it.each([
    ["the test", () => leakCheck()],
    ["a hook", () => asHook(() => leakCheck())],
  ])("does not blind one that %s begins later", async (_, begin) => {
    const forgotten = leakCheck();
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    onTestFinished(() => void verdictOf(forgotten));
    await turn();
    const check = begin();
    await turn();
    block(chan());
    expect(await verdictOf(check)).toBe("leaks");
  });
});

describe("a select of a plain function", () => {
  it("is no leak if it is the next wait of an older loop, although its timer is new", async () => {
    const jobs = chan();
    const loop = async () => {
      for (let n = 0; n < 2; n++) await select({ job: recv(jobs), idle: recv(after(60_000)) });
    };
    const looping = loop();
    const check = leakCheck();
    await jobs.send(1);
    expect(await verdictOf(check)).toBe("passes");
    jobs.close();
    await looping;
  });

  it("is a leak although it has taken the place of an older wait on its context", async () => {
    const [[ctx, cancel], older] = [withCancel(background()), chan()];
    const wait = (ch: Chan<unknown>) => select({ got: recv(ch), done: recv(ctx.done()) });
    const first = wait(older);
    const check = leakCheck();
    older.close();
    const second = wait(chan());
    expect(await verdictOf(check)).toBe("leaks");
    cancel();
    await Promise.all([first, second]);
  });
});

const messageOf = (check: LeakCheck) =>
  check.verify().then(String, (error: Error) => error.message);

/** Returns a channel that is closed after the test. */
function gate(): Chan<unknown> {
  const ch = chan();
  onTestFinished(async () => void (await Promise.resolve(ch.close()).then(() => turn())));
  return ch;
}

/** Calls `test` in a goroutine. */
function inGoroutine<T>(test: () => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => go(() => test().then(resolve, reject)));
}

it("sees a stray wait of a test that runs in a goroutine", async () => {
  const verdict = inGoroutine(() => {
    const check = leakCheck();
    block(gate());
    return verdictOf(check);
  });
  expect(await verdict).toBe("leaks");
});

it("sees a plain function that blocks only after much work", async () => {
  const check = leakCheck();
  const [ch, began] = [gate(), performance.now()];
  const work = async () => {
    while (performance.now() - began < 5) await Gosched();
    block(ch);
  };
  expect(await Promise.all([verdictOf(check), work()])).toContain("leaks");
});

it("ignores the new wait of an older goroutine", async () => {
  const [first, second] = [chan(), gate()];
  go(async () => [await first.recv(), await second.recvOk()]);
  const check = leakCheck();
  await first.send(1);
  expect(await verdictOf(check)).toBe("passes");
});

describe("the report", () => {
  it("lists only the stray waits that have leaked", async () => {
    const check = leakCheck();
    block(gate());
    after(60_000).recv().catch(String);
    const message = await messageOf(check);
    expect(message.match(/\[.*\]/g)).toEqual([expect.stringContaining("chan receive on chan")]);
  });

  it("on a goroutine has the new waits that may be its own, but not those of a daemon", async () => {
    const [check, ch] = [leakCheck(), gate()];
    go(() => drain(ch));
    new Thread({ daemon: true, target: () => ch.recvOk() }).start();
    withCancel(background())[0].done().recv().catch(String);
    const message = await messageOf(check);
    expect(message.match(/\[chan receive/g)).toHaveLength(2);
    expect(message).not.toMatch(/older|earlier test|ordinary promise|never blocks/);
  });
});

describe("the report names a cause only where it can apply:", () => {
  const CAUSES = { moved: /loop .* has moved/, late: /earlier test/, tick: /stopped ticker/ };
  async function causesOf(check: LeakCheck): Promise<string[]> {
    const message = await messageOf(check);
    expect(message).toContain("not started with go");
    return Object.entries(CAUSES).flatMap(([cause, words]) => (words.test(message) ? cause : []));
  }

  it("an older loop that has moved to another channel", async () => {
    const [first, second] = [chan(), gate()];
    first.recv().then(() => drain(second), String);
    const check = leakCheck();
    await first.send(1);
    expect(await causesOf(check)).toEqual(["moved", "late"]);
  });

  it("an earlier test's function that blocks late, but no loop if none has moved", async () => {
    const [ch, { promise, resolve }] = [gate(), Promise.withResolvers<void>()];
    block(gate());
    promise.then(() => drain(ch), String);
    const check = leakCheck();
    resolve();
    expect(await causesOf(check)).toEqual(["late"]);
  });

  it("neither, for the test's own wait", async () => {
    const older = chan();
    block(older);
    const check = leakCheck();
    older.close();
    block(gate());
    expect(await causesOf(check)).toEqual([]);
  });

  it("an earlier test, if a hook has begun the check and so the author is unknown", async () => {
    const check = asHook(leakCheck);
    block(gate());
    expect(await causesOf(check)).toEqual(["late"]);
  });

  it("a tick that has lost a race, which is a leak only once its ticker has stopped", async () => {
    using ticker = newTicker(60_000);
    const check = leakCheck();
    await Promise.race([ticker.c.recv(), turn()]);
    expect(await verdictOf(check)).toBe("passes");
    ticker.stop();
    expect(await causesOf(check)).toContain("tick");
  });

  it("a select on a stopped ticker, with advice to cancel its context", async () => {
    const run = simulate(1, async () => {
      using ticker = newTicker(60_000);
      const [ctx] = withCancel(background());
      go(() => select({ tick: recv(ticker.c), done: recv(ctx.done()) }));
      await Gosched();
    });
    await expect(run).rejects.toThrow(/stopped ticker.*cancel/);
  });

  it("a tick in a simulation, without advice on closing its channel", async () => {
    const run = simulate(1, async () => {
      using ticker = newTicker(60_000);
      await Promise.race([ticker.c.recv(), Gosched()]);
    });
    await expect(run).rejects.toThrow(CAUSES.tick);
    await expect(run).rejects.not.toThrow("close its channel");
  });
});

describe("where stack traces do not show who waits", () => {
  beforeEach(() => {
    const before = Reflect.get(Error, "prepareStackTrace");
    Error.prepareStackTrace = () => "";
    return () => void Reflect.set(Error, "prepareStackTrace", before);
  });

  it("a stray wait is a leak, also in a goroutine and beside one whose wait is known", async () => {
    const older = gate();
    go(() => older.recvOk());
    await turn();
    const verdict = inGoroutine(async () => {
      const check = leakCheck();
      await turn();
      block(gate());
      return verdictOf(check);
    });
    expect(await verdict).toBe("leaks");
  });

  it.each([
    ["a stray wait may be that of", block, "passes"],
    ["a goroutine is a leak beside", (ch: Chan<unknown>) => go(() => drain(ch)), "leaks"],
  ])("%s an older goroutine whose wait is unknown", async (_, leave, verdict) => {
    const [{ promise, resolve }, known] = [Promise.withResolvers<void>(), gate()];
    onTestFinished(() => resolve());
    go(() => promise);
    go(() => known.recvOk());
    const check = leakCheck();
    leave(gate());
    expect(await verdictOf(check)).toBe(verdict);
  });
});

it.each([
  ["passes", () => {}],
  ["leaks", () => go(drain, gate())],
])("says at once that a test %s", async (verdict, test) => {
  const check = leakCheck();
  test();
  let [iterations, isOver] = [0, false];
  const count = () => isOver || (iterations++, setImmediate(count).unref());
  count();
  expect(await verdictOf(check)).toBe(verdict);
  isOver = true;
  expect(iterations).toBeLessThan(10);
});

it("sees a stray wait beside an older goroutine that awaits an ordinary promise", async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  onTestFinished(() => resolve());
  go(() => promise);
  const check = leakCheck();
  block(gate());
  expect(await verdictOf(check)).toBe("leaks");
});

it("still tells the tests apart when it verifies again", async () => {
  const other = asHook(() => [leakCheck(), AsyncResource.bind(() => go(drain, gate()))] as const);
  const check = leakCheck();
  other[1]();
  const verdicts = [await verdictOf(check), await verdictOf(check), await verdictOf(other[0])];
  expect(verdicts).toEqual(["passes", "passes", "leaks"]);
});

describe("a callback of a shared server, which belongs to no test,", () => {
  const server = new AsyncResource("server");

  it.each([
    ["a goroutine", () => go(drain, gate())],
    ["a wait", () => block(gate())],
  ])("can leak %s", async (_, leave) => {
    const check = leakCheck();
    server.runInAsyncScope(leave);
    expect(await verdictOf(check)).toBe("leaks");
  });

  it("leaves its wait to the check that ends last", async () => {
    const [older, check] = [asHook(leakCheck), leakCheck()];
    server.runInAsyncScope(() => block(gate()));
    expect([await verdictOf(check), await verdictOf(older)]).toEqual(["passes", "leaks"]);
  });
});
