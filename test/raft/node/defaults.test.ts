// A node with only the required options, in both Rafts: its timing, and `await using`.

import { describe, expect, it } from "vitest";
import { now } from "../../../src/csp/time/index.ts";
import { sleep } from "../../../src/index.ts";
import { NotRunningError } from "../../../src/raft/node/errors.ts";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { OptionError, RemovedError } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { leaderOf, type Parts } from "./trio.ts";

describe.each(bothRafts)("a node in %s", (_name, makeNode) => {
  const nodeOf = (id: number, network = new MemoryNetwork(), parts: Parts = {}) =>
    makeNode<unknown>({
      id,
      bootstrap: configurationOf([1, 2]),
      storage: new MemoryStorage(new MemoryDisk()),
      transport: network.endpoint(id),
      stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
      ...parts,
    });

  it.each<[string, Parts, number, number]>([
    ["neither option", {}, 1000, 100],
    ["a short election timeout", { electionTimeoutMs: 50 }, 50, 5],
    ["a Temporal timeout", { electionTimeoutMs: Temporal.Duration.from("PT3S") }, 3000, 300],
    ["a Temporal heartbeat", { heartbeatMs: Temporal.Duration.from("PT0.25S") }, 1000, 250],
  ])("keeps its time with %s", (_what, timing, electionMs, heartbeatMs) =>
    simulate(1, async () => {
      const beganMs = now();
      const sentMs: Record<string, number[]> = {};
      const network = new MemoryNetwork(undefined, {
        sent: ({ kind }) => void (sentMs[kind] ??= []).push(now() - beganMs),
      });
      await using eager = nodeOf(1, network, { ...timing, random: () => 0 });
      await using late = nodeOf(2, network, { ...timing, random: () => 0.9 });
      await Promise.all([eager.start(), late.start()]);
      await sleep(3 * electionMs);
      const [previous = 0, last = 0] = sentMs["heartbeat"]?.slice(-2) ?? [];
      expect(sentMs["preVote"]?.[0]).toBeCloseTo(electionMs);
      expect(last - previous).toBeCloseTo(heartbeatMs);
    }),
  );

  it.each<[object, string]>([
    [{ electionTimeoutMs: 0 }, "electionTimeoutMs must be a positive finite number, but got 0"],
    [{ electionTimeoutMs: -5 }, "electionTimeoutMs must be a positive finite number, but got -5"],
    [{ electionTimeoutMs: Number.NaN }, "electionTimeoutMs must be a positive finite number"],
    [{ electionTimeoutMs: 1 / 0 }, "electionTimeoutMs must be a positive finite number"],
    [{ electionTimeoutMs: "1s" }, 'electionTimeoutMs must be a number, but got the string "1s"'],
    [{ electionTimeoutMs: null }, "electionTimeoutMs must be a number, but got null"],
    [{ heartbeatMs: null }, "heartbeatMs must be a number, but got null"],
    [{ heartbeatMs: 1000 }, "less than electionTimeoutMs (1000), but got 1000"],
  ])("names the option that is wrong in %o", (timing, message) => {
    const make = () => nodeOf(1, undefined, timing);
    expect(make).toThrow(OptionError);
    expect(make).toThrow(message);
  });

  it.each(["new", "running", "stopped"])("that is %s is closed when its block throws", (state) =>
    simulate(1, async () => {
      const storage = new MemoryStorage(new MemoryDisk());
      const node = nodeOf(1, undefined, { storage });
      const error = new Error("from the block");
      const block = async () => {
        await using _ = node;
        if (state !== "new") await node.start();
        if (state === "stopped") await node.stop();
        throw error;
      };
      await expect(block()).rejects.toBe(error);
      await expect(storage.load()).rejects.toThrow("closed");
      await expect(node.status()).rejects.toThrow(NotRunningError);
    }),
  );

  it("throws its failure at the end of its block", () =>
    simulate(1, async () => {
      const error = new Error("from the node");
      const block = async () => {
        await using node = nodeOf(1, undefined, {
          bootstrap: configurationOf([1]),
          onLeaderChange({ isLeader }) {
            if (isLeader) throw error;
          },
        });
        await node.start();
        await sleep(3000);
      };
      await expect(block()).rejects.toBe(error);
    }));

  it.each(["start", "ended", "stop"] as const)(
    "throws no failure again that %s has thrown",
    (method) =>
      simulate(1, async () => {
        const error = new Error("from the node");
        const storage = new MemoryStorage(new MemoryDisk());
        if (method === "start") storage.load = () => Promise.reject(error);
        const block = async () => {
          await using node = nodeOf(1, undefined, {
            storage,
            bootstrap: configurationOf([1]),
            onLeaderChange({ isLeader }) {
              if (isLeader) throw error;
            },
          });
          await node.start();
          await sleep(3000);
          await node[method]();
        };
        await expect(block()).rejects.toBe(error);
      }),
  );

  it("throws the failure to close a node that has never run", () =>
    simulate(1, async () => {
      const error = new Error("from the storage");
      const storage = new MemoryStorage(new MemoryDisk());
      storage.close = () => Promise.reject(error);
      await expect(nodeOf(1, undefined, { storage })[Symbol.asyncDispose]()).rejects.toBe(error);
    }));

  it("leaves its block quietly after a removal", () =>
    simulate(1, async () => {
      const network = new MemoryNetwork();
      await using one = nodeOf(1, network);
      await using two = nodeOf(2, network);
      await Promise.all([one.start(), two.start()]);
      const leader = await leaderOf([one, two]);
      await leader.propose(Uint8Array.of(1));
      const removed = leader === one ? two : one;
      await leader.changeMembership([{ kind: "remove", node: removed.id }]);
      await expect(removed.ended()).rejects.toThrow(RemovedError);
    }));
});
