// An errgroup warns of an error that it drops as a cancellation, although the end of its context does not explain it.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { runProgram } from "../../conformance/process.ts";

const SET_UP = `
  import { setTimeout as delay } from "node:timers/promises";
  const limited = (ctx) => kit.withTimeout(kit.withoutCancel(ctx), 1)[0];
  const timedOut = (ctx) => kit.sleep(Infinity, limited(ctx));
  const wrapped = (ctx) => delay(60_000, 0, limited(ctx));
  const mixed = (ctx) => Promise.reject(new AggregateError([new Error("disk full"), ctx.err()]));
  const failed = () => Promise.reject(new Error("disk full"));
  const cancelled = (ctx) => Promise.reject(ctx.err());
  const wait = (group) => group.wait().catch(({ message }) => console.log(message));
  const dispose = (group) => group[Symbol.asyncDispose]();
  /** Returns a cancelled group whose goroutines end with the flushes, in their order. */
  async function flush(flushes, [parent, cancel] = kit.withCancel(kit.background()), options) {
    const [group, ctx] = kit.errgroup.withContext(parent, options);
    let previous = ctx.done().recv();
    for (const each of flushes) {
      const flushed = previous.then(() => each(ctx));
      await group.go(() => flushed);
      previous = flushed.catch(() => kit.sleep(1));
    }
    cancel();
    return group;
  }`;

const TIMEOUT =
  /^Warning: errgroup dropped [^\n]*\n( {2}.*\n)* {2}.*context deadline exceeded\nCatch [^\n]*\n$/;

it.each<[string, string, stdout: string, stderr: RegExp]>([
  ["a timeout at the end of a block", "await dispose(await flush([timedOut]));", "", TIMEOUT],
  ["a timeout that Node has wrapped", "await dispose(await flush([wrapped]));", "", TIMEOUT],
  ["a timeout that nobody waits for", "await flush([timedOut]);", "", TIMEOUT],
  [
    "a timeout behind the error of wait, just before the exit",
    "await wait(await flush([cancelled, timedOut])); process.exit();",
    "context canceled\n",
    TIMEOUT,
  ],
  [
    "the same timeout in many groups, once",
    "for (let n = 0; n < 3; n++) await dispose(await flush([timedOut]));",
    "",
    TIMEOUT,
  ],
  [
    "an AggregateError with a failure",
    "await dispose(await flush([mixed]));",
    "",
    /^Warning: .*disk full/s,
  ],
  [
    "a failure with which its goroutine has cancelled the parent",
    `const [parent, cancel] = kit.withCancelCause(kit.background());
    const error = new Error("disk full");
    await dispose(await flush([() => Promise.reject(error)], [parent, () => cancel(error)]));`,
    "",
    /^Warning: .*disk full/s,
  ],
  [
    "no cause that a goroutine has asked its context for",
    `const [parent, cancel] = kit.withCancelCause(kit.background());
    await dispose(await flush([(ctx) => Promise.reject(kit.cause(ctx))], [parent, () => cancel(new Error("deployment"))]));`,
    "",
    /^$/,
  ],
  [
    "a timeout of axios",
    `await dispose(await flush([() => Promise.reject(Object.assign(new Error("40ms exceeded"), { code: "ECONNABORTED" }))]));`,
    "",
    /^Warning: .*40ms exceeded/s,
  ],
  [
    "no timeout that wait throws",
    "await wait(await flush([timedOut]));",
    "context deadline exceeded\n",
    /^$/,
  ],
  [
    "no timeout beside a failure",
    "await wait(await flush([timedOut, failed]));",
    "disk full\n",
    /^$/,
  ],
  [
    "no timeout in a group whose deadline has passed",
    "await dispose(await flush([wrapped], kit.withTimeout(kit.background(), 0)));",
    "",
    /^$/,
  ],
  [
    "nothing that the caller's test takes for a cancellation",
    "await dispose(await flush([timedOut], undefined, { isCancellation: () => true }));",
    "",
    /^$/,
  ],
])("warns of %s", async (_name, program, stdout, stderr) => {
  const ended = await runProgram(`${SET_UP}\n${program}`);
  expect(ended).toEqual({ status: 0, stdout, stderr: expect.stringMatching(stderr) });
});
