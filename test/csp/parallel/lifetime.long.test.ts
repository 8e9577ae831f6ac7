// Reclamation of shared memory: an object is freed once neither a handle nor a value in transit refers to it.

import { setImmediate as turn } from "node:timers/promises";
import { background, type Context, withCancel } from "goroutine-kit";
import { describe, expect, it } from "vitest";
import { sharedChan, TransferLostError, transfer } from "../../../src/csp/parallel/index.ts";
import { Agent, currentAgent, makeHeap, SharedChannel } from "../../../src/workers/index.ts";
import { runProgram } from "../../run-program.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { newChannel } from "../../workers/new-channel.ts";

/** Collects garbage several times, because freeing an object can make others unreachable. */
async function collect(): Promise<void> {
  for (let rounds = 0; rounds < 4; rounds++) await collectGarbage();
}

/** Repeats an operation so often that memory would be exhausted if none were freed. */
async function repeat(operation: () => unknown): Promise<void> {
  for (let rounds = 0; rounds < 40; rounds++) {
    operation();
    await collectGarbage();
    await turn(); // runs the finalizers
  }
  await collect();
}

const setUp = () => new Agent(makeHeap(1 << 18));

describe("the memory of a channel", () => {
  it("is freed with its buffer and the values in it", async () => {
    const agent = setUp();
    await repeat(() => {
      const channel = newChannel<unknown>(agent, 64);
      while (channel.trySend("a text that needs a block of its own".repeat(6)));
      expect(channel.len).toBe(64);
    });
  });

  it("is kept while the channel is in transit", async () => {
    const agent = setUp();
    const carrier = newChannel<SharedChannel<number>>(agent, 1);
    (() => {
      const channel = newChannel<number>(agent, 1);
      channel.trySend(7);
      carrier.trySend(channel);
    })();
    await collect();
    expect(carrier.tryRecv()?.tryRecv()).toBe(7);
  });

  it("is freed with the channel whose buffer contains it", async () => {
    const agent = setUp();
    await repeat(() => {
      let channel = newChannel<unknown>(agent, 1);
      for (let depth = 0; depth < 200; depth++) {
        const outer = newChannel<unknown>(agent, 1);
        outer.trySend(depth % 2 === 0 ? channel : { in: [channel] });
        channel = outer;
      }
      expect(channel.len).toBe(1);
    });
  });

  it("is kept while a goroutine waits on the channel", async () => {
    const agent = setUp();
    const carrier = newChannel<SharedChannel<string>>(agent, 1);
    const received = (() => {
      const channel = newChannel<string>(agent, 0);
      carrier.trySend(channel);
      return channel.recv();
    })();
    await collect();
    expect(carrier.tryRecv()?.trySend("value")).toBe(true);
    expect(await received).toBe("value");
  });

  it("suffices for a million short-lived channels", async () => {
    const program = new URL("./programs/short-lived.ts", import.meta.url);
    expect(await runProgram(program, "1000000")).toEqual({
      status: 0,
      stdout: "true\n",
      stderr: "",
    });
  }, 60_000);

  it("is freed if the only thread that refers to it has died", async () => {
    const memory = makeHeap(1 << 18);
    const agent = new Agent(memory);
    const carrier = newChannel<unknown>(agent, 1);
    const held: unknown[] = []; // never collected, as if it belonged to another thread
    await repeat(() => {
      const dead = new Agent(memory);
      const there = new SharedChannel<unknown>(dead, carrier.address);
      for (let i = 0; i < 100; i++) {
        carrier.trySend(newChannel(agent, 1));
        held.push(there.tryRecv());
      }
      agent.handles.dropAllOf(dead.thread.record);
      agent.heap.reclaim(dead.thread.record);
    });
    expect(held).toHaveLength(4000);
  });
});

describe("a context or signal sent to another thread", () => {
  it.each([
    ["context", () => withCancel(background())[0]],
    ["signal", () => new AbortController().signal],
  ])("is freed once no thread can cancel it: %s", async (_kind, make) => {
    const memory = makeHeap(1 << 18);
    const [here, there] = [new Agent(memory), new Agent(memory)];
    const carrier = newChannel<Context | AbortSignal>(here, 1);
    const arrivals = new SharedChannel<Context | AbortSignal>(there, carrier.address);
    await repeat(() => {
      for (let i = 0; i < 100; i++) {
        carrier.trySend(make());
        expect(arrivals.tryRecv()).toBeDefined();
      }
    });
  });
});

describe("a transferred buffer", () => {
  it("leaves nothing in shared memory if it is lost, since its sender has died", () => {
    const agent = setUp();
    const lost = () => {
      throw new TransferLostError();
    };
    agent.slots.transport = {
      pack: () => 1,
      sender: 1,
      send: () => null,
      discard: () => {},
      hasArrived: () => true,
      arrival: () => null,
      receive: lost,
    };
    const channel = newChannel<unknown>(agent, 1);
    for (let i = 0; i < 10_000; i++) {
      const buffer = new ArrayBuffer(8);
      expect(channel.trySend(transfer({ buffer }, [buffer]))).toBe(true);
      expect(() => channel.tryRecv()).toThrow(TransferLostError);
    }
  });

  it("is freed with the channel whose buffer contains it", async () => {
    const mebibyte = 2 ** 20;
    currentAgent(); // makes the shared memory, which counts as an array buffer
    const before = process.memoryUsage().arrayBuffers;
    await repeat(() => {
      const buffer = new ArrayBuffer(mebibyte);
      sharedChan<ArrayBuffer>(1).trySend(transfer(buffer, [buffer]));
    });
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(10 * mebibyte);
  });
});
