// The errors that count as a cancellation when cancelled work throws them.

import { describe, expect, it, onTestFinished } from "vitest";
import { AbortError } from "../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  cause,
  DeadlineExceeded,
  errgroup,
  NotAFunctionError,
  sleep,
  withCancelCause,
  withTimeout,
} from "../../src/index.ts";
import { observe } from "../../src/observe/index.ts";

const coded = (code: unknown) => Object.assign(new Error("failed"), { code });
const saying = (message: string, code: unknown) => Object.assign(new Error(message), { code });
const suppressed = (error: unknown, first: unknown) => ({
  name: "SuppressedError",
  error,
  suppressed: first,
});
class APIUserAbortError extends Error {}
class TransactionAbortedError extends Error {}
const cyclic = suppressed(Canceled, null);
cyclic.suppressed = cyclic;
const { proxy: revoked, revoke } = Proxy.revocable({}, {});
revoke();

/** Returns whether the end of a block throws what a goroutine throws once it is cancelled. */
async function isThrown(error: unknown, options?: errgroup.GroupOptions): Promise<boolean> {
  const [group, ctx] = errgroup.withContext(background(), options);
  await group.go(async () => {
    await ctx.done().recv();
    throw error;
  });
  return group[Symbol.asyncDispose]().then(
    () => false,
    () => true,
  );
}

it.each<[string, unknown]>([
  ["a wrapped cancellation", new Error("loading", { cause: Canceled })],
  ["a name", Object.assign(new Error(), { name: "CancelError" })],
  ["a class", new APIUserAbortError()],
  ["a code", coded("ERR_CANCELED")],
  ["the reason of Next.js", Object.assign(new Error(), { name: "ResponseAborted" })],
  ["a closed stream", coded("ERR_STREAM_PREMATURE_CLOSE")],
  ["a clean-up that was cancelled too", suppressed(coded("ABORT_ERR"), Canceled)],
  ["a cycle", cyclic],
  ["a call of gRPC", saying("1 CANCELLED: Cancelled on client", 1)],
  ["a call of Connect", saying("[canceled] context canceled", 1)],
  ["a query of PostgreSQL", saying("canceling statement due to user request", "57014")],
  ["a plain message", new Error("Aborted")],
  ["a longer message", new Error("The operation was cancelled.")],
  ["a string", "aborted"],
  ["a wrapped message", new Error("loading", { cause: new Error("Request aborted") })],
  ["several", new AggregateError([Canceled, new Error("Aborted")])],
])("is dropped: %s", async (_name, error) => {
  expect(await isThrown(error)).toBe(false);
});

it.each<[string, () => unknown]>([
  ["a full disk", () => coded("ENOSPC")],
  ["a reset connection", () => coded("ECONNRESET")],
  ["a broken pipe", () => coded("EPIPE")],
  ["a cut-off fetch", () => new TypeError("terminated", { cause: coded("UND_ERR_SOCKET") })],
  ["a timeout of its own", () => DeadlineExceeded],
  [
    "a timeout that Node has wrapped",
    () => Object.assign(new Error("", { cause: DeadlineExceeded }), { name: "AbortError" }),
  ],
  ["a timeout of axios", () => coded("ECONNABORTED")],
  ["an aborted transaction", () => new TransactionAbortedError()],
  [
    "a cancelled transaction",
    () => Object.assign(new Error(), { name: "TransactionCanceledException" }),
  ],
  ["a message whose cause is a failure", () => new Error("Aborted", { cause: coded("ENOSPC") })],
  [
    "a failure beside a cancellation",
    () => new AggregateError([coded("ENOSPC"), Canceled], "cancelled"),
  ],
  ["a refused connection", () => coded("ECONNREFUSED")],
  ["a mere message", () => new Error("cannot cancel the order")],
  ["the AbortError of retry", () => new AbortError("no such user")],
  ["a failed clean-up", () => suppressed(coded("ENOSPC"), Canceled)],
  ["a failure before a cancelled clean-up", () => suppressed(Canceled, coded("ENOSPC"))],
  ["undefined", () => undefined],
  ["a message with a subject", () => new Error("transaction aborted")],
  ["a message with a reason", () => new Error("Aborted: disk full")],
  ["a command's exit status", () => saying("Command failed: sync", 1)],
  ["another status of gRPC", () => saying("10 ABORTED: conflict", 10)],
  [
    "a timeout of PostgreSQL",
    () => saying("canceling statement due to statement timeout", "57014"),
  ],
  ["a failure beside a message", () => new AggregateError([coded("ENOSPC"), new Error("Aborted")])],
  ["an object that cannot be read", () => ({ cause: revoked })],
])("is thrown: %s", async (_name, make) => {
  expect(await isThrown(make())).toBe(true);
});

it.each<[string, (reason: Error) => unknown]>([
  ["the cause", (reason) => reason],
  ["a wrapped cause", (reason) => new Error("loading", { cause: reason })],
  ["a call of gRPC", () => saying("1 CANCELLED: Cancelled on client", 1)],
])("at a shutdown, %s does not take the place of Canceled", async (_name, make) => {
  const [running, shutDown] = withCancelCause(background());
  const [group, ctx] = errgroup.withContext(running);
  await group.go(() => sleep(Number.POSITIVE_INFINITY, ctx));
  await group.go(async () => {
    await ctx.done().recv();
    await sleep(1);
    throw make(cause(ctx) as Error);
  });
  shutDown(new Error("deployment"));
  await expect(group.wait()).rejects.toBe(Canceled);
});

it.each([
  saying("1 CANCELLED: Cancelled on client", 1),
  saying("canceling statement due to user request", "57014"),
  new APIUserAbortError(),
  saying("aborted", "ECONNRESET"),
])("wait throws the context's error in place of %s, and publishes that once", async (error) => {
  const told: unknown[] = [];
  onTestFinished(observe({ suppressed: (each) => told.push(each) }));
  const [group, ctx] = errgroup.withContext(withTimeout(background(), 0)[0]);
  await group.go(() =>
    ctx
      .done()
      .recv()
      .then(() => error),
  );
  for (const _ of [1, 2]) await expect(group.wait()).rejects.toBe(DeadlineExceeded);
  expect(told).toEqual([error]);
});

it("a timeout is dropped if the group's own deadline has passed", async () => {
  const [group, ctx] = errgroup.withContext(withTimeout(background(), 0)[0]);
  await ctx.done().recv();
  await group.go(() => Promise.reject(new DOMException("late", "TimeoutError")));
  await expect(group[Symbol.asyncDispose]()).resolves.toBeUndefined();
});

it.each([new Error("disk full"), new TransactionAbortedError()])(
  "%o is thrown although its goroutine has cancelled the parent with it",
  async (error) => {
    const [parent, cancel] = withCancelCause(background());
    const [group] = errgroup.withContext(parent);
    await group.go(() => (cancel(error), error));
    await expect(group[Symbol.asyncDispose]()).rejects.toBe(error);
  },
);

describe("the option isCancellation", () => {
  it("replaces the default test, in both directions", async () => {
    const isCancellation = (error: unknown) => error === "mine";
    expect(await isThrown(new APIUserAbortError(), { isCancellation })).toBe(true);
    expect(await isThrown("mine", { isCancellation })).toBe(false);
    expect(await isThrown(Canceled, { isCancellation })).toBe(false);
  });

  it("is not asked while the group runs", async () => {
    const [group, ctx] = errgroup.withResults(background(), { isCancellation: () => true });
    await group.go(() => Promise.reject(coded("ENOSPC")));
    await ctx.done().recv();
    await expect(group[Symbol.asyncDispose]()).rejects.toMatchObject({ code: "ENOSPC" });
  });

  it("makes an error a failure if it throws", async () => {
    const isCancellation = (error: unknown) => (error as Error).name === "AbortError";
    expect(await isThrown(null, { isCancellation })).toBe(true);
  });

  it("must be a function", () => {
    const make = () => errgroup.withContext(background(), { isCancellation: true as never });
    expect(make).toThrow(NotAFunctionError);
    expect(make).toThrow("errgroup.withContext: isCancellation must be a function, but got true");
  });
});
