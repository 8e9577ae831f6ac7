// The random number by which a node tells its own requests from those that it sent before a restart.

import { expect, it, onTestFinished } from "vitest";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { randomState, restoreRandom, seedRandom } from "../../../src/runtime/scheduler/random.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

async function addReader(newNode: NewNode, readers: Set<number>): Promise<void> {
  const node = newNode({
    id: 1,
    bootstrap: configurationOf([1]),
    storage: new MemoryStorage(new MemoryDisk()),
    transport: new MemoryNetwork().endpoint(1),
    stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
    electionTimeoutMs: 100,
    heartbeatMs: 20,
    observer: { turned: ({ options }) => void readers.add(options.reader) },
  });
  await node.start();
  await node.applied(0);
  await node.stop();
}

it.each(bothRafts)("a node in %s repeats its reader only in a simulation", async (_, newNode) => {
  const before = randomState();
  onTestFinished(() => restoreRandom(before));
  const [real, simulated] = [new Set<number>(), new Set<number>()];
  for (let run = 0; run < 3; run++) {
    seedRandom(1); // as under --random-seed
    await addReader(newNode, real);
    await simulate(1, () => addReader(newNode, simulated));
  }
  expect([real.size, simulated.size]).toEqual([3, 1]);
});
