// The lines in the report of a failed run.

import { runInThisContext } from "node:vm";
import { describe, expect, it } from "vitest";
import {
  background,
  chan,
  go,
  sleep,
  withCancel,
  withCancelCause,
  withTimeout,
} from "../../src/index.ts";
import { explore, exploreAll, simulate } from "../../src/testing/index.ts";
import { Future } from "../../src/threading/index.ts";

type Program = () => unknown;

const tools: Record<string, (program: Program) => Promise<unknown>> = {
  simulate: (program) => simulate(1, program),
  explore: (program) => explore(1, program),
  exploreAll: (program) => exploreAll(program),
};

const lineOfCaller = () => /\.test\.ts:(\d+):/.exec(new Error().stack?.split("\n")[2] ?? "")?.[1];
const cancelLinesIn = (message: string) =>
  Array.from(message.matchAll(/cancelled at .*?\.test\.ts:(\d+)/g), ([, line]) => line);

function withAbort(reason?: unknown): [AbortSignal, () => void] {
  const controller = new AbortController();
  return [controller.signal, controller.abort.bind(controller, reason)];
}

describe.each(Object.entries(tools))("%s", (_, run) => {
  const messageOf = (program: Program) =>
    run(program).then(String, (error: Error) => error.message);

  it.each([
    ["withCancel", () => withCancel(background())],
    ["withCancelCause", () => withCancelCause(background())],
    ["withTimeout", () => withTimeout(background(), 1000)],
    ["an AbortController", () => withAbort()],
    ["an AbortController with a reason", () => withAbort(new DOMException("stop", "AbortError"))],
  ] as const)("names the line that has cancelled %s, and no later call", async (_name, make) => {
    let line: string | undefined;
    const message = await messageOf(async () => {
      const [ctx, cancel] = make();
      go(async () => {
        await sleep(5);
        line = (cancel(), lineOfCaller());
        cancel();
      });
      await chan().recv(ctx);
    });
    expect(cancelLinesIn(message)).toEqual([line]);
  });

  it("names it for an unhandled rejection that wraps the cancellation", async () => {
    let line: string | undefined;
    const message = await messageOf(() => {
      const [ctx, cancel] = withCancel(background());
      line = (cancel(), lineOfCaller());
      // oxlint-disable-next-line typescript/no-floating-promises -- it must stay unhandled.
      void Promise.reject(new Error("upload failed", { cause: ctx.err() }));
      return sleep(1);
    });
    expect(cancelLinesIn(message)).toEqual([line]);
  });

  it("names the line that has cancelled a future", async () => {
    let line: string | undefined;
    const message = await messageOf(async () => {
      const future = new Future();
      line = (future.cancel(), lineOfCaller());
      future.cancel();
      await future.result();
    });
    expect(cancelLinesIn(message)).toEqual([line]);
  });

  it("does not name a line that only reads the signal of a cancelled context", async () => {
    let line: string | undefined;
    const message = await messageOf(() => {
      const [ctx, cancel] = withCancel(background());
      line = (cancel(), lineOfCaller());
      ctx.signal.throwIfAborted();
    });
    expect(cancelLinesIn(message)).toEqual([line]);
  });

  it("names none for another failure", async () => {
    const message = await messageOf(() => {
      withCancel(background())[1]();
      throw new Error("unrelated");
    });
    expect([message.includes("unrelated"), cancelLinesIn(message)]).toEqual([true, []]);
  });

  const filename = `${import.meta.dirname}/\0bundler/using.js`;
  const helper: (fn: Program) => unknown = runInThisContext("async (fn) => await fn()", {
    filename,
  });

  it.each<[string, Program]>([
    ["a panic", () => helper(() => sleep(1).then(() => Promise.reject(new Error("failed"))))],
    ["a leak", () => void helper(() => chan().recv())],
    ["a leak that no line awaits", () => helper(() => void chan().recv().catch(String))],
  ])("leaves a bundler's virtual module out of the report of %s", async (_name, program) => {
    const message = await messageOf(program);
    expect(message).toMatch(/failed|leaked/);
    expect(message).not.toContain("\0");
  });
});
