/**
 * A node on a worker thread. It receives requests over a channel and handles one at a time. The simulated
 * clients run on the leader's thread, as they do on an event loop.
 */

import type { RecvChan, SendChan } from "goroutine-kit";
import { parallel, type SharedChan } from "goroutine-kit/parallel";
import { WorkerTransport } from "goroutine-kit/raft/transport";
import type { ClusterSettings } from "../../../src/measure/raft/cluster.ts";
import { LeaderLostError, leaderLost } from "../../../src/measure/raft/cluster.ts";
import { commandOf } from "../../../src/measure/raft/ledger.ts";
import { Clients, type Order } from "../../../src/measure/raft/load.ts";
import { newMember } from "../../../src/measure/raft/member.ts";

export type Request =
  | { readonly ask: "start" | "status" | "tally" | "traffic" | "weigh" | "stop" }
  | { readonly ask: "propose"; readonly command: Uint8Array }
  | { readonly ask: "load"; readonly order: Order };

/** The result, or the error. */
export type Answer =
  | { readonly value: unknown }
  | { readonly error: string; readonly lost: boolean };

/** Runs the node with this id until it receives a "stop" request. */
export const runNode = parallel(
  import.meta.url,
  async function runNode(
    settings: ClusterSettings,
    id: number,
    inboxes: SharedChan<Uint8Array>[],
    requests: RecvChan<Request>,
    answers: SendChan<Answer>,
  ): Promise<void> {
    const transport = new WorkerTransport(id, new Map(inboxes.map((inbox, i) => [i + 1, inbox])));
    const member = await newMember(settings, id, transport);
    const { node, ledger } = member;
    const clients = new Clients(settings.clients);
    const carryOut = async (request: Request): Promise<unknown> => {
      switch (request.ask) {
        case "start":
          return node.start();
        case "status": {
          const { role, term } = await node.status();
          return { role, term };
        }
        case "propose":
          return node.propose(request.command);
        case "load":
          return clients.run(request.order, (client, sequence) =>
            node.propose(commandOf(client, sequence)),
          );
        case "tally":
          return ledger.tally;
        case "traffic":
          return member.transport.traffic;
        case "weigh":
          member.transport.isWeighing = true;
          return null;
        case "stop":
          return node.stop();
      }
    };
    for await (const request of requests) {
      try {
        await answers.send({ value: (await carryOut(request)) ?? null });
      } catch (error) {
        await answers.send({
          error: String(error),
          lost: leaderLost(error) instanceof LeaderLostError,
        });
      }
      if (request.ask === "stop") return;
    }
  },
);
