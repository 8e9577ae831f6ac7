/** Nodes on a worker thread each, which communicate over shared channels. */

import { go, type RecvChan, type SendChan } from "goroutine-kit";
import { GOMAXPROCS, parallel, type SharedChan, sharedChan } from "goroutine-kit/parallel";
import { WorkerTransport } from "goroutine-kit/raft/transport";
import type { ClusterSettings } from "../../../src/tools/benchmark/raft/cluster.ts";
import { type Comparison, type Exchange, newRemoteNode, type Request } from "./remote-node.ts";

/** The capacity of an inbox, in messages. */
const INBOX_MESSAGES = 4_096;

/** Runs the node with this id until it receives a "stop" request. */
const runNode = parallel(
  import.meta.url,
  async function runNode(
    settings: ClusterSettings,
    id: number,
    inboxes: SharedChan<Uint8Array>[],
    requests: RecvChan<Request>,
    answers: SendChan<Comparison>,
  ): Promise<void> {
    const transport = new WorkerTransport(id, new Map(inboxes.map((inbox, i) => [i + 1, inbox])));
    const exchange = await newRemoteNode(settings, id, transport);
    for await (const request of requests) {
      await answers.send(await exchange(request));
      if (request.ask === "stop") return;
    }
  },
);

export async function startWorkers(settings: ClusterSettings): Promise<readonly Exchange[]> {
  GOMAXPROCS(settings.nodes);
  const inboxes = Array.from({ length: settings.nodes }, () =>
    sharedChan<Uint8Array>(INBOX_MESSAGES),
  );
  return inboxes.map((_, i) => {
    const [requests, answers] = [sharedChan<Request>(1), sharedChan<Comparison>(1)];
    go(runNode, settings, i + 1, inboxes, requests, answers);
    return async (request) => {
      await requests.send(request);
      return (await answers.recv()) ?? { error: "its thread has ended", lost: false };
    };
  });
}
