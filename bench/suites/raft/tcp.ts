/**
 * Nodes in a process each, which communicate over TCP on the loopback interface. They have the log, the state machine and the
 * clients of the other clusters, so only the transport differs. This file is also the program of such a process.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { type Address, TcpTransport } from "goroutine-kit/raft/transport";
import type { ClusterSettings } from "../../../src/tools/benchmark/raft/cluster.ts";
import { type Answer, type Exchange, newRemoteNode, type Request } from "./remote-node.ts";

const HOST = "127.0.0.1";

/** Returns unused ports. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, HOST));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as { port: number }).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

export async function startProcesses(settings: ClusterSettings): Promise<readonly Exchange[]> {
  const ports = await freePorts(settings.nodes);
  const start = async (id: number): Promise<Exchange> => {
    const child = fork(import.meta.filename, [JSON.stringify([settings, id, ports])], {
      serialization: "advanced",
      // Standard output is for results, so whatever a node prints goes to standard error.
      stdio: ["ignore", 2, 2, "ipc"],
    });
    // A node ends only after this process, so an earlier end fails the measurement.
    child.once("exit", (status, signal) => {
      throw new Error(`node ${id} ended with ${signal ?? `status ${status}`}`);
    });
    await once(child, "message");
    return async (request) => {
      child.send(request);
      return (await once(child, "message"))[0] as Answer;
    };
  };
  return Promise.all(ports.map((_, i) => start(i + 1)));
}

async function serve([settings, id, ports]: [ClusterSettings, number, number[]]): Promise<void> {
  // The IPC channel closes no matter how the parent ends, so no node outlives it.
  process.once("disconnect", () => process.exit(0));
  const peers = new Map(ports.map((port, i) => [i + 1, { host: HOST, port }]));
  const listen = peers.get(id) as Address;
  peers.delete(id);
  const exchange = await newRemoteNode(
    settings,
    id,
    new TcpTransport({ id, cluster: "bench", listen, peers }),
  );
  process.on(
    "message",
    // oxlint-disable-next-line typescript/no-floating-promises -- a failure must end this process.
    (request: Request) => void exchange(request).then((answer) => process.send?.(answer)),
  );
  process.send?.("ready");
}

if (import.meta.main) await serve(JSON.parse(process.argv[2] as string));
