/**
 * A node on another thread or in another process, which handles one request at a time. The simulated
 * clients run on the leader's thread, as they do on an event loop.
 */

import type { Transport } from "goroutine-kit/raft/transport";
import { commandOf } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import { type ClusterSettings, isLeaderLost } from "../../../src/tools/benchmark/raft/cluster.ts";
import { Clients, type Instruction } from "../../../src/tools/benchmark/raft/load.ts";
import { newMember } from "../../../src/tools/benchmark/raft/member.ts";
import { JsonAppliedCommands, jsonCommandOf } from "./json-commands.ts";

/** What a node can be asked to do. */
export type Operations = Awaited<ReturnType<typeof operationsOf>>;

export type Request = { readonly ask: keyof Operations; readonly args: readonly unknown[] };

/** The result, or the error. */
export type Answer =
  { readonly value: unknown } | { readonly error: string; readonly lost: boolean };

/** Sends a request and waits for its answer. Only one request may be pending. */
export type Exchange = (request: Request) => Promise<Answer>;

async function operationsOf(settings: ClusterSettings, id: number, transport: Transport) {
  const isJson = settings.allocation === "json";
  const encode = isJson
    ? jsonCommandOf
    : (client: number, sequence: number) => commandOf(client, sequence, settings.commandBytes);
  const stateMachine = isJson ? new JsonAppliedCommands(settings.clients) : undefined;
  const member = await newMember(settings, id, transport, stateMachine);
  const { node, appliedCommands } = member;
  const clients = new Clients(settings.clients);
  return {
    start: async () => node.start(),
    status: async () => node.status().then(({ role, term }) => ({ role, term })),
    propose: async (command: Uint8Array) => node.propose(command),
    load: (instruction: Instruction) =>
      clients.run(instruction, (client, sequence) => node.propose(encode(client, sequence))),
    digest: async () => appliedCommands.digest,
    traffic: async () => member.transport.traffic,
    countBytes: async () => void (member.transport.isCountingBytes = true),
    stop: async () => node.stop(),
  };
}

export async function newRemoteNode(...setup: Parameters<typeof operationsOf>): Promise<Exchange> {
  const operations = await operationsOf(...setup);
  return ({ ask, args }) =>
    (operations[ask] as (...args: readonly unknown[]) => Promise<unknown>)(...args).then(
      (value) => ({ value: value ?? null }),
      (error: unknown) => ({
        error: String(error),
        lost: isLeaderLost(error),
      }),
    );
}
