// Forwarded commands and their receipts, between this version and the last release.
//
// storage/with-receipts is the directory of node 2 of three, after "a", "b" and "c" were proposed on nodes 1, 2 and 3.
// Never write it again with a later version.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { newNode } from "../../../src/raft/csp/index.ts";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { TcpTransport } from "../../../src/raft/transport/index.ts";
import { importLastRelease } from "../../last-release.ts";
import { folderWith } from "../../temporary-folder.ts";

const current = { newNode, DiskStorage, nodeDirectory, TcpTransport };
const old = await importLastRelease<typeof current>(["raft/csp", "raft/storage", "raft/transport"]);
const founders = [1, 2, 3];

function copyOfFixture(): string {
  const data = folderWith({});
  cpSync(join(import.meta.dirname, "../storage/with-receipts"), data, { recursive: true });
  return data;
}

async function start(kit: typeof current, id: number, data: string) {
  let text = "";
  const transport = new kit.TcpTransport({
    id,
    cluster: "mixed",
    listen: { host: "127.0.0.1", port: 0 },
  });
  const node = kit.newNode({
    id,
    bootstrap: configurationOf(founders),
    storage: new kit.DiskStorage(kit.nodeDirectory(data)),
    transport,
    stateMachine: {
      apply: (command) => (text += new TextDecoder().decode(command)),
      capture: () => () => new Uint8Array(),
      restore() {},
    },
    electionTimeoutMs: 2000,
    heartbeatMs: 50,
    forwardProposals: true,
  });
  onTestFinished(() => node.stop());
  await node.start();
  return { node, transport, add: (letter: string) => node.propose(Buffer.from(letter)) };
}

it("a directory with receipts opens whole", async () => {
  const storage = new DiskStorage(nodeDirectory(copyOfFixture()), { node: 2, founders });
  const { entries } = await storage.load();
  await storage.close();
  const lines = entries.map(({ kind, data }) => `${kind} ${new TextDecoder().decode(data)}`);
  expect(lines.join()).toMatch(/^noop ,command a,noop 2 \d+ 1,command b,noop 3 \d+ 1,command c$/);
});

it("nodes of both versions forward commands to each other, and refill a blank one", async () => {
  const one = await start(current, 1, folderWith({}));
  const two = await start(old, 2, copyOfFixture());
  const three = await start(old, 3, copyOfFixture());
  for (const { transport } of [one, two, three])
    for (const other of [one, two, three])
      transport.setPeer(other.node.id, other.transport.address);
  expect(await one.add("d")).toBe("abcd");

  const { leader } = await one.node.status();
  await (leader === 2 ? two : three).node.transferLeadership(1);
  expect(await two.add("e")).toBe("abcde");
  expect(await one.add("f")).toBe("abcdef");
});
