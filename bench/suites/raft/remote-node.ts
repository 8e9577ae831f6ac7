/**
 * A node on another thread or in another process, which handles one request at a time. The simulated
 * clients run on the leader's thread, as they do on an event loop.
 */

import type { Transport } from "goroutine-kit/raft/transport";
import { commandOf } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import type { ClusterSettings } from "../../../src/tools/benchmark/raft/cluster.ts";
import { LeaderLostError, leaderLost } from "../../../src/tools/benchmark/raft/cluster.ts";
import { Clients, type Instruction } from "../../../src/tools/benchmark/raft/load.ts";
import { newMember } from "../../../src/tools/benchmark/raft/member.ts";
import { JsonAppliedCommands, jsonCommandOf } from "./json-commands.ts";

export type Request =
  | { readonly ask: "start" | "status" | "digest" | "traffic" | "count bytes" | "stop" }
  | { readonly ask: "propose"; readonly command: Uint8Array }
  | { readonly ask: "load"; readonly instruction: Instruction };

/** The result, or the error. */
export type Answer =
  | { readonly value: unknown }
  | { readonly error: string; readonly lost: boolean };

/** Sends a request and waits for its answer. Only one request may be pending. */
export type Exchange = (request: Request) => Promise<Answer>;

export async function newRemoteNode(
  settings: ClusterSettings,
  id: number,
  transport: Transport,
): Promise<Exchange> {
  const isJson = settings.allocation === "json";
  const encode = isJson
    ? jsonCommandOf
    : (client: number, sequence: number) => commandOf(client, sequence, settings.commandBytes);
  const member = await newMember(
    settings,
    id,
    transport,
    isJson ? new JsonAppliedCommands(settings.clients) : undefined,
  );
  const { node, appliedCommands } = member;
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
        return clients.run(request.instruction, (client, sequence) =>
          node.propose(encode(client, sequence)),
        );
      case "digest":
        return appliedCommands.digest;
      case "traffic":
        return member.transport.traffic;
      case "count bytes":
        member.transport.isCountingBytes = true;
        return null;
      case "stop":
        return node.stop();
    }
  };
  return (request) =>
    carryOut(request).then(
      (value) => ({ value: value ?? null }),
      (error: unknown) => ({
        error: String(error),
        lost: leaderLost(error) instanceof LeaderLostError,
      }),
    );
}
