// Receipts in the log, with this version and with 0.9.0, which knows nothing of them. Its sources come from git.
//
// storage/with-receipts is the directory of node 2 of three, after "a", "b" and "c" were proposed on nodes 1, 2 and 3.
// Never write it again with a later version.

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { newNode } from "../../../src/raft/csp/index.ts";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { TcpTransport } from "../../../src/raft/transport/index.ts";
import { compiledRoot } from "../../compiled.ts";
import { leaderOf } from "./trio.ts";

const folder = mkdtempSync(join(compiledRoot, "release-"));
afterAll(() => rmSync(folder, { recursive: true }));
const input = execFileSync("git", ["archive", "d3181d9b", "src"], { maxBuffer: 1 << 30 });
execFileSync("tar", ["-xf", "-"], { cwd: folder, input });
const contents = ["csp", "storage", "transport"]
  .map((name) => `export * from "./src/raft/${name}/index.ts";`)
  .join("");
const outfile = join(folder, "raft.mjs");
buildSync({
  stdin: { contents, resolveDir: folder },
  bundle: true,
  packages: "external",
  format: "esm",
  target: "es2022",
  outfile,
});

const current = { newNode, DiskStorage, nodeDirectory, TcpTransport };
const old: typeof current = await import(pathToFileURL(outfile).href);
const founders = [1, 2, 3];

function copyOfFixture(): string {
  const data = mkdtempSync(join(folder, "data-"));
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
    storage: new kit.DiskStorage(kit.nodeDirectory(data), { node: id, founders }),
    transport,
    stateMachine: {
      apply: (command) => (text += new TextDecoder().decode(command)),
      capture: () => () => new Uint8Array(),
      restore() {},
    },
    electionTimeoutMs: 2000,
    heartbeatMs: 50,
    ...(kit === current && { forwardProposals: true }),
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

it("a node of 0.9.0 replays, leads and stores such a log", async () => {
  // Only the old node has the log, so it wins the first election.
  const [one, two] = [
    await start(current, 1, join(folder, "1")),
    await start(old, 2, copyOfFixture()),
  ];
  one.transport.setPeer(2, two.transport.address);
  await leaderOf([two.node]);
  await expect(one.add("x")).rejects.toThrow("node 2; that node does not support forwarding");
  expect(await two.add("d")).toBe("abcd");

  await two.node.transferLeadership(1);
  const three = await start(current, 3, join(folder, "3"));
  for (const { node, transport } of [one, two]) three.transport.setPeer(node.id, transport.address);
  expect(await three.add("e")).toBe("abcde");
  await one.node.transferLeadership(2);
  expect(await two.add("f")).toBe("abcdef");
});
