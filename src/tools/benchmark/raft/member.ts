/**
 * Creates one node of a measured cluster, on any thread, with a state machine that checks the applied commands and a
 * transport that counts messages.
 */

import { createHash } from "node:crypto";
import { join } from "node:path";
import { configurationOf, type NodeOptions, type RaftNode } from "../../../raft/node/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  nodeDirectory,
  type Storage,
} from "../../../raft/storage/index.ts";
import type { Receiver, Transport } from "../../../raft/transport/index.ts";
import { weightOf } from "../../../raft/transport/message-frames.ts";
import { AppliedCommands } from "./applied-commands.ts";
import {
  type ClusterSettings,
  heartbeatMsOf,
  type Style,
  snapshotIntervalOf,
  type TrafficWithBytes,
  UNBATCHED,
} from "./cluster.ts";

export interface Member {
  readonly node: RaftNode<number>;
  readonly appliedCommands: AppliedCommands;
  readonly transport: CountedTransport;
}

/** Creates the node with this id, without starting it. */
export async function newMember(
  settings: ClusterSettings,
  id: number,
  transport: Transport,
  appliedCommands = new AppliedCommands(settings.clients, settings.loss !== undefined),
): Promise<Member> {
  const { style, nodes, batching, electionTimeoutMs, storage, copies } = settings;
  const isInMemory = storage === "memory" && transport.maxCommandBytes === undefined;
  const newNode = await newNodeOf(style);
  const counted = new CountedTransport(transport);
  const node = newNode({
    id,
    bootstrap: configurationOf(Array.from({ length: nodes }, (_, i) => i + 1)),
    electionTimeoutMs,
    heartbeatMs: heartbeatMsOf(settings),
    random: drawsOf(settings.seed, id),
    snapshotEveryEntries: snapshotIntervalOf(settings.seed),
    storage: storageOf(settings, id),
    transport: counted,
    sharesCommands: copies === undefined ? isInMemory : copies === "off",
    stateMachine: appliedCommands,
    ...(batching === "on" ? {} : UNBATCHED),
  });
  return { node, appliedCommands, transport: counted };
}

/** Returns the random numbers of a node, from 0 to 1, which depend only on the seed and the node. */
function drawsOf(seed: number, id: number): () => number {
  let drawn = 0;
  return () =>
    createHash("sha256").update(`${seed} ${id} ${drawn++}`).digest().readUInt32BE() / 2 ** 32;
}

type NewNode = (options: NodeOptions<number>) => RaftNode<number>;

/** Returns `newNode` of the chosen Raft, without loading the other Raft's code. */
async function newNodeOf(style: Style): Promise<NewNode> {
  if (style === "threads") return (await import("../../../raft/threads/index.ts")).newNode;
  return (await import("../../../raft/csp/index.ts")).newNode;
}

function storageOf({ storage, folder }: ClusterSettings, id: number): Storage {
  if (storage === "memory") return new MemoryStorage(new MemoryDisk());
  return new DiskStorage(nodeDirectory(join(folder, `node-${id}`)));
}

type Message = Parameters<Transport["send"]>[0];

/** A transport that counts its messages. */
class CountedTransport implements Transport {
  readonly maxCommandBytes: number | undefined;
  readonly acceptsViews: boolean;
  readonly #transport: Transport;
  #messages = 0;
  #bytes = 0;
  /** Whether to count the bytes of the messages, which requires encoding each one. */
  isCountingBytes = false;

  constructor(transport: Transport) {
    this.#transport = transport;
    this.maxCommandBytes = transport.maxCommandBytes;
    // Of the built-in transports that this wraps, those that serialize have a size limit and accept views.
    this.acceptsViews = transport.acceptsViews ?? transport.maxCommandBytes !== undefined;
  }

  get traffic(): TrafficWithBytes {
    return { messages: this.#messages, bytes: this.#bytes };
  }

  open(receiver: Receiver): Promise<void> {
    return this.#transport.open(receiver);
  }

  send(message: Message): void {
    this.#messages++;
    if (this.isCountingBytes) this.#bytes += weightOf(message);
    this.#transport.send(message);
  }

  close(): Promise<void> {
    return this.#transport.close();
  }
}
