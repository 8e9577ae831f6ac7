// The trials of the scale suite, with a scripted driver in place of a process, and the search over their sizes.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { interleaved } from "../../bench/cli/baseline.ts";
import type { Trial } from "../../bench/report/figures/scale.ts";
import { startDriver } from "../../bench/suites/small-raft/scale/driver-process.ts";
import { findLimit } from "../../bench/suites/small-raft/scale/search.ts";
import { scaleSuite } from "../../bench/suites/small-raft/scale/suite.ts";
import { type Driver, MAX_BYTES, runTrial } from "../../bench/suites/small-raft/scale/trial.ts";
import { parsePs, usageOf } from "../../bench/suites/small-raft/scale/usage.ts";

const SHAPE = { clusters: 10, nodes: 3 };

/** Thirty healthy nodes on a quarter of a core. `fault` overrides their figures, or returns null for no answer. */
function scripted(fault: (ms: number, isProposed: boolean) => object | false | null): Driver {
  const instructions = new Set<string>();
  let ms = 0;
  return {
    async poll(instruction) {
      instructions.add(instruction);
      ms += 100;
      const started = instructions.has("start") ? 30 : 0;
      const changed = fault(ms, instructions.has("propose"));
      const { residentBytes, ...counts } = {
        residentBytes: 1e6 + started * 5000,
        started,
        led: ms >= 500 ? started : 0,
        applied: instructions.has("propose") ? 3 : 0,
        voteRequests: ms >= 400 ? 20 : 0,
        messages: ms * 0.8,
        drops: 0,
        ...changed,
      };
      // Start-up takes a whole core, which must not count as idle time.
      const cpuMs = Math.min(ms, 500) * 0.75 + ms / 4;
      return { ms, cpuMs, residentBytes, counts: changed === null ? undefined : counts };
    },
  };
}

describe("a trial", () => {
  it("measures the steady state, without start-up and without the empty process", async () => {
    expect(
      await runTrial(
        scripted(() => false),
        SHAPE,
      ),
    ).toEqual({
      failedPhase: undefined,
      coreShare: 0.25,
      bytesPerNode: 5000,
      messagesPerSecond: 800,
      campaigns: 0,
      drops: 0,
    });
  });

  it.each<[string, string, Parameters<typeof scripted>[0]]>([
    ["start-up", "a node never starts", () => ({ started: 29 })],
    ["election", "a node applies nothing", () => ({ led: 29 })],
    ["election", "campaigns never stop", (ms) => ({ voteRequests: ms })],
    ["heartbeats", "a follower campaigns", (ms) => ms > 2500 && { voteRequests: 22 }],
    ["heartbeats", "the process stops answering", (ms) => ms > 1500 && null],
    ["commit", "a node misses the command", () => ({ applied: 2 })],
    [
      "commit",
      "the command unseats the leader",
      (_, isProposed) => isProposed && { voteRequests: 22 },
    ],
    ["memory cap", "memory runs away", (ms) => ms > 300 && { residentBytes: MAX_BYTES + 1 }],
    ["thread cap", "the system refuses a thread", (ms) => ms > 100 && { threadsRefused: 1 }],
  ])("fails at %s if %s", async (failedPhase, _title, fault) => {
    expect(await runTrial(scripted(fault), SHAPE)).toMatchObject({ failedPhase });
  });

  it("gives up on a process that never answers", async () => {
    await expect(
      runTrial(
        scripted(() => null),
        SHAPE,
      ),
    ).rejects.toThrow("did not start");
  });
});

describe("the search", () => {
  const sizes = { least: 3, first: 100, most: 5000 };
  const trialOf = (holds: boolean, coreShare = 1) =>
    ({ failedPhase: holds ? undefined : "election", coreShare }) as Trial;

  it("brackets any limit within 20%, and stays within its bounds", () =>
    fc.assert(
      fc.property(fc.integer({ min: 3, max: 4999 }), async (limit) => {
        const tried: number[] = [];
        const { held, failed } = await findLimit(sizes, async (size) => {
          tried.push(size);
          return trialOf(size <= limit);
        });
        expect(held?.size).toBeLessThanOrEqual(limit);
        expect(failed?.size).toBeGreaterThan(limit);
        expect(failed?.size).toBeLessThanOrEqual(Math.ceil(1.2 * Number(held?.size)));
        expect(tried.filter((size) => size < 3 || size > 5000)).toEqual([]);
        expect(tried.length).toBeLessThanOrEqual(8);
      }),
    ));

  it("claims no size that it did not see", async () => {
    expect(await findLimit(sizes, async () => trialOf(true))).toMatchObject({
      held: { size: 5000 },
      failed: undefined,
    });
    expect(await findLimit(sizes, async () => trialOf(false))).toMatchObject({
      held: undefined,
      failed: { size: 3 },
    });
  });

  it("repeats a trial that failed with CPU time to spare", async () => {
    let trials = 0;
    const { held } = await findLimit(sizes, async () => trialOf(trials++ > 0, 0.1));
    expect(held?.size).toBe(5000);
  });
});

describe.skipIf(process.platform === "win32")("a driver's process", () => {
  const start = (code: string) =>
    startDriver({ command: [process.execPath, "-e", code], env: {} }, new AbortController().signal);

  it("is killed at the end of its trial, even in an endless loop", async () => {
    const driver = start('fs.writeSync(1, `{"started":` + process.pid + "}\\n"); for (;;);');
    let pid: number | undefined;
    try {
      while (pid === undefined) pid = (await driver.poll("report")).counts?.started;
      expect(usageOf(pid)?.residentBytes).toBeGreaterThan(1e7);
    } finally {
      await driver[Symbol.asyncDispose]();
    }
    expect(usageOf(pid)).toBeUndefined();
  });

  it("reports a crash as an error, and not as a limit", async () => {
    await using driver = start('throw new TypeError("broken")');
    await expect(runTrial(driver, SHAPE)).rejects.toThrow("TypeError: broken");
  });

  it("has the CPU time that it sees itself", () => {
    const ownMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
    const [before, seen, after] = [ownMs(), usageOf(process.pid)?.cpuMs, ownMs()];
    expect(seen).toBeGreaterThan(before - 30);
    expect(seen).toBeLessThan(after + 30);
    expect(parsePs(" 2048 1:02.50\n")).toEqual({ residentBytes: 2 ** 21, cpuMs: 62_500 });
  });
});

it("compares all six programs with their versions at a commit", () => {
  const session = { suite: scaleSuite, rows: scaleSuite.plan("brief", "usual") };
  expect(interleaved(session, "abc", "HEAD").rows.map(({ pairs }) => pairs.length)).toEqual([6, 6]);
});
