// Memory of contexts: neither a parent nor a signal retains contexts that are cancelled or unreachable.
// TestCancelRemoves of Go's context, and tests that force garbage collection.

import { getEventListeners } from "node:events";
import { describe, expect, it } from "vitest";
import {
  background,
  type Context,
  chan,
  contextAfterFunc,
  contextFromSignal,
  recv,
  select,
  WaitGroup,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";
import { signalOf } from "../../../src/runtime/waits/cancel.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

async function isCollected(ref: WeakRef<object>): Promise<boolean> {
  await collectGarbage();
  return ref.deref() === undefined;
}

const HOUR_MS = 3_600_000;

describe("CancelRemoves", () => {
  it.each<[string, (parent: Context) => ReturnType<typeof withCancel>]>([
    ["WithCancel", withCancel],
    ["WithTimeout", (parent) => withTimeout(parent, HOUR_MS)],
  ])("a parent releases a cancelled child: %s", async (_name, derive) => {
    const [parent, cancelParent] = withCancel(background());
    const childOf = () => {
      const [child, cancel] = derive(parent);
      // A parent retains a child with a signal until the child is done.
      child.signal.addEventListener("abort", () => {});
      return { ref: new WeakRef(child), cancel };
    };
    const { ref: held, cancel: cancelHeld } = childOf();
    const ref = (() => {
      const { ref, cancel } = childOf();
      cancel();
      return ref;
    })();
    expect(await isCollected(ref)).toBe(true);
    expect(await isCollected(held)).toBe(false);
    cancelHeld();
    cancelParent();
  });

  it("a context releases a function that was stopped", async () => {
    const [ctx, cancel] = withCancel(background());
    const ref = (() => {
      const call = () => {};
      contextAfterFunc(ctx, call)();
      return new WeakRef(call);
    })();
    expect(await isCollected(ref)).toBe(true);
    cancel();
  });

  it("a signal releases a cancelled context made from it", async () => {
    const { signal } = new AbortController();
    const ref = (() => {
      const [parent, cancel] = withCancel(background());
      const ctx = contextFromSignal(signal, parent);
      ctx.signal.addEventListener("abort", () => {});
      cancel();
      return new WeakRef(ctx);
    })();
    expect(await isCollected(ref)).toBe(true);
    expect(signal.aborted).toBe(false);
  });
});

describe("contexts of one long-lived signal", { tags: "slow-platform" }, () => {
  it("do not leak memory, whether cancelled or only unreachable", async () => {
    const { signal } = new AbortController();
    const contexts = 50_000;
    const make = async () => {
      for (let i = 0; i < contexts; i++) {
        const [ctx, cancel] = withCancel(contextFromSignal(signal));
        ctx.done();
        contextFromSignal(signal, ctx).done();
        if (i % 2 === 0) cancel();
        if (i % 5_000 === 0) await collectGarbage();
      }
      await collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    const before = await make();
    const after = await make();
    expect((after - before) / contexts).toBeLessThan(8);
    expect(getEventListeners(signal, "abort").length).toBeLessThanOrEqual(1);
  });
});

it("an aborted signal releases its listeners", async () => {
  const controller = new AbortController();
  const ref = (() => {
    const listener = () => {};
    signalOf(controller.signal).addEventListener("abort", listener);
    return new WeakRef(listener);
  })();
  expect(await isCollected(ref)).toBe(false);
  controller.abort();
  expect(getEventListeners(controller.signal, "abort")).toEqual([]);
  expect(await isCollected(ref)).toBe(true);
  expect(signalOf(controller.signal).aborted).toBe(true);
});

it("the background context retains no listeners", async () => {
  const ref = (() => {
    const listener = () => {};
    signalOf(background()).addEventListener("abort", listener);
    return new WeakRef(listener);
  })();
  expect(await isCollected(ref)).toBe(true);
});

describe("an unreachable context that was never cancelled", () => {
  it("is released by its parent, even if it has children", async () => {
    const [parent, cancel] = withCancel(background());
    const ref = (() => {
      const [child] = withCancel(parent);
      withCancel(child);
      child.done();
      return new WeakRef(child);
    })();
    expect(await isCollected(ref)).toBe(true);
    cancel();
  });

  it("does not leak memory", { tags: "slow-platform" }, async () => {
    const [parent, cancel] = withCancel(background());
    const children = 50_000;
    const drop = async () => {
      for (let i = 0; i < children; i++) {
        withCancel(parent)[0].done();
        if (i % 5_000 === 0) await collectGarbage();
      }
      await collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    const before = await drop();
    const after = await drop();
    expect((after - before) / children).toBeLessThan(8);
    cancel();
  });

  it("is still cancelled with its parent if its signal has a listener", async () => {
    const [parent, cancel] = withCancel(background());
    const calls: string[] = [];
    (() => {
      const [child] = withCancel(withCancel(parent)[0]);
      child.signal.addEventListener("abort", () => calls.push("listener"));
    })();
    await collectGarbage();
    cancel();
    expect(calls).toEqual(["listener"]);
  });

  it("is still cancelled with its parent if it has an afterFunc", async () => {
    const [parent, cancel] = withCancel(background());
    const called = new Promise<string>((resolve) => {
      contextAfterFunc(withCancel(withCancel(parent)[0])[0], () => resolve("called"));
    });
    await collectGarbage();
    cancel();
    expect(await called).toBe("called");
  });

  it("is still cancelled with its parent if a wait depends on it", async () => {
    const [parent, cancel] = withCancel(background());
    const waits = (() => {
      const derive = () => withCancel(withCancel(parent)[0])[0];
      return [
        derive().done().recvOk(),
        select({ done: recv(derive().done()) }),
        select({ never: recv(background().done()) }, derive()).catch((error: unknown) => error),
      ];
    })();
    await collectGarbage();
    cancel();
    expect(await Promise.all(waits)).toEqual([
      { value: undefined, ok: false },
      { case: "done", value: undefined, ok: false },
      parent.err(),
    ]);
  });

  it("is still cancelled with its parent if its done channel is reachable", async () => {
    const [parent, cancel] = withCancel(background());
    const done = (() => withCancel(withCancel(parent)[0])[0].done())();
    await collectGarbage();
    cancel();
    expect(done.tryRecvOk()).toEqual({ value: undefined, ok: false });
  });
});

describe("a context with thousands of children that were never cancelled", {
  tags: "slow-platform",
}, () => {
  it.each<[string, (ctx: Context) => Promise<unknown>]>([
    ["for the done channels", (ctx) => ctx.done().recv()],
    ["in selects", (ctx) => select({ got: recv(chan()), done: recv(ctx.done()) })],
    ["under the children", (ctx) => select({ got: recv(chan()) }, ctx).catch(() => {})],
  ])("wakes all goroutines that wait %s", async (_where, wait) => {
    const [parent, cancel] = withCancel(background());
    const waiting = new WaitGroup();
    for (let i = 0; i < 30_000; i++) {
      waiting.go(async () => {
        await wait(withCancel(parent)[0]);
      });
      if (i % 1000 === 0) await collectGarbage();
    }
    await collectGarbage();
    await collectGarbage();
    cancel();
    await expect(waiting.wait()).resolves.toBeUndefined();
  });
});

describe("the context of a request's signal and a server's context", () => {
  const listen = (ctx: Context) => {
    const listener = () => {};
    ctx.signal.addEventListener("abort", listener);
    ctx.signal.removeEventListener("abort", listener);
  };

  it.each<[string, (request: AbortSignal, server: Context) => Context]>([
    ["as the parent", (request, server) => contextFromSignal(request, server)],
    [
      "as the signal",
      (request, server) => contextFromSignal(server.signal, contextFromSignal(request)),
    ],
  ])("is released after the request, with the server's %s", async (_name, join) => {
    const [server, stop] = withCancel(background());
    const ref = new WeakRef(join(new AbortController().signal, server));
    listen(ref.deref() as Context);
    expect(await isCollected(ref)).toBe(true);
    stop();
  });

  it("ends for a listener that nothing else refers to", async () => {
    const [server, stop] = withCancel(background());
    let hasEnded = false;
    contextFromSignal(new AbortController().signal, server).signal.addEventListener("abort", () => {
      hasEnded = true;
    });
    await collectGarbage();
    stop();
    expect(hasEnded).toBe(true);
  });

  it("is released after a long wait for its done channel", async () => {
    const [server, stop] = withCancel(background());
    const reply = chan<void>();
    const ref = new WeakRef(contextFromSignal(new AbortController().signal, server));
    const waits = select({ reply: recv(reply), done: recv((ref.deref() as Context).done()) });
    for (let n = 0; n < 3; n++) await collectGarbage();
    reply.close();
    await waits;
    for (let n = 0; n < 200; n++) withCancel(server);
    await collectGarbage();
    expect(await isCollected(ref)).toBe(true);
    stop();
  });
});
