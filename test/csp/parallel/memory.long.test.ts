// The capacity of shared memory for many calls, short-lived channels and large values, and errors once it is full.

import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { Agent, currentAgent, makeHeap } from "../../../src/workers/index.ts";
import { runProgram } from "../../run-program.ts";
import { newChannel } from "../../workers/new-channel.ts";
import { echo } from "./functions.ts";

afterAll(shutdown);

describe("shared memory suffices for", () => {
  it("2,000 concurrent calls with arguments and results of 64 KiB", async () => {
    const calls = Array.from({ length: 2000 }, (_, n) => echo(new Uint8Array(65_536).fill(n)));
    const echoed = (await Promise.all(calls)) as Uint8Array[];
    expect(echoed.every((bytes, n) => bytes.length === 65_536 && bytes[9] === n % 256)).toBe(true);
  });

  it("calls that have to wait for free memory", async () => {
    const { heap } = currentAgent();
    const words = Math.floor(heap.largest / 8);
    const held = Array.from({ length: 7 }, () => heap.allocate(words));
    const calls = Array.from({ length: 3000 }, (_, n) => echo(new Uint8Array(65_536).fill(n)));
    const echoed = (await Promise.all(calls)) as Uint8Array[];
    for (const address of held) heap.free(address, words);
    expect(echoed.every((bytes, n) => bytes[9] === n % 256)).toBe(true);
  });

  it("200,000 channels that are closed and drained, without a garbage collection", () => {
    let answered = 0;
    for (let request = 0; request < 200_000; request++) {
      const answers = sharedChan<number>(64);
      answers.trySend(request);
      answers.close();
      if (answers.tryRecv() === request) answered++;
    }
    expect(answered).toBe(200_000);
  });

  it("a value of 100 MB", () => {
    const channel = sharedChan<Uint8Array>(1);
    channel.trySend(new Uint8Array(100_000_000).fill(7));
    const received = channel.tryRecv();
    expect(received?.length).toBe(100_000_000);
    expect(received?.at(-1)).toBe(7);
  });
});

describe("values in abandoned channels are freed in time", { tags: "slow-platform" }, () => {
  it.each([
    ["copy", 16],
    ["copy", 200],
    ["transfer", 16],
  ])("if they are sent by %s, %i MB to a channel", async (way, megabytes) => {
    const program = new URL("./programs/abandoned.ts", import.meta.url);
    const { status, stdout, stderr } = await runProgram(program, way, String(megabytes));
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(Number(stdout)).toBeLessThan(1_500_000_000);
  });
});

it("results die young, and a transfer does not load fetch", { tags: "slow-platform" }, async () => {
  const { stdout } = await runProgram(new URL("./programs/costs.ts", import.meta.url));
  const { promoted, hasFetch } = JSON.parse(stdout);
  expect(promoted).toBeLessThan(0.2);
  expect(hasFetch).toBe(false);
});

describe("an awaited send that finds shared memory full", () => {
  /** Returns a channel whose memory has no room for another `text`. */
  function fullChannel(text: string) {
    const channel = newChannel<string>(new Agent(makeHeap(1 << 20)), 1000);
    expect(() => {
      while (channel.trySend(text));
    }).toThrow("shared memory is full");
    return channel;
  }
  const text = "x".repeat(50_000);

  it("goes on once there is room", async () => {
    const channel = fullChannel(text);
    const { len } = channel;
    const sending = channel.send(text);
    await channel.recv();
    await sending;
    expect(channel.len).toBe(len);
  });

  it("packs its value again only when there is room", async () => {
    const channel = fullChannel(text);
    const tries = vi.spyOn(channel.agent.heap, "tryAllocate");
    const packs = vi.spyOn(channel, "bring");
    const sending = channel.send(text);
    await vi.waitUntil(() => tries.mock.calls.length > 3, 9000);
    await channel.recv();
    await sending;
    expect(packs).toHaveBeenCalledTimes(2);
  });

  it("ends when it is cancelled, or the channel is closed", async () => {
    const [channel, controller] = [fullChannel(text), new AbortController()];
    const [cancelled, closed] = [channel.send(text, controller.signal), channel.send(text)];
    controller.abort(new Error("enough"));
    await expect(cancelled).rejects.toThrow("enough");
    channel.close();
    await expect(closed).rejects.toThrow("closed channel");
  });

  it("fails if the memory stays full", async () => {
    const sending = fullChannel(text).send(text);
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 10_000);
    onTestFinished(() => clock.mockRestore());
    await expect(sending).rejects.toThrow("shared memory is full");
  });
});

it("the error of a full memory says what usually holds it, and how to release it", () => {
  const channel = newChannel<string>(new Agent(makeHeap(1 << 20)), 1000);
  const fill = () => {
    while (channel.trySend("x".repeat(10_000)));
  };
  expect(fill).toThrow(/values that wait in shared channels.*To release it, receive/);
  expect(() => channel.trySend("x".repeat(1 << 20))).toThrow(/in parts, or move its buffers/);
});

describe("when shared memory stays full", () => {
  const run = (name: string) =>
    runProgram(new URL("./programs/full-memory.ts", import.meta.url), name);

  it.each([
    ["its arguments", "arguments"],
    ["its arguments, and it moves between workers", "moved"],
    ["its result", "result"],
    ["its error", "error"],
    ["its arguments, and a worker makes it", "nestedArguments"],
    ["the cause of its worker's death, and a worker makes it", "nestedDeath"],
    ["a new worker, and a worker makes it", "nestedStart"],
  ])("a call fails with a SharedMemoryError if there is no room for %s", async (_, name) => {
    expect(await run(name)).toEqual({ status: 0, stdout: "no memory\n", stderr: "" });
  });

  it("a call waits for its own ten seconds, although it is behind an earlier one", async () => {
    expect(await run("late")).toEqual({ status: 0, stdout: "true,true,true,true\n", stderr: "" });
  });

  it("a call waits for room even if an earlier one has given up", async () => {
    expect(await run("recovery")).toEqual({
      status: 0,
      stdout: "no memory, returned\n",
      stderr: "",
    });
  });

  it("the death of a worker fails its call, and the program continues", async () => {
    expect(await run("death")).toEqual({ status: 0, stdout: "WorkerDied\n", stderr: "" });
  });

  it("an error that escapes a goroutine on a worker ends the process", async () => {
    const { status, stdout, stderr } = await run("panic");
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toContain("SharedMemoryError: shared memory is full");
  });

  it("a deadlock is reported", async () => {
    const { status, stderr } = await run("deadlock");
    expect(status).toBe(2);
    expect(stderr).toContain("thread 2: no report, shared memory is full");
  });

  it("a process pool breaks if there is no room for the arguments of its initializer", async () => {
    const { status, stdout, stderr } = await run("initializer");
    expect([status, stdout]).toEqual([0, "BrokenProc\n"]);
    expect(stderr).toMatch(/^Exception in initializer:.*shared memory is full/s);
  });
});
