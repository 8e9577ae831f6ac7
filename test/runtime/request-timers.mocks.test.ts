// Platforms whose timers belong to a request and end with it, such as Cloudflare's workerd: no request may rely
// on the timers of another. This test imitates such a platform; `npm run test:package` runs the real one.
// @module-tag slow-platform

import { AsyncLocalStorage } from "node:async_hooks";
import { afterEach, expect, it, vi } from "vitest";

afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

it("goroutines run in a request that follows one that ended in the middle of a stream", async () => {
  // Timers of the first request, which has ended, never fire.
  let ended = true;
  const { setTimeout } = globalThis;
  vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
  vi.stubGlobal("setImmediate", undefined);
  vi.stubGlobal("setTimeout", (fire: () => void, ms: number) => ended || setTimeout(fire, ms));
  vi.resetModules();
  const { chan, go, WaitGroup } = await import("../../src/index.ts");
  const { recv, send } = await import("../../src/gen.ts");

  const stream = chan<number>(1);
  go(async () => {
    for (;;) await stream.send(1);
  });
  go(async () => {
    for (;;) await stream.recv();
  });
  const generated = chan<number>();
  go(function* () {
    for (;;) yield* send(generated, 1);
  });
  go(function* () {
    for (;;) yield* recv(generated);
  });
  await new Promise((resolve) => setTimeout(resolve, 0));

  ended = false;
  const wg = new WaitGroup();
  const values = chan<number>();
  let sum = 0;
  wg.go(async () => {
    for (let n = 0; n < 10_000; n++) await values.send(n);
    values.close();
  });
  wg.go(function* () {
    for (let n = yield* recv(values); n !== undefined; n = yield* recv(values)) sum += n;
  });
  await wg.wait();
  expect(sum).toBe(49_995_000);
});

it("requests that share a limiter or the channel of after outlive the one that came first", async () => {
  const requests = new AsyncLocalStorage<{ hasEnded: boolean }>();
  const { setTimeout } = globalThis;
  vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
  vi.stubGlobal("setTimeout", (fire: () => void, ms: number) => {
    const owner = requests.getStore();
    return setTimeout(() => owner?.hasEnded || fire(), ms);
  });
  vi.resetModules();
  const { after } = await import("../../src/index.ts");
  const { RateLimiter } = await import("../../src/csp/pipeline/index.ts");
  const request = (handle: () => Promise<unknown>) => {
    const state = { hasEnded: false };
    return requests.run(state, () => handle().then(() => (state.hasEnded = true)));
  };

  const [limiter, paused] = [new RateLimiter(100, 1), new RateLimiter(0, 1)];
  const leaving = new AbortController();
  const answers = [
    ...[1, 2, 3, 4].flatMap(() => [request(() => limiter.wait()), request(() => paused.wait())]),
    request(async () => (paused.perSecond = 100)),
  ];
  // If it were due already, the receiver that leaves would take its only value.
  const due = after(1000);
  answers.push(
    request(() => due.recv(leaving.signal).catch(() => {})),
    request(() => due.recv()),
  );
  leaving.abort();
  expect(await Promise.all(answers)).toEqual(answers.map(() => true));
});
