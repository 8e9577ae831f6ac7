// A node with `forwardProposals` that serves registers over HTTP. It takes the options of `raft serve` that the soak uses.
// Requests have no ids, so only the node itself keeps a command from being applied twice.

import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { newNode as newGoroutineNode } from "../../../../src/raft/csp/index.ts";
import { configurationOf } from "../../../../src/raft/node/index.ts";
import { Registers } from "../../../../src/raft/simulation/registers.ts";
import { DiskStorage, nodeDirectory } from "../../../../src/raft/storage/index.ts";
import { newNode as newThreadNode } from "../../../../src/raft/threads/index.ts";
import { parseAddress } from "../../../../src/raft/transport/address.ts";
import { type Address, TcpTransport } from "../../../../src/raft/transport/index.ts";

const names = [
  "id",
  "data",
  "peers",
  "http",
  "style",
  "election-timeout-ms",
  "heartbeat-ms",
  "snapshot-every",
] as const;
const options = Object.fromEntries(names.map((name) => [name, { type: "string" } as const]));
const parsed = parseArgs({ options: { ...options, join: { type: "boolean" } } }).values;
const values = parsed as Record<(typeof names)[number], string>;

const id = Number(values.id);
const peers = new Map(
  values.peers
    .split(",")
    .map((peer) => [Number.parseInt(peer, 10), parseAddress(peer.replace(/.*=/, ""))]),
);
const founders = [...peers.keys()];
const registers = new Registers();
const applied = new Set<string>();
const node = (values.style === "threads" ? newThreadNode : newGoroutineNode)({
  id,
  bootstrap: configurationOf(parsed.join ? [] : founders),
  storage: new DiskStorage(nodeDirectory(values.data)),
  transport: new TcpTransport({ id, cluster: "soak", listen: peers.get(id) as Address, peers }),
  stateMachine: {
    apply(command) {
      const text = new TextDecoder().decode(command);
      if (applied.has(text)) throw new Error(`applied twice: ${text}`);
      applied.add(text);
      return registers.apply(command);
    },
    capture: () => registers.capture(),
    restore: (state) => registers.restore(state),
  },
  electionTimeoutMs: Number(values["election-timeout-ms"]),
  heartbeatMs: Number(values["heartbeat-ms"]),
  snapshotEveryEntries: Number(values["snapshot-every"]),
  forwardProposals: true,
});
await node.start();

function answer(command: Buffer): Promise<unknown> {
  const { kind, key } = JSON.parse(command.toString());
  return kind === "get" ? node.read(() => registers.get(key)) : node.propose(command);
}

const server = createServer((request, response) => {
  buffer(request)
    .then(answer)
    .then(
      (value) => response.end(JSON.stringify(value)),
      (error: Error) => response.writeHead(503).end(error.name),
    );
});
await once(server.listen(parseAddress(values.http)), "listening");
// oxlint-disable-next-line typescript/no-floating-promises -- a failure must end this process.
process.once("SIGTERM", () => void node.stop());
console.log(`node ${id}: ready`);
await node.ended();
process.exit(0);
