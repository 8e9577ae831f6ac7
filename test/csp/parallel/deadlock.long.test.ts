// Deadlock detection across threads: a process exits with a report when all goroutines of all threads wait for each
// other, and never before.

import { describe, expect, it } from "vitest";
import { type ProgramResult, runProgram } from "../../run-program.ts";

const run = (program: string): Promise<ProgramResult> =>
  runProgram(new URL("./programs/deadlocks.ts", import.meta.url), program);

/** Splits a report into blocks: the message, the main thread's goroutines, a hint, then each other thread. */
function blocksOf({ stderr }: ProgramResult): string[] {
  return stderr.trimEnd().split("\n\n");
}

const MESSAGE = "fatal error: all goroutines are asleep - deadlock!";

describe("a program whose goroutines all wait forever exits with status 2 and a report", () => {
  it("that lists the goroutines of each thread", async () => {
    const result = await run("allThreads");
    const blocks = blocksOf(result);
    expect(result.status).toBe(2);
    expect(blocks[0]).toBe(MESSAGE);
    expect(blocks[1]).toMatch(
      /^goroutine 1 \[.*chan receive on shared chan \d+ \(cap 0\).*\]: main\n +at .*deadlocks\.ts:\d+:\d+\)$/,
    );
    for (const thread of [2, 3]) {
      const section = blocks.indexOf(`thread ${thread}:`);
      expect(section).toBeGreaterThan(3);
      expect(blocks[section + 1]).toMatch(
        /^goroutine 1 \[chan receive on shared chan \d+ \(cap 0\).*\]: consume\n +at .*deadlocks\.ts:14:\d+\)$/,
      );
    }
  });

  it("if the goroutines block their threads", async () => {
    const result = await run("blocking");
    expect(result.status).toBe(2);
    expect(blocksOf(result)[0]).toBe(MESSAGE);
    const section = blocksOf(result).findIndex((block) =>
      /^thread 2, blocked in chan receive on shared chan \d+ \(cap 0\):$/.test(block),
    );
    expect(section).toBeGreaterThan(0);
    expect(blocksOf(result)[section + 1]).toMatch(/\[waiting\]: consumeBlocking$/);
  });

  it("that says for each thread what blocks it", async () => {
    const { stderr } = await run("allBlocking");
    const blocked = /^thread (\d), blocked in chan receive on shared chan \d+ \(cap 0\):$/gm;
    expect([...stderr.matchAll(blocked)].map(([, thread]) => thread)).toEqual(["2", "3"]);
  });

  it("if a worker is idle", async () => {
    const result = await run("idle");
    expect(result.status).toBe(2);
    expect(blocksOf(result)[0]).toBe(MESSAGE);
    expect(blocksOf(result)[1]).toMatch(
      /^goroutine 1 \[chan receive on chan 1 \(cap 0\).*\]: main\n +at .*deadlocks\.ts:\d+:\d+\)$/,
    );
    expect(blocksOf(result).at(-1)).toBe("thread 2: no goroutines");
  });

  it("once a worker no longer waits for an AbortSignal.timeout", async () => {
    const result = await run("signalTimeout");
    expect(result.stdout).toBe("TimeoutError\n");
    expect(result.status).toBe(2);
    expect(blocksOf(result)[0]).toBe(MESSAGE);
  });

  it("if there are no other threads", async () => {
    const result = await run("noWorkers");
    expect(result.status).toBe(2);
    expect(blocksOf(result)[0]).toBe(MESSAGE);
    expect(result.stderr).not.toContain("thread ");
  });
});

describe("no deadlock is reported while", () => {
  it.each([
    ["a worker has a timer", "timer", "sent\n"],
    ["a worker has a timer and main blocks", "timerBlocking", "sent\n"],
    ["main has a timer and a worker waits", "mainTimer", "sent\n"],
    ["a worker is busy", "busy", "sent\n"],
    ["main waits for a local channel and a worker is active", "activeWorker", "sent\n"],
    ["main waits for the lock of a blocked worker that was terminated", "terminated", "sent\n"],
  ])("%s", async (_activity, program, stdout) => {
    expect(await run(program)).toEqual({ status: 0, stdout, stderr: "" });
  });
});

it("never empties the event loop for work that follows a pause, and reports a later deadlock", async () => {
  const result = await runProgram(new URL("./programs/after-pause.ts", import.meta.url));
  expect(result.stdout).toBe("the loop ran empty during: []\n");
  expect([result.status, blocksOf(result)[0]]).toEqual([2, MESSAGE]);
});
