// The deadlock report of `main`. Each program runs in its own process.

import { describe, expect, it } from "vitest";
import { runModule } from "../conformance/process.ts";

const IMPORTS = `import * as kit from "goroutine-kit";
  import * as gen from "goroutine-kit/gen";
  const { chan, go, main, recv, select } = kit;`;

async function deadlock(program: string, flags: readonly string[] = []) {
  const source = `${IMPORTS}\n${program}`;
  const { status, stdout, stderr } = await runModule(source, { flags });
  expect(stderr.match(/^fatal error: all \w+ are asleep - deadlock!$/gm), stderr).toHaveLength(1);
  expect(stderr).not.toContain("awake");
  expect(status).toBe(2);
  const lineOf = (code: string) => source.slice(0, source.indexOf(code)).split("\n").length;
  /** The wait reason of the named goroutine, then the line number of each frame; NaN for a frame of another file. */
  const entry = (name: string) => {
    const block = stderr.split("\n\n").find((text) => `${text}\n`.includes(`]: ${name}\n`));
    const [title = "", ...frames] = block?.split("\n") ?? [];
    const lines = frames.map((frame) => Number(/\[eval\d*\]:(\d+)/.exec(frame)?.[1]));
    return [/\[(.*?)(?: on |, |\])/.exec(title)?.[1], ...lines];
  };
  return { stdout, stderr, lineOf, entry };
}

type Waits = readonly (readonly [code: string, reason: string])[];

/** Runs each wait in its own goroutine or thread, which `start` creates, and looks up its reason and line. */
async function locate(setUp: string, waits: Waits, start: (name: string, body: string) => string) {
  const starts = waits.map(([code], i) =>
    start(`g${i}`, `try { ${code}; } finally { console.log("resumed"); }`),
  );
  const { stdout, lineOf, entry } = await deadlock(`${setUp}\n${starts.join("\n")}`);
  return {
    actual: { stdout, waits: waits.map(([code], i) => [code, ...entry(`g${i}`)]) },
    expected: {
      stdout: "",
      waits: waits.map(([code, reason]) => [code, reason, lineOf(`try { ${code};`)]),
    },
  };
}

const PRIMITIVES = `
  import { map, merge } from "goroutine-kit/pipeline";
  import * as shared from "goroutine-kit/parallel";
  const [ctx] = kit.withCancel(kit.background());
  const { signal } = new AbortController();
  const never = () => new Promise(() => {});
  const held = (Lock = kit.Mutex) => { const lock = new Lock(); lock.tryLock(); return lock; };
  const full = (Kind) => { const slots = new Kind(1); slots.tryAcquire(); return slots; };
  const busy = (group) => { group.go(never); return group; };
  main(never);`;

describe("a deadlock report shows the wait and the source line, and resumes nothing,", () => {
  it("for async goroutines that are past their first await", async () => {
    const cancellable = (cancel: string): Waits => [
      [`await chan().recv(${cancel})`, "chan receive"],
      [`await chan().recvOk(${cancel})`, "chan receive"],
      [`await chan().send(1, ${cancel})`, "chan send"],
      [`await select([recv(chan()), recv(chan())], ${cancel})`, "select"],
      [`await select({ nil: null }, ${cancel})`, "select (no cases)"],
      [`await held().lock(${cancel})`, "sync.Mutex.Lock"],
      [`await kit.withLock(held(), never, ${cancel})`, "sync.Mutex.Lock"],
      [`await held(kit.RWMutex).lock(${cancel})`, "sync.RWMutex.Lock"],
      [`await held(kit.RWMutex).rLock(${cancel})`, "sync.RWMutex.RLock"],
      [`await full(kit.Semaphore).acquire(1, ${cancel})`, "semaphore.Acquire"],
      [`await new kit.Cond(held()).wait(${cancel})`, "sync.Cond.Wait"],
      [`await busy(new kit.WaitGroup()).wait(${cancel})`, "sync.WaitGroup.Wait"],
      [`await busy(new kit.errgroup.Group()).wait(${cancel})`, "sync.WaitGroup.Wait"],
      [`await new kit.singleflight.Group().do(1, never, ${cancel})`, "singleflight.Do"],
      [
        `const once = new kit.Once(); once.do(never); await once.do(never, ${cancel})`,
        "sync.Once.Do",
      ],
      [`await shared.sharedChan().recv(${cancel})`, "chan receive"],
      [`await select([recv(shared.sharedChan())], ${cancel})`, "select"],
      [`await held(shared.SharedMutex).lock(${cancel})`, "sync.Mutex.Lock"],
      [`await held(shared.SharedRWMutex).rLock(${cancel})`, "sync.RWMutex.RLock"],
      [`await full(shared.SharedSemaphore).acquire(1, ${cancel})`, "semaphore.Acquire"],
      [`await new shared.SharedCond(held(shared.SharedMutex)).wait(${cancel})`, "sync.Cond.Wait"],
    ];
    const waits: Waits = [
      ...["", "ctx", "signal"].flatMap(cancellable),
      ["for await (const _ of chan())", "chan receive"],
      ["for await (const _ of chan().until(ctx))", "chan receive"],
      ["await ctx.done().recv()", "chan receive"],
      ["await Promise.all([never(), chan().recv()])", "chan receive"],
      ["await Promise.race([chan().send(1), chan().send(2)])", "chan send"],
      ["await map([1], never, { limit: 1 })", "chan receive"],
      ["for await (const _ of merge([chan(), chan()]))", "chan receive"],
    ];
    const { actual, expected } = await locate(
      PRIMITIVES,
      waits,
      (name, body) => `go(async function ${name}() { await 0; ${body} });`,
    );
    expect(actual).toEqual(expected);
  });

  it("for generator goroutines", async () => {
    const waits = ["", "ctx"].flatMap(
      (cancel): Waits => [
        [`yield* gen.recv(chan(), ${cancel})`, "chan receive"],
        [`yield* gen.recvOk(chan(), ${cancel})`, "chan receive"],
        [`yield* gen.recv(shared.sharedChan(), ${cancel})`, "chan receive"],
        [`yield* gen.select([recv(chan())], ${cancel})`, "select"],
        [`yield* gen.withLock(held(), never, ${cancel})`, "sync.Mutex.Lock"],
        [`yield* gen.wait(new kit.Cond(held()), ${cancel})`, "sync.Cond.Wait"],
        [`yield* gen.awaiting(never(), ${cancel})`, "await"],
      ],
    );
    const { actual, expected } = await locate(
      PRIMITIVES,
      waits,
      (name, body) => `new kit.WaitGroup().go(function* ${name}() { ${body} });`,
    );
    expect(actual).toEqual(expected);
  });

  it("for threads", async () => {
    const setUp = `import * as t from "goroutine-kit/threading";
      t.main(() => new Promise(() => {}));`;
    const waits: Waits = [
      ["const lock = new t.Lock(); await lock.acquire(); await lock.acquire()", "Lock.acquire"],
      [
        "const c = new t.Condition(new t.Lock()); await c.acquire(); await c.wait()",
        "Condition.wait",
      ],
      ["await new t.Semaphore(0).acquire()", "Semaphore.acquire"],
      ["await new t.Barrier(2).wait()", "Barrier.wait"],
      ["await new t.Event().wait()", "Event.wait"],
      ["await new t.Queue().get()", "Queue.get"],
      ["await new t.Future().result()", "Future.result"],
      ["await t.mainThread().join()", "Thread.join"],
    ];
    const { actual, expected } = await locate(
      setUp,
      waits,
      (name, body) =>
        `new t.Thread({ name: "${name}", async target() { await 0; ${body} } }).start();`,
    );
    expect(actual).toEqual(expected);
  });
});

describe("a deadlock report", () => {
  it("shows the callers of a wait, and does not blame a callback's wait on a goroutine", async () => {
    const { stderr, entry, lineOf } = await deadlock(`
      Error.stackTraceLimit = 0;
      async function inner() { await 0; await chan().recv(); }
      main(async () => { await inner(); });
      go(async function stuck() { await new Promise(() => {}); });
      setImmediate(async function callback() { await Promise.all([chan().send(1)]); });`);
    expect(entry("main")).toEqual([
      "chan receive",
      lineOf("function inner"),
      lineOf("await inner"),
    ]);
    expect(entry("stuck")).toEqual(["awaiting a promise"]);
    expect(stderr).toMatch(/callbacks:\n\t\[chan send .*\n\t +at async .*callback/);
  });

  it("keeps every line when tracing is on, and adds that of the call", {
    tags: "slow-platform",
  }, async () => {
    const { entry, lineOf } = await deadlock(`kit.trace(); ${PRIMITIVES}
      const [merged, reply] = [merge([chan(), chan()]), chan().recv()];
      go(async function merger() { for await (const _ of merged); });
      go(function* locker() { yield* gen.withLock(held(), never); });
      go(async function late() { await reply; });`);
    for (const name of ["merger", "locker"]) expect(entry(name)[1]).toBe(lineOf(`${name}()`));
    expect(entry("late").slice(1, 3)).toEqual([lineOf("[merged"), lineOf("late()")]);
  });

  it("says how to get a line if only one is missing", { tags: "slow" }, async () => {
    const { stderr } = await deadlock(`
      go(() => chan().recv());
      main(async () => { await chan().recv(); });`);
    expect(stderr).toContain("to see where each was started and where it waits)");
  });

  it("promises no line for a pipeline's own goroutines", { tags: "slow" }, async () => {
    const { stderr } = await deadlock(`${PRIMITIVES}
      go(async () => { for await (const _ of merge([chan(), chan()])); });`);
    expect(stderr).toContain("to see where each was started and perhaps where it waits)");
  });

  const TWO_WAITS = `
    const jobs = chan();
    go(async function worker() { await 0; await jobs.recv(); console.log("cleaned up"); });
    main(async () => { await 0; await chan().send(1); });`;

  it.for([
    ["async stacks are turned off", "", "--no-async-stack-traces"],
    ["stacks are not strings", "Error.prepareStackTrace = (_, frames) => frames;"],
    ["the program exits first", `process.on("beforeExit", () => process.exit());`],
    [
      "the program exits first, and so does its exit listener",
      `process.on("beforeExit", () => process.exit()).on("exit", process.exit);`,
    ],
  ])("lists the waits separately if %s", { tags: "slow-platform" }, async ([, code, ...flags]) => {
    const { stderr, entry } = await deadlock(`${TWO_WAITS}${code}`, flags);
    expect([entry("main"), entry("worker")]).toEqual([["waiting"], ["waiting"]]);
    expect(stderr).toMatch(/callbacks:\n\t\[chan receive .*\n\t\[chan send .*\n\n/);
  });

  it("lets a beforeExit listener wake a goroutine", async () => {
    const { stdout } = await deadlock(`${TWO_WAITS} process.on("beforeExit", () => jobs.close());`);
    expect(stdout).toBe("cleaned up\n");
  });

  it("lets a clean-up cancel or wake a goroutine after the report", async () => {
    const { stdout } = await deadlock(`
      const [[ctx, cancel], jobs] = [kit.withCancel(kit.background()), chan()];
      const exit = process.exit;
      process.exit = (status) => { cancel(); jobs.trySend(7); setImmediate(exit, status); };
      go(async () => console.log(await jobs.recv()));
      go(() => chan().recv(ctx).catch(() => console.log("cancelled")));
      main(() => chan().recv());`);
    expect(stdout.split("\n").sort()).toEqual(["", "7", "cancelled"]);
  });

  it("attributes a wait with two consumers by elimination", async () => {
    const { entry } = await deadlock(`
      main(async () => { await 0; const reply = chan().recv(); reply.catch(() => {}); await reply; });`);
    expect(entry("main")).toEqual(["chan receive"]);
  });

  it("locates 10,000 goroutines", { tags: "slow-platform" }, async () => {
    const { stderr } = await deadlock(`
      const jobs = chan();
      async function worker() { await 0; await jobs.recv(); }
      main(async () => { for (let i = 0; i < 10_000; i++) go(worker); await jobs.recv(); });`);
    expect(stderr.match(/\[chan receive .*: worker\n +at async worker /g)).toHaveLength(10_000);
  });
});
