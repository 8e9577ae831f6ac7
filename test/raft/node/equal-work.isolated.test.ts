// The work that the two implementations do under load, counted on the real event loop with the clock stopped.
// @module-tag slow-platform

import { setImmediate as nextRound } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { observe } from "../../../src/observe/index.ts";
import { configurationOf, type NodeOptions, type RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { MemoryNetwork, reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { sliceClockMs } from "../../../src/runtime/time/time-slice.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

// A time slice ends after a real millisecond, so a busy machine would split batches at random. The runtime captures this
// method when it is imported.
vi.hoisted(() => {
  Object.getPrototypeOf(performance).now = () => 0;
});

interface Counts {
  messages: number;
  writes: number;
  waits: number;
}

/** Counts what three nodes do while `load` runs. No timer fires meanwhile. */
async function count(
  newNode: NewNode,
  load: (leader: RaftNode<number>, network: MemoryNetwork) => Promise<unknown>,
  options: Partial<NodeOptions<number>> = {},
): Promise<Counts> {
  const counts: Counts = { messages: 0, writes: 0, waits: 0 };
  const network = new MemoryNetwork(reliableNetwork, { sent: () => void counts.messages++ });
  const elected = withResolvers();
  const nodes = [1, 2, 3].map((id) =>
    newNode<number>({
      id,
      bootstrap: configurationOf([1, 2, 3]),
      electionTimeoutMs: 1_000_000,
      heartbeatMs: 900_000,
      clock: id === 1 ? hurriedOnce() : { now: () => 2_000_000, lastsMs: (ms) => ms },
      storage: new MemoryStorage(new MemoryDisk()),
      transport: network.endpoint(id),
      stateMachine: {
        apply: (_, index) => index,
        capture: () => () => new Uint8Array(),
        restore() {},
      },
      snapshotEveryEntries: 1_000_000,
      observer: {
        turned({ role }, { write }) {
          if (write !== null) counts.writes++;
          if (role === "leader") elected.resolve();
        },
      },
      ...options,
    }),
  );
  for (const node of nodes.toReversed()) await node.start();
  const leader = nodes[0] as RaftNode<number>;
  await elected.promise;
  await leader.propose(new Uint8Array(1));
  Object.assign(counts, { messages: 0, writes: 0 });
  const stop = observe({ parked: () => void counts.waits++ });
  await load(leader, network).finally(stop);
  const result = { ...counts };
  for (const node of nodes) await node.stop();
  return result;
}

/** A clock whose first wait, the election timeout, passes at once. */
function hurriedOnce(): NodeOptions<number>["clock"] {
  let nowMs = 0;
  return {
    now: () => nowMs,
    lastsMs(durationMs) {
      if (nowMs > 0 || durationMs < 1_000_000) return durationMs;
      nowMs = 2_000_000;
      return 0;
    },
  };
}

function withResolvers(): { promise: Promise<void>; resolve(): void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((resolved) => {
    resolve = resolved;
  });
  return { promise, resolve };
}

/** Each client does so many `awaits` of its own between two commands. */
function propose(
  leader: RaftNode<number>,
  clients: number,
  each: number,
  awaits = 0,
): Promise<unknown> {
  const client = async (): Promise<void> => {
    for (let n = 0; n < each; n++) {
      await leader.propose(new Uint8Array(16));
      for (let step = 0; step < awaits; step++) await Promise.resolve();
    }
  };
  return Promise.all(Array.from({ length: clients }, client));
}

it("runs with the clock of time slices stopped", () => {
  expect(sliceClockMs()).toBe(0);
});

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  it.each([512, 1_024, 4_096])(
    "sends four messages and makes three writes for each full batch of %i clients",
    async (clients) => {
      const batches = (clients * 4) / 256;
      const counts = await count(newNode, (leader) => propose(leader, clients, 4));
      expect(counts.writes).toBeGreaterThanOrEqual(3 * batches - 2);
      expect(counts.messages).toBeGreaterThanOrEqual(4 * batches - 2);
      expect(counts.messages).toBeLessThan(4 * batches * 1.5);
    },
  );

  it.each([1, 16])(
    "sends four messages a batch for %i clients that are many awaits away",
    async (clients) => {
      const { messages } = await count(newNode, (leader) => propose(leader, clients, 50, 20));
      expect(messages).toBeGreaterThanOrEqual(4 * 50 - 2);
      expect(messages).toBeLessThan(4 * 50 * 1.2);
    },
  );

  it("makes one write for the commands of many callbacks, while an earlier one is uncommitted", async () => {
    const { writes } = await count(newNode, async (leader, network) => {
      await nextRound();
      network.partition([1], [2, 3]);
      const { lastIndex } = await leader.status();
      const proposeOne = () => void leader.propose(new Uint8Array(1)).catch(String);
      const untilAppended = async (commands: number) => {
        while ((await leader.status()).lastIndex < lastIndex + commands) await nextRound();
      };
      proposeOne();
      await untilAppended(1);
      for (let n = 0; n < 10; n++) setImmediate(proposeOne);
      await untilAppended(11);
    });
    expect(writes).toBe(2);
  });

  it("answers all waiting reads within a few batches, however many commands wait", async () => {
    await count(newNode, async (leader) => {
      const load = propose(leader, 4_096, 2);
      const { lastIndex } = await leader.status();
      await Promise.all(Array.from({ length: 200 }, () => leader.read(() => 1)));
      expect((await leader.status()).lastIndex - lastIndex).toBeLessThan(8 * 256);
      await load;
    });
  });

  it("lets each of many callers wait once", async () => {
    const { waits } = await count(newNode, (leader) => propose(leader, 4_096, 2));
    expect(waits / (4_096 * 2)).toBeLessThan(1.1);
  });

  it("does not wake the callers of `applied` before their entry", async () => {
    const { waits } = await count(newNode, async (leader) => {
      const { lastIndex } = await leader.status();
      const callers = Array.from({ length: 500 }, () => leader.applied(lastIndex + 100));
      await propose(leader, 1, 100);
      await Promise.all(callers);
    });
    expect(waits).toBeLessThan(500 * 2 + 100 * 10);
  });

  it("applies commands in the order of the calls, however many wait for room", async () => {
    let indexes: number[] = [];
    const load = async (leader: RaftNode<number>): Promise<void> => {
      const calls = Array.from({ length: 600 }, () => leader.propose(new Uint8Array(1)));
      indexes = await Promise.all(calls);
    };
    await count(newNode, load, { maxQueuedRequests: 7 });
    expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
  });
});
