/** The events that the checker observes in a small Raft. They are the same for TypeScript, Go and Python. */

export interface Entry {
  readonly term: number;
  readonly command: string;
}

export interface Message {
  readonly from: number;
  readonly to: number;
  readonly term: number;
  /** Only `kind` and `granted` affect a verdict. All fields are displayed. */
  readonly body: {
    readonly kind: string;
    readonly granted?: boolean;
    readonly success?: unknown;
    readonly index?: unknown;
  };
}

/** A node's term or log changed. The log is now its first `kept` entries, followed by `added`. */
export interface DiskChange {
  readonly kind: "disk";
  readonly id: number;
  readonly term: number;
  readonly kept: number;
  readonly added: readonly Entry[];
}

/** The messages that a one-way partition blocks, as seen from the nodes that it cuts off. */
export type Direction = "incoming" | "outgoing";

export interface Partition {
  /** The nodes that can reach only each other. An empty list ends the partition. */
  readonly cutOff: readonly number[];
  readonly only?: Direction | undefined;
}

export type Event =
  | DiskChange
  | { readonly kind: "start" | "stop"; readonly id: number }
  | { readonly kind: "send"; readonly message: Message }
  | { readonly kind: "deliver"; readonly message: Message; readonly sentMs: number }
  | {
      readonly kind: "apply";
      readonly id: number;
      readonly index: number;
      readonly command: string;
    }
  | { readonly kind: "propose"; readonly command: string }
  | { readonly kind: "acknowledge"; readonly id: number; readonly command: string }
  | ({ readonly kind: "partition" } & Partition)
  /** From here on, the network delivers every message promptly, except across the partition. */
  | ({ readonly kind: "calm" } & Partition);

export interface TimedEvent {
  readonly ms: number;
  readonly event: Event;
}

export function sameEntry(a: Entry | undefined, b: Entry | undefined): boolean {
  return a?.term === b?.term && a?.command === b?.command;
}

/** Returns "node 1", "nodes 1 and 2" or "nodes 0, 1 and 2". */
export function nameNodes(ids: readonly number[]): string {
  const sorted = ids.toSorted((a, b) => a - b);
  if (sorted.length === 1) return `node ${sorted[0]}`;
  return `nodes ${sorted.slice(0, -1).join(", ")} and ${sorted.at(-1)}`;
}
