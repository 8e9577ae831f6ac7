// The rule for the errors of groups, sources and futures (`GroupOptions` in docs/api.md), as one table. Each program runs in a process, on
// a worker thread and in a simulation, which must all agree.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { compiledRoot } from "../../compiled.ts";
import { runModule } from "../../conformance/process.ts";

const HELPERS = `
  import { background, cause, errgroup, recv, select, sleep, withCancel, withCancelCause } from "goroutine-kit";
  import { fromAsyncIterable } from "goroutine-kit/events";
  import { ThreadPoolExecutor } from "goroutine-kit/threading";
  const coded = (code) => Object.assign(new Error(code), { code });
  const full = () => coded("ENOSPC");
  const atOnce = (error) => () => Promise.reject(error);
  const atEnd = (ctx, error) => () => ctx.done().recv().then(atOnce(error));
  const dispose = (group) => group[Symbol.asyncDispose]();
  async function* rows(error) { yield 1; throw error; }
  async function drain(channel) { for await (const _ of channel); }
  async function withGroup(program) {
    const [parent, cancel] = withCancel(background());
    const [group, ctx] = errgroup.withContext(parent);
    await program(group, ctx, cancel);
  }`;

/** "thrown": the program gets the error. "reported": it is printed, and the status is 1. "quiet": neither. */
type Fate = "thrown" | "reported" | "quiet";

/** Each program has a `group`, its `ctx`, and the `cancel` of the parent. The error in question is always ENOSPC. */
const rule: [situation: string, Fate, program: string][] = [
  ["a group is waited for", "thrown", "await group.go(atOnce(full())); await group.wait();"],
  ["a group is not waited for", "reported", "await group.go(atOnce(full()));"],
  [
    "a group fails before the end of its block",
    "thrown",
    "await group.go(atOnce(full())); await sleep(1); await dispose(group);",
  ],
  [
    "a clean-up fails after the end of the block",
    "thrown",
    "await group.go(atEnd(ctx, full())); await dispose(group);",
  ],
  [
    "a clean-up fails after another goroutine's cancellation",
    "thrown",
    `await group.go(() => sleep(Infinity, ctx));
    await group.go(() => ctx.done().recv().then(() => sleep(1)).then(atOnce(full())));
    await dispose(group);`,
  ],
  [
    "a clean-up fails after the parent's cancellation, and the group is waited for",
    "thrown",
    `await group.go(() => sleep(Infinity, ctx));
    await group.go(() => ctx.done().recv().then(() => sleep(1)).then(atOnce(full())));
    cancel(); await group.wait();`,
  ],
  [
    "a clean-up fails after the parent's cancellation, and nobody waits",
    "reported",
    `await group.go(() => sleep(Infinity, ctx));
    await group.go(() => ctx.done().recv().then(() => sleep(1)).then(atOnce(full())));
    cancel(); await ctx.done().recv(); await sleep(20);`,
  ],
  [
    "a clean-up fails in the `using` of a cancelled goroutine",
    "thrown",
    `const both = { name: "SuppressedError", code: "ENOSPC", error: full(), suppressed: coded("ABORT_ERR") };
    await group.go(atEnd(ctx, both)); await dispose(group);`,
  ],
  [
    "a group fails again after its wait has thrown",
    "thrown",
    `await group.go(atOnce(coded("EIO"))); await group.wait().catch(() => {});
    await group.go(atOnce(full())); await dispose(group);`,
  ],
  [
    "a group without a context fails in its disposal, as if cancelled",
    "thrown",
    `const plain = new errgroup.Group();
    await plain.go(() => sleep(1).then(atOnce(Object.assign(full(), { name: "AbortError" }))));
    await dispose(plain);`,
  ],
  [
    "a goroutine's own timeout passes in the block",
    "thrown",
    `await group.go(atOnce(Object.assign(full(), { name: "TimeoutError" })));
    await ctx.done().recv(); await dispose(group);`,
  ],
  [
    "a goroutine's own timeout passes, and nobody waits",
    "reported",
    `await group.go(atOnce(Object.assign(full(), { name: "TimeoutError" })));`,
  ],
  [
    "a second goroutine fails after the first, whose error is caught",
    "quiet",
    `await group.go(atOnce(coded("EIO"))); await group.go(atEnd(ctx, full()));
    await group.wait().catch(() => {}); await dispose(group);`,
  ],
  [
    "the program takes the cause",
    "quiet",
    "await group.go(atOnce(full())); await ctx.done().recv(); cause(withCancel(ctx)[0]);",
  ],
  [
    "the program takes the cause of another context",
    "reported",
    `await group.go(atOnce(full())); await ctx.done().recv();
    const [other, stop] = withCancelCause(background()); stop(coded("EIO")); cause(other);`,
  ],
  [
    "a goroutine takes the cause and throws it again",
    "reported",
    `await group.go(() => ctx.done().recv().then(() => { throw cause(ctx); }));
    await group.go(atOnce(full()));`,
  ],
  [
    "the parent's cancellation closes a stream, and nobody waits",
    "quiet",
    `await group.go(atEnd(ctx, coded("ERR_STREAM_PREMATURE_CLOSE"))); cancel();`,
  ],
  [
    "a connection is reset after the parent's cancellation, and nobody waits",
    "reported",
    `await group.go(atEnd(ctx, Object.assign(full(), { code: "ECONNRESET" }))); cancel();`,
  ],
  [
    "a future is not read",
    "reported",
    "const pool = new ThreadPoolExecutor(); pool.submit(atOnce(full())); await pool.shutdown();",
  ],
  [
    "the connection of a stopped source is reset",
    "reported",
    `fromAsyncIterable((async function* () { await atEnd(ctx, Object.assign(full(), { code: "ECONNRESET" }))(); })(), { cancel: ctx });
    await sleep(1); cancel();`,
  ],
  [
    "the done of a source is awaited",
    "thrown",
    "const source = fromAsyncIterable(rows(full())); await drain(source.channel); await source.done;",
  ],
  ["a source is left alone", "reported", "await fromAsyncIterable(rows(full())).channel.recv();"],
  [
    "a source fails while its reader waits, and is stopped",
    "reported",
    `const source = fromAsyncIterable((async function* () { await sleep(1); throw full(); })());
    await drain(source.channel); source.stop();`,
  ],
  [
    "a failed source is read to its end later, and stopped",
    "reported",
    `const source = fromAsyncIterable(rows(full()), { capacity: 4 });
    await sleep(1); await drain(source.channel); source.stop();`,
  ],
  [
    "a select reaches the end of a source that was cut off, which is then stopped",
    "reported",
    `const source = fromAsyncIterable(rows(Object.assign(full(), { code: "ECONNRESET" })));
    await source.channel.recv(); await sleep(1);
    await select({ row: recv(source.channel), end: recv(ctx.done()) }); source.stop();`,
  ],
  [
    "a source fails ahead of a reader that stops it",
    "quiet",
    `const source = fromAsyncIterable(rows(full()));
    await source.channel.recv(); await sleep(1); source.stop();`,
  ],
  [
    "the clean-up of a stopped source fails",
    "reported",
    `const source = fromAsyncIterable((async function* () { try { yield* [1, 2, 3]; } finally { throw full(); } })());
    await source.channel.recv(); source.stop();`,
  ],
  [
    "a stopped source throws its cancellation",
    "quiet",
    `fromAsyncIterable((async function* () { await atEnd(ctx, coded("ERR_CANCELED"))(); })(), { cancel: ctx });
    await sleep(1); cancel();`,
  ],
  [
    "a stopped source throws the reason of its stop",
    "quiet",
    `const reason = full(), source = fromAsyncIterable((async function* () { await atEnd(ctx, reason)(); })());
    await sleep(1); source.stop(reason); cancel();`,
  ],
  [
    "a stopped source throws the cause of its context",
    "quiet",
    `const reason = full(), [own, stop] = withCancelCause(ctx);
    fromAsyncIterable((async function* () { await atEnd(own, reason)(); })(), { cancel: own });
    await sleep(1); stop(reason);`,
  ],
];

const folder = mkdtempSync(join(compiledRoot, "error-rule-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a module whose `program` tells whether it has got the error. */
function moduleOf(body: string, index: number): string {
  const file = join(folder, `${index}.js`);
  writeFileSync(
    file,
    `${HELPERS}
    import { parallel } from "goroutine-kit/parallel";
    export const program = () => withGroup(async (group, ctx, cancel) => { ${body} })
      .then(() => sleep(5).then(() => "returned"), (error) => error.code);
    export const onWorker = parallel(import.meta.url, () => program());`,
  );
  return JSON.stringify(pathToFileURL(file).href);
}

describe.each(rule.map((row, index) => [...row, index] as const))(
  "if %s, the error is %s",
  (_situation, fate, body, index) => {
    const isFirstOfFate = index === rule.findIndex((row) => row[1] === fate);
    const result = fate === "thrown" ? "ENOSPC" : "returned";
    const ending = (stdout: string) =>
      fate === "reported"
        ? {
            status: 1,
            stdout,
            stderr: expect.stringMatching(/^[^\n]*nobody [^\n]*\n.*ENOSPC\n( {4}at .*\n)*$/),
          }
        : { status: 0, stdout, stderr: "" };

    it("in a process and in a simulation", {
      tags: isFirstOfFate ? [] : "slow-platform",
    }, async () => {
      const ended = await runModule(`
        import { simulate } from "goroutine-kit/testing";
        import { program } from ${moduleOf(body, index)};
        console.log(await simulate(0, program).catch((error) => "failed by " + error.cause.message));
        console.log(await program());`);
      expect(ended).toEqual(
        ending(`${fate === "reported" ? "failed by ENOSPC" : result}\n${result}\n`),
      );
    });

    it("on a worker thread", { tags: isFirstOfFate ? "slow-platform" : "slow" }, async () => {
      const ended = await runModule(`
          import { onWorker } from ${moduleOf(body, index)};
          console.log(await onWorker());`);
      expect(ended).toEqual(ending(`${result}\n`));
    });
  },
);

it("the errors of a worker are counted if they are too many to show", {
  tags: "slow-platform",
}, async () => {
  const body = `globalThis.sources = Array.from({ length: 20 }, () => fromAsyncIterable(rows(full()), { capacity: 1 }));
    for (const { channel } of sources) await drain(channel);`;
  const { status, stderr } = await runModule(
    `import { onWorker } from ${moduleOf(body, rule.length)}; await onWorker();`,
  );
  expect([status, stderr.match(/Error: ENOSPC/g)?.length]).toEqual([1, 16]);
  expect(stderr).toContain("not shown: 4");
});

it("the error of a worker is printed although the process exits right after its collection", {
  tags: "slow-platform",
}, async () => {
  const file = join(folder, "collected.js");
  writeFileSync(
    file,
    `${HELPERS}
    import { parallel } from "goroutine-kit/parallel";
    export const fail = parallel(import.meta.url, async (collected) => {
      Atomics.store(collected, 1, 1);
      while (Atomics.load(collected, 1) !== 2) await sleep(1);
      const registry = new FinalizationRegistry(() => setTimeout(() => Atomics.store(collected, 0, 1), 20));
      await withGroup((group) => (registry.register(group), group.go(atOnce(full()))));
      while (Atomics.load(collected, 0) === 0) await sleep(1).then(() => gc());
      return registry;
    });`,
  );
  // The main thread is blocked until its exit, so it forwards no output of the worker.
  const { status, stderr } = await runModule(
    `import { fail } from ${JSON.stringify(pathToFileURL(file).href)};
    const collected = new Int32Array(new SharedArrayBuffer(8));
    fail(collected).catch(() => {});
    while (Atomics.load(collected, 1) === 0) await new Promise(setImmediate);
    Atomics.store(collected, 1, 2);
    while (Atomics.load(collected, 0) === 0) Atomics.wait(collected, 0, 0, 5);
    process.exit();`,
    { flags: ["--expose-gc"] },
  );
  expect([status, stderr.match(/Error: ENOSPC/g)?.length]).toEqual([1, 1]);
});
