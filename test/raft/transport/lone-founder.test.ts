// A lone founder that has lost its disk knows no other node, so its leader must call it before it founds another cluster.

import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Configuration, configurationOf } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { type TcpOptions, TcpTransport } from "../../../src/raft/transport/index.ts";
import { bothRafts } from "../both-rafts.ts";

const at = (port = 0) => ({ host: "127.0.0.1", port });

describe.each(bothRafts)("a grown cluster in %s", (_name, makeNode) => {
  async function start(id: number, bootstrap: Configuration, more: Partial<TcpOptions> = {}) {
    const failedCalls: number[] = [];
    const observer = { disconnected: (node: number) => void failedCalls.push(node) };
    const transport = new TcpTransport({ id, cluster: "grown", listen: at(), observer, ...more });
    let count = 0;
    const node = makeNode({
      id,
      bootstrap,
      storage: new MemoryStorage(new MemoryDisk()),
      transport,
      stateMachine: { apply: () => ++count, capture: () => () => new Uint8Array(), restore() {} },
      // The founder's second life has a long timeout, so that a busy machine cannot make it found again.
      electionTimeoutMs: more.listen === undefined ? 200 : 60_000,
      heartbeatMs: 20,
      forwardProposals: true,
    });
    onTestFinished(() => node.stop());
    await node.start();
    return { node, transport, failedCalls, count: () => count };
  }

  it("calls its founder often while that is down, but only from the leader", async () => {
    const founder = await start(1, configurationOf([1]));
    const peers = new Map([[1, founder.transport.address]]);
    const others = await Promise.all([2, 3].map((id) => start(id, configurationOf([]), { peers })));
    for (const { transport } of [founder, ...others])
      for (const other of others) transport.setPeer(other.node.id, other.transport.address);
    await founder.node.propose(Uint8Array.of(1));
    const changes = [2, 3].map((node) => ({ kind: "addVoter", node }) as const);
    await vi.waitFor(() => founder.node.changeMembership(changes), 20_000);
    await founder.node.stop();

    // The backoff alone would take about a minute for these calls.
    const calls = () =>
      others.map(({ failedCalls }) => failedCalls.filter((id) => id === 1).length);
    await vi.waitUntil(() => Math.max(...calls()) >= 40, 20_000);
    const listen = founder.transport.address;
    const wiped = await start(1, configurationOf([1]), { listen });
    await vi.waitUntil(() => wiped.count() === 1, 20_000);
    expect((await wiped.node.status()).configuration.voters).toEqual([1, 2, 3]);
    expect(Math.min(...calls())).toBeLessThan(40);
  });
});
