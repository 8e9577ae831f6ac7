// A transfer of leadership that waits for a follower's first answer begins at the end of a turn. That turn must still
// send its messages, since nothing else may happen until the next heartbeat.

import { describe, expect, it } from "vitest";
import { chan, now } from "../../../src/index.ts";
import { configurationOf, type RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, reliableNetwork } from "../../../src/raft/transport/index.ts";
import { explore } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

const DELAY_MS = 5;
/** Three of four voters. Once one is cut off, the other follower's answer commits nothing, which would start another turn. */
const UP = [1, 2, 3];

describe.each(bothRafts)("a new leader of %s", (_name, newNode) => {
  it("tells its successor to campaign as soon as that has answered", async () => {
    await explore(4, async () => {
      const network = new MemoryNetwork({
        ...reliableNetwork,
        minDelayMs: DELAY_MS,
        maxDelayMs: DELAY_MS,
      });
      const transfers = chan<{ electedMs: number; done: Promise<void> }>(1);
      const toldMs: number[] = [];
      let hasLed = false;
      const nodes = UP.map((id) => {
        const transport = network.endpoint(id);
        const send = transport.send.bind(transport);
        transport.send = (message) => {
          if (message.kind === "timeoutNow") {
            toldMs.push(now());
            network.heal();
          }
          return send(message);
        };
        const node: RaftNode<void> = newNode({
          id,
          bootstrap: configurationOf([...UP, 4]),
          electionTimeoutMs: 1000,
          heartbeatMs: 100,
          storage: new MemoryStorage(new MemoryDisk()),
          transport,
          stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
          onLeaderChange({ isLeader }) {
            if (!isLeader || hasLed) return;
            hasLed = true;
            network.cut(id, (id % UP.length) + 1);
            transfers.trySend({ electedMs: now(), done: node.transferLeadership(null) });
          },
        });
        return node;
      });
      await Promise.all(nodes.map((node) => node.start()));
      const { electedMs, done } = (await transfers.recv())!;
      await done;
      await Promise.all(nodes.map((node) => node.stop()));
      expect(Number(toldMs[0]) - electedMs).toBeCloseTo(2 * DELAY_MS, 1);
    });
  });
});
