// MemoryNetwork: reliable delivery by default, and the faults that it can simulate.

import { describe, expect, it } from "vitest";
import type { Message } from "../../../src/raft/rules/index.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { EndpointInUseError } from "../../../src/raft/transport/errors.ts";
import {
  MemoryNetwork,
  type NetworkFaults,
  reliableNetwork,
} from "../../../src/raft/transport/memory.ts";
import { simulate } from "../../../src/testing/index.ts";

const message = (from: number, to: number, term: number): Message => ({
  kind: "timeoutNow",
  from,
  to,
  term,
});

/** Sends 100 messages with the terms 1 to 100 from node 1 to node 2. Returns the terms that arrive. */
function arrivals(
  seed: number,
  faults: NetworkFaults,
  prepare: (network: MemoryNetwork) => void = () => {},
) {
  return simulate(seed, async () => {
    const network = new MemoryNetwork(faults);
    const terms: number[] = [];
    const sender = network.endpoint(1);
    const receiver = network.endpoint(2);
    await sender.open({ deliver: () => {}, unreachable: () => {} });
    await receiver.open({ deliver: ({ term }) => terms.push(term), unreachable: () => {} });
    prepare(network);
    for (let term = 1; term <= 100; term++) sender.send(message(1, 2, term));
    await pause(10_000);
    return terms;
  });
}

const all = Array.from({ length: 100 }, (_, i) => i + 1);

describe("MemoryNetwork", () => {
  it("delivers every message once and in order", async () => {
    expect(await arrivals(1, reliableNetwork)).toEqual(all);
  });

  it("keeps the order of messages despite random delays", async () => {
    expect(await arrivals(1, { ...reliableNetwork, minDelayMs: 1, maxDelayMs: 50 })).toEqual(all);
  });

  it("loses messages at dropRate", async () => {
    const terms = await arrivals(1, { ...reliableNetwork, dropRate: 0.3 });
    expect(terms.length).toBeGreaterThan(40);
    expect(terms.length).toBeLessThan(95);
  });

  it("duplicates messages at duplicateRate", async () => {
    const terms = await arrivals(1, { ...reliableNetwork, duplicateRate: 0.3 });
    expect(terms.length).toBeGreaterThan(105);
    expect([...new Set(terms)]).toEqual(all);
  });

  it("reorders messages at reorderRate", async () => {
    const terms = await arrivals(1, { ...reliableNetwork, reorderRate: 0.3, reorderMs: 100 });
    expect(terms).not.toEqual(all);
    expect(terms.toSorted((one, other) => one - other)).toEqual(all);
  });

  it("repeats a run with the same seed, and differs with another", async () => {
    const faults = { ...reliableNetwork, dropRate: 0.3, reorderRate: 0.3, reorderMs: 100 };
    const first = await arrivals(1, faults);
    expect(await arrivals(1, faults)).toEqual(first);
    expect(await arrivals(2, faults)).not.toEqual(first);
  });

  it("delivers nothing across a partition, and everything after it has healed", async () => {
    const partition = (network: MemoryNetwork) => network.partition([1], [2]);
    expect(await arrivals(1, reliableNetwork, partition)).toEqual([]);
    const heal = (network: MemoryNetwork) => {
      partition(network);
      network.heal();
    };
    expect(await arrivals(1, reliableNetwork, heal)).toEqual(all);
  });

  it("can cut a link in one direction only", async () => {
    const there = (network: MemoryNetwork) => network.cutOneWay(1, 2);
    expect(await arrivals(1, reliableNetwork, there)).toEqual([]);
    const back = (network: MemoryNetwork) => network.cutOneWay(2, 1);
    expect(await arrivals(1, reliableNetwork, back)).toEqual(all);
  });

  it("loses messages in transit when their link is cut or their receiver closes", () =>
    simulate(1, async () => {
      const network = new MemoryNetwork({ ...reliableNetwork, minDelayMs: 10, maxDelayMs: 10 });
      const terms: number[] = [];
      const [one, two] = [network.endpoint(1), network.endpoint(2)];
      await one.open({ deliver: () => {}, unreachable: () => {} });
      await two.open({ deliver: ({ term }) => terms.push(term), unreachable: () => {} });
      one.send(message(1, 2, 1));
      network.cut(1, 2);
      await pause(20);
      network.heal();
      one.send(message(1, 2, 2));
      await two.close();
      await pause(20);
      expect(terms).toEqual([]);
    }));

  it("allows one open endpoint per node", async () => {
    const network = new MemoryNetwork();
    const receiver = { deliver: () => {}, unreachable: () => {} };
    const first = network.endpoint(1);
    await first.open(receiver);
    await expect(network.endpoint(1).open(receiver)).rejects.toBeInstanceOf(EndpointInUseError);
    await first.close();
    await expect(network.endpoint(1).open(receiver)).resolves.toBeUndefined();
  });
});
