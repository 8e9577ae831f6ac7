// `tick` keeps a ticker's schedule, but has a timer only while a goroutine waits for it.

import { fileURLToPath, pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import * as gen from "../../../src/gen.ts";
import {
  after,
  background,
  chan,
  errgroup,
  go,
  newTicker,
  now,
  type RecvChan,
  recv,
  select,
  sleep,
  tick,
  withTimeout,
} from "../../../src/index.ts";
import { DeadlockError, leakCheck, simulate } from "../../../src/testing/index.ts";
import { compiledFile } from "../../compiled.ts";
import { runNode } from "../../run-program.ts";

async function inGenerator<T>(operation: Iterable<never, T>): Promise<T> {
  const group = new errgroup.Group();
  let result: T | undefined;
  await group.go(function* () {
    result = yield* operation;
  });
  await group.wait();
  return result as T;
}

/** The ways to use a tick's channel. The patience of those that give up ends between two ticks. */
const uses = {
  recv: (ticks) => ticks.recv(),
  select: async (ticks) => (await select({ tick: recv(ticks), never: recv(chan<number>()) })).value,
  generator: (ticks) => inGenerator(gen.recv(ticks) as never),
  async "for await"(ticks) {
    for await (const time of ticks) return time;
    return undefined;
  },
  "three receivers": async (ticks) =>
    (await Promise.all([ticks.recv(), ticks.recv(), ticks.recv()])).join(),
  "a select that it may lose": async (ticks) =>
    (await select({ tick: recv(ticks), late: recv(after(3 + 1 / 1024)) })).case,
  "a wait that may be cancelled": (ticks) =>
    ticks.recv(withTimeout(background(), 3 + 1 / 1024)[0]).catch(() => "cancelled"),
  tryRecv: (ticks) => ticks.tryRecv(),
  len: (ticks) => ticks.len,
} satisfies Record<string, (ticks: RecvChan<number>) => unknown>;

it("acts like a ticker's channel, however long its receivers pause", () => {
  const steps = fc.array(fc.tuple(fc.nat(35), fc.constantFrom(...Object.values(uses))), {
    maxLength: 12,
  });
  return fc.assert(
    fc.asyncProperty(steps, async (all) => {
      const historyOf = (make: (intervalMs: number) => RecvChan<number>) =>
        simulate(1, async () => {
          const [ticks, history] = [make(10), [] as unknown[]];
          for (const [pauseMs, use] of all) {
            await sleep(pauseMs + 1 / 16); // so that no step coincides with a tick
            history.push([await use(ticks), now()]);
          }
          return history;
        });
      expect(await historyOf(tick)).toEqual(await historyOf((ms) => newTicker(ms).c));
    }),
  );
});

it.each([0.1, 1000 / 60, 1e-6])("does not drift over 600 ticks of %d ms", (intervalMs) =>
  simulate(1, async () => {
    const [start, ticks] = [performance.now(), tick(intervalMs)];
    for (let n = 0; n < 600; n++) await ticks.recv();
    expect((performance.now() - start) / intervalMs).toBeCloseTo(600);
  }),
);

it.each(Object.entries(uses))(
  "leaves no timer that would hide a deadlock, after %s",
  async (_name, use) => {
    const abandon = async () => {
      await use(tick(10));
      await chan().recv();
    };
    await expect(simulate(1, abandon, { maxTimeMs: 100 })).rejects.toThrow(DeadlockError);
  },
);

it("a leak check accepts an abandoned one, and reports a goroutine that goes on receiving", async () => {
  {
    await using _ = leakCheck();
    await tick(1).recv();
  }
  const loop = async () => {
    go(async () => {
      for await (const _ of tick(10));
    });
    await sleep(25);
  };
  await expect(simulate(1, loop)).rejects.toThrow("chan receive");
});

it("keeps the process alive only while a goroutine waits for it", async () => {
  const kit = pathToFileURL(
    compiledFile(fileURLToPath(new URL("../../../src/index.ts", import.meta.url))),
  );
  const program = `import { tick } from "${kit.href}";
    const [ticks, unused] = [tick(2), tick(2)];
    console.log((await ticks.recv()) < (await ticks.recv()));`;
  expect(await runNode(["--input-type=module", "-e", program])).toMatchObject({
    status: 0,
    stdout: "true\n",
  });
});
