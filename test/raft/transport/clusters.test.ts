// Whole clusters on the transports that serialize: forwarded commands, and the causes of having no leader.

import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { configurationOf, type RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { newNode as newThreadNode } from "../../../src/raft/threads/index.ts";
import {
  MemoryNetwork,
  TcpTransport,
  type Transport,
  WorkerTransport,
} from "../../../src/raft/transport/index.ts";
import { freePorts } from "../../free-ports.ts";
import { collectWarnings } from "../../runtime/warnings.ts";
import type { Parts } from "../node/trio.ts";

const ids = [1, 2, 3];
const MAX_BYTES = 4096;
const patiently = { timeout: 30_000 };
const at = (port = 0) => ({ host: "127.0.0.1", port });
const tcp = (id: number, cluster = "bank") =>
  new TcpTransport({ id, cluster, listen: at(), maxMessageBytes: MAX_BYTES, maxBackoffMs: 20 });

async function start(id: number, transport: Transport, parts: Parts = {}) {
  const node = (id === 2 ? newThreadNode : newNode)({
    id,
    bootstrap: configurationOf(ids),
    storage: new MemoryStorage(new MemoryDisk()),
    transport,
    stateMachine: {
      apply: (command) => command.length,
      capture: () => () => new Uint8Array(),
      restore() {},
    },
    electionTimeoutMs: 300,
    heartbeatMs: 30,
    ...parts,
  });
  onTestFinished(() => node.stop());
  await node.start();
  return node;
}

it.each(["TCP", "workers"])(
  "every node proposes commands up to the size limit over %s",
  async (kind) => {
    const inboxes = new Map(ids.map((id) => [id, sharedChan<Uint8Array>(256)]));
    const limits = { maxEntries: 1024, maxBytes: MAX_BYTES };
    const transports = ids.map((id) =>
      kind === "TCP" ? tcp(id) : new WorkerTransport(id, inboxes, limits),
    );
    const nodes = await Promise.all(
      transports.map((each, i) => start(i + 1, each, { forwardProposals: true })),
    );
    const listening = transports.filter((each) => each instanceof TcpTransport);
    for (const from of listening)
      for (const [i, to] of listening.entries()) from.setPeer(i + 1, to.address);
    const sizes = [0, 100, MAX_BYTES, 3000, 3000];
    for (const node of nodes) {
      expect(await Promise.all(sizes.map((size) => node.propose(new Uint8Array(size))))).toEqual(
        sizes,
      );
      await expect(node.propose(new Uint8Array(MAX_BYTES + 1))).rejects.toThrow("limit of 4096");
    }
  },
);

describe("a node without a leader", () => {
  const errorOf = (node: RaftNode<unknown>) =>
    expect.poll(() => node.propose(Uint8Array.of(1)).catch(String), patiently);

  it.each([
    ["the address of another node", 3, "bank", "node 1 called node 2, but this is node 3"],
    ["another cluster's name", 2, "shop", '"shop"'],
  ])("names %s in its errors and in one warning", async (_mistake, id, cluster, cause) => {
    const warnings = collectWarnings();
    const [own, other] = [tcp(1), tcp(id, cluster)];
    const [node] = await Promise.all([start(1, own), start(id, other)]);
    own.setPeer(2, other.address);
    await expect.poll(() => warnings, patiently).toEqual([expect.stringContaining(cause)]);
    await errorOf(node).toContain(`node 2 is unreachable at ${other.advertised}`);
    await expect(node.read(() => 0)).rejects.toThrow(cause);
  });

  it("names a closed port and a missing address, but warns only after a minute", async () => {
    const warnings = collectWarnings();
    let skippedMs = 0;
    const clock = { now: () => performance.now() + skippedMs, lastsMs: (ms: number) => ms / 100 };
    const [transport, [port]] = [tcp(1), await freePorts(1)];
    transport.setPeer(2, at(port));
    const node = await start(1, transport, { clock });
    const causes = new RegExp(
      `node 2 is unreachable at 127.0.0.1:${port} .*ECONNREFUSED.*node 3 has no address`,
    );
    await errorOf(node).toMatch(causes);
    await errorOf(node).toContain("preCandidate");
    expect(warnings).toEqual([]);
    skippedMs = 60_000;
    await expect.poll(() => warnings, patiently).toEqual([expect.stringMatching(causes)]);
  });

  it("names a peer that has a wrong address for it", async () => {
    const [own, other, [port]] = [tcp(1), tcp(2), await freePorts(1)];
    other.setPeer(1, at(port));
    const [node] = await Promise.all([start(1, own), start(2, other)]);
    own.setPeer(2, other.address);
    await errorOf(node).toContain("node 2 has not connected back");
    expect(other.whyUnreachable(1)).toContain(`unreachable at 127.0.0.1:${port}`);
  });

  it("does not warn of the address of a former member", async () => {
    const warnings = collectWarnings();
    const left = vi.fn<() => void>();
    const [own, other] = [
      tcp(1),
      new TcpTransport({ id: 2, cluster: "bank", listen: at(), observer: { left } }),
    ];
    await Promise.all([start(1, own), start(2, other)]);
    own.setPeer(4, other.address);
    await expect.poll(() => left.mock.calls.length, patiently).toBeGreaterThan(3);
    expect(warnings).toEqual([]);
  });

  it("names a mistake in its own id", async () => {
    await errorOf(await start(1, tcp(2))).toContain("was given the id of node 2");
    expect(() => tcp("1" as never)).toThrow('"1"');
    expect(() => configurationOf(["1" as never])).toThrow('"1"');
  });

  it("has been warned of ids that are strings", async () => {
    const warnings = collectWarnings();
    const [two, transport, [port]] = ["2" as never, tcp(1), await freePorts(1)];
    transport.setPeer(two, at(port));
    await errorOf(await start(1, transport)).toContain("its id was not given as a number");
    new MemoryNetwork().endpoint(two);
    const worker = new WorkerTransport(
      1,
      new Map([1, two].map((id) => [id, sharedChan<Uint8Array>(1)])),
    );
    expect(worker.whyUnreachable(2)).toBe("node 2 has no inbox");
    expect(warnings).toEqual(
      Array(3).fill(expect.stringMatching(/must be a number, but got .*"2"/)),
    );
  });
});
