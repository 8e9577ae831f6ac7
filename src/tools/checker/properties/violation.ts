/**
 * The properties that a program must satisfy. Sections refer to the extended Raft paper (Ongaro and
 * Ousterhout, 2014).
 */

interface Rule {
  readonly section: string;
  readonly rule: string;
}

export const PROPERTIES = {
  "Election Safety": {
    section: "§5.2",
    rule: "A term has at most one leader, elected by a majority in that term.",
  },
  "Double vote": {
    section: "§5.2",
    rule: "A node votes for at most one candidate per term, even if it restarts.",
  },
  "Forgotten term": {
    section: "§5.1",
    rule: "A node's term never decreases, even if it restarts.",
  },
  "Stale term": {
    section: "§5.1",
    rule: "A node must refuse requests from earlier terms, and step down when it sees a later one.",
  },
  "Leader Append-Only": {
    section: "§5.3",
    rule: "A leader may only add to its own log, never change or shorten it.",
  },
  "Log Matching": {
    section: "§5.3",
    rule: "Logs that have the same term at an index must agree up to that index.",
  },
  "Leader Completeness": {
    section: "§5.4.1",
    rule: "A new leader must already have every committed entry.",
  },
  "State Machine Safety": {
    section: "§5.4.3",
    rule: "All nodes must apply the same command at each index.",
  },
  "Lost commit": { section: "§5.3", rule: "A committed entry must stay in the log." },
  "Commit without a majority": {
    section: "§5.3",
    rule: "An entry is not committed until a majority has stored it.",
  },
  "Unsafe commit": {
    section: "§5.4.2, Figure 8",
    rule: "An entry from an earlier term is not committed until a majority also stores one from the leader's own term.",
  },
  "Apply order": {
    section: "§5.3",
    rule: "After each start, a node applies its log in order from index 1, each entry once.",
  },
  "False acknowledgement": {
    section: "§5.3",
    rule: "A client may be told of success only after its command is committed.",
  },
  "No leader": { section: "§5.2", rule: "A majority that can communicate must elect a leader." },
  "No commit": {
    section: "§5.3",
    rule: "A leader that can reach a majority must commit a command and answer the client.",
  },
  "Node never catches up": {
    section: "§5.3",
    rule: "Every node that the leader can reach must eventually apply all committed entries.",
  },
  "Repeated elections": {
    section: "§5.2, §5.6",
    rule: "On a healthy network, the leader's heartbeats must prevent new elections.",
  },
  // Failures that have nothing to do with the rules of Raft.
  "Message storm": null,
  "Endless loop": null,
  Deadlock: null,
  "Node never starts": null,
  "Node never stops": null,
  Exception: null,
  "Invalid program": null,
  // No fault of the program, but no pass either.
  "Too slow to judge": null,
} as const satisfies Record<string, Rule | null>;

export type Property = keyof typeof PROPERTIES;

/** What a violation is about, which determines the events that its report shows. */
export interface Focus {
  /** The node at fault comes first. */
  readonly nodes?: readonly number[];
  readonly index?: number;
  /** The term of the election that went wrong. */
  readonly term?: number;
}

export class Violation extends Error {
  override readonly name = "Violation";
  readonly property: Property;
  readonly focus: Focus;

  constructor(property: Property, message: string, focus: Focus = {}) {
    super(message);
    this.property = property;
    this.focus = focus;
  }
}

/** A missed deadline. Its cause may also be a deadlock or, in real time, a busy machine. */
export class Stall extends Violation {
  /** The nodes that have stopped sending. */
  silent: readonly number[] = [];
  /** Those of them that have also left a request unanswered. */
  unresponsive: readonly number[] = [];
  /** The nodes that could make progress without any message but do not, and so may have missed a wake-up. */
  dormant: readonly number[] = [];
  /** True if the cluster commits, but one client gets no answer. */
  lacksOnlyAnswer = false;
}

export function tooSlow(evidence: string): Violation {
  const text = `${evidence} This does not mean that your Raft is wrong. Try again when the machine is less busy.`;
  return new Violation("Too slow to judge", text);
}

export function unknownNode(id: unknown, size: number): Violation {
  const text = `The program refers to node ${String(id)}, but node ids run from 0 to ${size - 1}.`;
  return new Violation("Invalid program", text);
}
