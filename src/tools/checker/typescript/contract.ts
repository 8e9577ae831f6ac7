/** Everything that the checker uses of a TypeScript program, as documented in docs/raft-checker.md. */

import { inspect } from "node:util";
import { type DiskChange, type Entry, type Message, sameEntry } from "../properties/events.ts";
import type { NodeState } from "../properties/safety.ts";
import { Violation } from "../properties/violation.ts";

interface Cluster {
  readonly disks: readonly { readonly term: number; readonly log: readonly Entry[] }[];
  readonly nodes: readonly { propose(command: string): Promise<boolean> }[];
  network: (message: Message) => void;
  start(id: number): unknown;
  stop(id: number): unknown;
  deliver(message: Message): unknown;
  update(command: string): Promise<number>;
}

type Apply = (id: number, index: number, command: string) => void;

function invalid(expected: string, value: unknown): Violation {
  const found = inspect(value, {
    depth: 1,
    breakLength: Number.POSITIVE_INFINITY,
    maxArrayLength: 3,
  });
  return new Violation("Invalid program", `${expected}, but it is ${found}.`);
}

export function newCluster(exports: Record<string, unknown>, size: number, apply: Apply): Cluster {
  if (typeof exports["Cluster"] !== "function") {
    throw new Violation(
      "Invalid program",
      'It does not export Cluster. Declare it with "export class Cluster".',
    );
  }
  const cluster = Reflect.construct(exports["Cluster"], [size, apply]) as Cluster;
  for (const name of ["start", "stop", "deliver", "update", "network"] as const) {
    if (typeof cluster[name] !== "function")
      throw invalid(`Cluster.${name} must be a function`, cluster[name]);
  }
  if (cluster.disks?.length !== size)
    throw invalid(`Cluster.disks must be an array of ${size} disks`, cluster.disks);
  const log = cluster.disks[0]?.log;
  if (log?.length !== 1)
    throw invalid("The log of a new disk must hold one placeholder entry at index 0", log);
  return cluster;
}

export function propose({ nodes }: Cluster, id: number, command: string): Promise<boolean> {
  const node = nodes?.[id];
  if (typeof node?.propose === "function") return node.propose(command);
  throw invalid(`Cluster.nodes[${id}] must have a propose method`, node);
}

export function checkMessage(message: Message): void {
  const isValid =
    typeof message?.body?.kind === "string" &&
    [message.from, message.to, message.term].every(Number.isInteger);
  if (!isValid)
    throw invalid(
      "A message must have integers from, to and term, and a body with a kind",
      message,
    );
}

/** Brings `seen` up to date with a node's disk. Returns the difference, or undefined if there is none. */
export function readDisk(
  { disks }: Cluster,
  seen: Pick<NodeState, "id" | "term" | "log">,
): DiskChange | undefined {
  const { id } = seen;
  const disk = disks[id];
  if (disk === undefined || !Number.isInteger(disk.term) || disk.log?.length === undefined)
    throw invalid(`Cluster.disks[${id}] must have an integer term and a log`, disk);
  const { term, log } = disk;
  let kept = 1;
  while (kept < seen.log.length && sameEntry(log[kept], seen.log[kept])) kept++;
  if (term === seen.term && kept === seen.log.length && kept >= log.length) return undefined;
  // Entries are copied because the program may change them in place.
  const added = Array.from(log.slice(kept), (entry: Entry | undefined, offset) => {
    const index = kept + offset;
    if (entry === undefined) {
      throw new Violation("Log Matching", `Node ${id} left a gap in its log at index ${index}.`, {
        nodes: [id],
        index,
      });
    }
    if (!Number.isInteger(entry?.term))
      throw invalid(`Entry ${index} of node ${id} must have an integer term`, entry);
    return { term: entry.term, command: entry.command };
  });
  seen.term = term;
  seen.log.length = kept;
  for (const entry of added) seen.log.push(entry);
  return { kind: "disk", id, term, kept, added };
}
