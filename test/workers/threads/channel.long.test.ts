// Shared channels between real threads: every value is received once, histories are linearizable, and no thread
// hangs.

import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { RECEIVERS, SENDERS } from "../../../src/workers/channel/channel.ts";
import { Agent, makeHeap, type SharedChannel } from "../../../src/workers/index.ts";
import { runProgram } from "../../run-program.ts";
import { newChannel } from "../new-channel.ts";
import type { Mode } from "./functions.ts";
import { isLinearizable, type Operation } from "./history.ts";
import { onThread } from "./start.ts";

const MEMORY_BYTES = 1 << 22;

interface Setup {
  readonly memory: SharedArrayBuffer;
  readonly clock: SharedArrayBuffer;
  readonly channel: SharedChannel<unknown>;
}

function setUp(capacity: number): Setup {
  const memory = makeHeap(MEMORY_BYTES);
  const channel = newChannel<unknown>(new Agent(memory), capacity);
  return { memory, clock: new SharedArrayBuffer(4), channel };
}

/** Runs two consumers, and a producer for each list in `values`, then closes the channel. Returns the history. */
async function exchange(
  { memory, clock, channel }: Setup,
  modes: readonly [Mode, Mode],
  values: readonly (readonly unknown[])[],
): Promise<Operation[]> {
  const { address } = channel;
  const consumers = modes.map((m) => onThread("consume", memory, clock, address, m));
  const producers = values.map((own, i) =>
    onThread("produce", memory, clock, address, modes[i % 2] as Mode, own),
  );
  const sent = await Promise.all(producers);
  const tick = () => Atomics.add(new Int32Array(clock), 0, 1);
  const began = tick();
  channel.close();
  const closed: Operation = { kind: "close", value: undefined, ok: true, began, ended: tick() };
  return [...sent.flat(), closed, ...(await Promise.all(consumers)).flat()];
}

const range = (n: number, from = 0) => Array.from({ length: n }, (_, i) => from + i);

/** Resolves once a thread waits in a queue of the channel. */
async function untilWaiting({ memory, channel }: Setup, queue: number): Promise<void> {
  const words = new Int32Array(memory);
  while (Atomics.load(words, channel.address + queue) === 0) await turn();
}

describe("between threads", () => {
  it.each<[capacity: number, Mode, Mode]>([
    [0, "blocking", "blocking"],
    [0, "async", "blocking"],
    [1, "async", "async"],
    [16, "blocking", "async"],
    [128, "blocking", "blocking"],
  ])("every value is received once, with capacity %i, %s and %s", async (capacity, a, b) => {
    const operations = await exchange(setUp(capacity), [a, b], [range(2000), range(2000, 2000)]);
    const received = operations
      .filter((e) => e.kind === "recv" && e.ok)
      .map((e) => e.value as number);
    expect(received.toSorted((x, y) => x - y)).toEqual(range(4000));
  });

  it.each<[capacity: number, Mode, Mode]>([
    [0, "blocking", "async"],
    [1, "blocking", "blocking"],
    [2, "async", "blocking"],
  ])("histories are linearizable, with capacity %i, %s and %s", async (capacity, a, b) => {
    const operations = await exchange(setUp(capacity), [a, b], [range(60), range(60, 60)]);
    expect(operations.filter((e) => e.kind === "recv" && e.ok)).toHaveLength(120);
    expect(isLinearizable(operations, capacity)).toBe(true);
  });

  it("plain data of every kind and size arrives unchanged", async () => {
    const values = range(300).map((n) => ({
      n,
      text: "é€😀".repeat(n % 7),
      bytes: new Uint8Array(n * 5).fill(n),
      nested: [[-0, Number.NaN, 10n ** BigInt(n % 40), null, undefined, n % 2 === 0]],
    }));
    const operations = await exchange(setUp(4), ["blocking", "async"], [values]);
    const received = operations.filter((e) => e.kind === "recv" && e.ok);
    const sorted = received.map((e) => e.value as { n: number }).sort((x, y) => x.n - y.n);
    expect(sorted).toStrictEqual(values);
  });

  it.each<Mode>(["blocking", "async"])("close wakes waiting receivers (%s)", async (mode) => {
    const setup = setUp(0);
    const { memory, clock, channel } = setup;
    const consumers = [1, 2].map(() => onThread("consume", memory, clock, channel.address, mode));
    await untilWaiting(setup, RECEIVERS);
    await channel.send("last");
    await untilWaiting(setup, RECEIVERS);
    channel.close();
    const operations = (await Promise.all(consumers)).flat();
    expect(operations.filter((e) => e.ok).map((e) => e.value)).toEqual(["last"]);
    expect(operations.filter((e) => !e.ok)).toHaveLength(2);
  });

  it.each<Mode>(["blocking", "async"])("close makes a waiting send throw (%s)", async (mode) => {
    const setup = setUp(1);
    const { memory, clock, channel } = setup;
    const producer = onThread("produce", memory, clock, channel.address, mode, ["in", "out"]);
    await untilWaiting(setup, SENDERS);
    channel.close();
    expect((await producer).map((e) => e.ok)).toEqual([true, false]);
    expect(await channel.recvOk()).toEqual({ value: "in", ok: true });
    expect(await channel.recvOk()).toEqual({ value: undefined, ok: false });
  });

  it.each<Mode>(["blocking", "async"])("two threads exchange values in turn (%s)", async (mode) => {
    const memory = makeHeap(MEMORY_BYTES);
    const agent = new Agent(memory);
    const pings = newChannel<number>(agent, 0);
    const pongs = newChannel<number>(agent, 0);
    const peer = onThread("echo", memory, pings.address, pongs.address, mode, 500);
    for (let round = 0; round < 500; round++) {
      await pings.send(round);
      expect(await pongs.recv()).toBe(round);
    }
    expect(await peer).toBe(500);
  });

  it("two threads that select receive every value of three channels once and in order", async () => {
    const memory = makeHeap(MEMORY_BYTES);
    const clock = new SharedArrayBuffer(4);
    const agent = new Agent(memory);
    const channels = [0, 1, 8].map((capacity) => newChannel<number>(agent, capacity));
    const addresses = channels.map((channel) => channel.address);
    const selecting = [1, 2].map(() => onThread("selectAll", memory, addresses));
    const produced = addresses.map((address, i) =>
      onThread("produce", memory, clock, address, i === 1 ? "async" : "blocking", range(500)),
    );
    await Promise.all(produced);
    for (const channel of channels) channel.close();
    const [first, second] = (await Promise.all(selecting)) as number[][][];
    channels.forEach((_, i) => {
      const [a, b] = [first?.[i] ?? [], second?.[i] ?? []];
      for (const own of [a, b]) expect(own).toEqual(own.toSorted((x, y) => x - y));
      expect([...a, ...b].toSorted((x, y) => x - y)).toEqual(range(500));
    });
  });

  it("the event loop keeps turning while a goroutine uses a shared channel", async () => {
    const memory = makeHeap(MEMORY_BYTES);
    const agent = new Agent(memory);
    const pings = newChannel<number>(agent, 8);
    const pongs = newChannel<number>(agent, 8);
    let turns = 0;
    let busy = true;
    const count = () => {
      turns++;
      if (busy) setImmediate(count);
    };
    setImmediate(count);
    const peer = onThread("echo", memory, pings.address, pongs.address, "blocking", 1);
    await pings.send(0);
    while (turns < 10) {
      await pongs.send(turns);
      await pongs.recv();
    }
    busy = false;
    expect(await peer).toBe(1);
  });

  it("a wait for another thread keeps the process alive, but only until it ends", async () => {
    const result = await runProgram(new URL("./waits.ts", import.meta.url));
    expect(result).toEqual({ status: 0, stdout: "arrived\n", stderr: "" });
  });
});
