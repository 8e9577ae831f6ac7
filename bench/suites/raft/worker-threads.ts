/** Nodes on a worker thread each, which communicate over shared channels or MessagePorts. */

import { go, type RecvChan, type SendChan } from "goroutine-kit";
import {
  GOMAXPROCS,
  parallel,
  type SharedChan,
  sharedChan,
  transfer,
} from "goroutine-kit/parallel";
import { WorkerTransport } from "goroutine-kit/raft/transport";
import type { ClusterSettings } from "../../../src/tools/benchmark/raft/cluster.ts";
import { connectAll, type Ports, portTransport } from "./port-transport.ts";
import { type Answer, type Exchange, newRemoteNode, type Request } from "./remote-node.ts";

/** The capacity of an inbox, in messages. */
const INBOX_MESSAGES = 4_096;

/** The inboxes of all nodes, or the ports of one. */
type Links = SharedChan<Uint8Array>[] | Ports;

/** Runs the node with this id until it receives a "stop" request. */
const runNode = parallel(
  import.meta.url,
  async function runNode(
    settings: ClusterSettings,
    id: number,
    links: Links,
    requests: RecvChan<Request>,
    answers: SendChan<Answer>,
  ): Promise<void> {
    const transport = Array.isArray(links)
      ? new WorkerTransport(id, new Map(links.map((inbox, i) => [i + 1, inbox])))
      : portTransport(links);
    const exchange = await newRemoteNode(settings, id, transport);
    for await (const request of requests) {
      await answers.send(await exchange(request));
      if (request.ask === "stop") return;
    }
  },
);

export async function startWorkers(settings: ClusterSettings): Promise<readonly Exchange[]> {
  const { nodes: length } = settings;
  const inboxes = Array.from({ length }, () => sharedChan<Uint8Array>(INBOX_MESSAGES));
  return start(settings, new Array(length).fill(inboxes));
}

export async function startWithPorts(settings: ClusterSettings): Promise<readonly Exchange[]> {
  const ports = connectAll(settings.nodes).map((own) => transfer(own, [...own.values()]));
  return start(settings, ports);
}

function start(settings: ClusterSettings, links: readonly Links[]): readonly Exchange[] {
  GOMAXPROCS(settings.nodes);
  return links.map((own, i) => {
    const [requests, answers] = [sharedChan<Request>(1), sharedChan<Answer>(1)];
    go(runNode, settings, i + 1, own, requests, answers);
    return async (request) => {
      await requests.send(request);
      return (await answers.recv()) ?? { error: "its thread has ended", lost: false };
    };
  });
}
