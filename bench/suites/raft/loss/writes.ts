/**
 * Writes over a network that loses messages, in virtual time. bench/suites/raft/go/etcd_loss.go does the same with
 * etcd's raft.
 *
 * Invariants:
 * - Node 1 leads, a message takes 1 ms, and nothing else takes time. No snapshot is taken.
 * - There is a result only if every node has applied every command once, in the same order.
 */

import { sleep } from "goroutine-kit";
import { configurationOf, type RaftNode } from "goroutine-kit/raft";
import type { newNode } from "goroutine-kit/raft/csp";
import { MemoryDisk, MemoryStorage } from "goroutine-kit/raft/storage";
import { MemoryNetwork, reliableNetwork, type Transport } from "goroutine-kit/raft/transport";
import { simulate } from "goroutine-kit/testing";
import { now } from "goroutine-kit/time";
import {
  AppliedCommands,
  commandOf,
  settled,
} from "../../../../src/tools/benchmark/raft/applied-commands.ts";
import { drawOf } from "../../../../src/tools/benchmark/raft/faulty.ts";
import type { Conditions, Result } from "./conditions.ts";

export async function runWrites(makeNode: typeof newNode, conditions: Conditions): Promise<Result> {
  const { nodes, clients, writesEach, seed } = conditions;
  const appliedByNode = Array.from({ length: nodes }, () => new AppliedCommands(clients));
  const result = await simulate(seed, () => measure(makeNode, conditions, appliedByNode), {
    maxSteps: 100_000_000,
    leaks: "abandon",
  });
  await settled(async () => appliedByNode.map(({ digest }) => digest), clients * writesEach);
  return result;
}

async function measure(
  makeNode: typeof newNode,
  conditions: Conditions,
  appliedByNode: readonly AppliedCommands[],
): Promise<Result> {
  const { clients, writesEach, heartbeatMs, electionTimeoutMs } = conditions;
  const network = new MemoryNetwork({ ...reliableNetwork, minDelayMs: 1, maxDelayMs: 1 });
  const sentByLink = new Uint32Array(conditions.nodes ** 2);
  // Messages are counted and lost only while the clients write.
  let [isLossy, messages, lost] = [false, 0, 0];
  const loses = (from: number, to: number): boolean => {
    const link = (from - 1) * conditions.nodes + to - 1;
    const isLost = drawOf(conditions.seed, link, (sentByLink[link] as number)++) < conditions.loss;
    messages++;
    if (isLost) lost++;
    return isLost;
  };
  const lossyEndpoint = (id: number): Transport => {
    const endpoint = network.endpoint(id);
    return {
      open: (receiver) => endpoint.open(receiver),
      close: () => endpoint.close(),
      send(message) {
        if (!(isLossy && loses(id, message.to))) endpoint.send(message);
      },
    };
  };
  const nodes = appliedByNode.map((stateMachine, i) =>
    makeNode({
      id: i + 1,
      bootstrap: configurationOf(appliedByNode.map((_, at) => at + 1)),
      storage: new MemoryStorage(new MemoryDisk()),
      transport: lossyEndpoint(i + 1),
      stateMachine,
      electionTimeoutMs,
      heartbeatMs,
      random: () => (i === 0 ? 0 : 0.5),
      snapshotEveryEntries: Number.MAX_SAFE_INTEGER,
    }),
  );
  const leader = nodes[0] as RaftNode<number>;
  await Promise.all(nodes.map((node) => node.start()));
  await sleep(electionTimeoutMs + 4 * heartbeatMs);

  isLossy = true;
  const beganMs = now();
  await Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      for (let sequence = 1; sequence <= writesEach; sequence++)
        await leader.propose(commandOf(client, sequence));
    }),
  );
  const elapsedMs = now() - beganMs;
  isLossy = false;
  await sleep(4 * heartbeatMs);
  return { elapsedMs, messages, lost };
}
