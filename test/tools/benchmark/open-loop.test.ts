// The open-loop generator, against servers with known behaviour on a virtual clock.

import { setImmediate as settle } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { offerLoad } from "../../../src/tools/benchmark/raft/open-loop.ts";
import { median, quantile } from "../../../src/tools/benchmark/statistics.ts";

/** `doneAt` returns the time at which a command that is sent now commits. Each pause lasts at least `tickMs`. */
async function offer(
  instruction: { rate: number; clients: number },
  doneAt: (nowMs: number) => number,
  tickMs = 0,
) {
  let [nowMs, isOver] = [0, false];
  const events: { atMs: number; fire: () => void }[] = [];
  const until = (atMs: number) => new Promise<void>((fire) => void events.push({ atMs, fire }));
  const busy = new Set<number>();
  const propose = async (client: number) => {
    if (busy.has(client) || !(client < instruction.clients))
      throw new Error(`client ${client} is not idle`);
    busy.add(client);
    await until(doneAt(nowMs));
    busy.delete(client);
  };
  const time = {
    nowMs: () => nowMs,
    pause: (ms: number) => until(nowMs + Math.max(ms, tickMs) + 1e-9),
  };
  const run = async () => {
    for (await settle(); !isOver; await settle()) {
      const next = events.sort((a, b) => a.atMs - b.atMs).shift();
      if (next === undefined) throw new Error("the generator hangs");
      nowMs = next.atMs;
      next.fire();
    }
  };
  const load = offerLoad({ ...instruction, forMs: 1_000 }, propose, time).finally(() => {
    isOver = true;
  });
  const [loaded] = await Promise.all([load, run()]);
  return { ...loaded, endMs: nowMs, achieved: (1_000 * loaded.commits) / loaded.wallMs };
}

it("achieves the offered rate whenever there are enough clients, however long a commit takes", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 10, max: 200 }),
      fc.integer({ min: 1, max: 400 }),
      async (rate, ms) => {
        const { achieved, latenciesMs } = await offer(
          { rate, clients: 1 + Math.ceil((rate * ms) / 1_000) },
          (now) => now + ms,
        );
        expect(achieved).toBeCloseTo(rate);
        expect(Math.max(...latenciesMs)).toBeCloseTo(ms);
      },
    ),
    { numRuns: 20 },
  );
});

it("counts a stall against every command that fell due during it, and not against the generator", async () => {
  const { latenciesMs, latenessMs, commits } = await offer({ rate: 1_000, clients: 1 }, (now) =>
    now >= 300 && now < 500 ? 500 : now,
  );
  // Timed from its sending, only one of the thousand commands would be slow.
  expect(commits).toBe(1_000);
  expect(quantile(latenciesMs, 0.99)).toBeCloseTo(190, 0);
  expect(Math.max(...latenessMs)).toBeCloseTo(0);
});

it("ends an overload on time, with bounded samples that include the backlog", async () => {
  const { endMs, achieved, latenciesMs } = await offer(
    { rate: 1e8, clients: 4 },
    (now) => now + 10,
  );
  expect(endMs).toBeLessThan(1_011);
  expect(achieved).toBeCloseTo(400, -1);
  expect(latenciesMs).toHaveLength(20_000);
  expect(median(latenciesMs)).toBeCloseTo(510, -1);
});

it("reports its own lateness, which is part of the latency", async () => {
  const { latenessMs, latenciesMs } = await offer(
    { rate: 1_000, clients: 100 },
    (now) => now + 1,
    10,
  );
  expect(Math.max(...latenessMs)).toBeCloseTo(9);
  expect(Math.max(...latenciesMs)).toBeCloseTo(10);
});

it("stops at the first failed command", async () => {
  let sent = 0;
  const failing = (now: number): number => {
    if (++sent === 3) throw new Error("no leader");
    return now;
  };
  await expect(offer({ rate: 100, clients: 8 }, failing)).rejects.toThrow("no leader");
  expect(sent).toBe(3);
});
