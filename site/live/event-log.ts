/** Describes the events of a run in sentences, and lists the prepared scenarios that the page offers. */

import { type Action, actionsAt, EVERYONE, type Links, linkOf, linksAt } from "./actions.ts";
import type { Moment, Obstacle, Unanswered } from "./recording.ts";

export interface LoggedEvent {
  readonly t: number;
  readonly node: number;
  readonly text: string;
  /** The mark on the time line. */
  readonly mark: "leader" | "click" | "commit" | null;
}

/** A prepared scene, as a URL hash. */
export interface Scenario {
  readonly title: string;
  readonly hash: string;
}

export const SCENARIOS: readonly Scenario[] = [
  { title: "An election", hash: "#7" },
  { title: "The leader dies", hash: "#7/700w/900w/1060k3/1900w/2400s3" },
  {
    title: "Two leaders at once",
    hash: "#41/700w/1000c13/1000c14/1000c15/1000c23/1000c24/1000c25/2000j1/2000j2",
  },
  {
    title: "A write that is lost",
    hash: "#41/700w/1000c13/1000c14/1000c15/1000c23/1000c24/1000c25/1080w1/1600w4/2000j1/2000j2",
  },
  { title: "A member leaves", hash: "#7/700w/900x2/1500k3/2300w/2600s3/3000m2" },
  { title: "A retried write", hash: "#7/700w/730k3" },
];

const START = "Five nodes start without a leader. Each waits a random time to hear from one.";

const POWER_FIRST = "Power that node on first: it must catch up with the log before it can join.";

export function eventLogOf(
  moments: readonly Moment[],
  actions: readonly Action[],
  unanswered: readonly Unanswered[],
): LoggedEvent[] {
  const events: LoggedEvent[] = [{ t: 0, node: 0, mark: null, text: START }];
  const eventLog = new EventLog(events, actions);
  for (const moment of moments.toSorted((a, b) => a.t - b.t)) eventLog.add(moment);
  for (const action of actions) {
    // Changes to several links in one millisecond are one event.
    const next = actionsAt(actions, action.atMs).find(({ atMs }) => atMs > action.atMs);
    if (next?.kind === action.kind && ["cut", "join"].includes(action.kind)) continue;
    const text = partitionChangeOf(action, actions) ?? labelOf(action);
    const advice = addsNodeWithoutPower(action, moments) ? ` ${POWER_FIRST}` : "";
    events.push({ t: action.atMs, node: action.node, mark: "click", text: text + advice });
  }
  for (const each of unanswered)
    events.push({ t: each.t, node: each.action.node, mark: null, text: givingUpOf(each) });
  return events.sort((one, other) => one.t - other.t);
}

/** Follows the cluster and reports what changes. */
class EventLog {
  readonly #events: LoggedEvent[];
  readonly #actions: readonly Action[];
  readonly #before: Map<number, Moment> = new Map();
  /** The texts of the committed entries, by index. */
  readonly #committed: string[] = [];
  #leader = 0;
  #members = nodesIn(EVERYONE);

  constructor(events: LoggedEvent[], actions: readonly Action[]) {
    this.#actions = actions;
    this.#events = events;
  }

  add(moment: Moment): void {
    const before = this.#before.get(moment.node);
    this.#before.set(moment.node, moment);
    if (before?.role !== moment.role || before.term !== moment.term)
      this.#changesRole(moment, before);
    if (before !== undefined) this.#loses(moment, before);
    this.#commits(moment);
  }

  #say({ t, node }: Moment, text: string, mark: LoggedEvent["mark"] = null): void {
    this.#events.push({ t, node, mark, text });
  }

  #changesRole(moment: Moment, before: Moment | undefined): void {
    const { node, role, term } = moment;
    if (moment.isRemoved)
      this.#say(moment, `Node ${node} learns that it is no longer a member, and shuts down.`);
    if (role === "preCandidate")
      this.#say(
        moment,
        `Node ${node} has not heard from a leader in time. It asks the others whether they would vote for it.`,
      );
    if (role === "candidate")
      this.#say(
        moment,
        `A majority would vote for node ${node}, so it starts an election in term ${term}.`,
      );
    if (role === "leader") {
      const rival = [...this.#before.values()].find(
        (other) => other.node !== node && other.role === "leader",
      );
      this.#leader = node;
      const stale = rival
        ? ` Node ${rival.node} still believes it leads, but can commit nothing.`
        : "";
      this.#say(
        moment,
        `A majority voted for node ${node}: it leads term ${term}.${stale}`,
        "leader",
      );
    }
    if (role === "follower" && before?.role === "leader")
      this.#say(moment, `Node ${node} ${whyStepsDown(moment, before)} and steps down.`);
  }

  /** Reports an uncommitted entry that a later leader has replaced. */
  #loses(moment: Moment, before: Moment): void {
    const gone = before.log.find(
      ({ term, text }, i) =>
        text !== "" &&
        moment.log[i] !== undefined &&
        (moment.log[i].term !== term || moment.log[i].text !== text),
    );
    if (gone === undefined) return;
    this.#say(
      moment,
      `Node ${moment.node} drops “${gone.text}”: it never reached a majority of disks, and no client was told that it was safe.`,
    );
  }

  #commits(moment: Moment): void {
    for (let i = this.#committed.length; i < moment.commit; i++) {
      const cell = moment.log[i];
      if (cell === undefined) return;
      this.#committed[i] = cell.text;
      const members = nodesIn(moment.voters);
      // A new member first catches up without a vote.
      if (cell.text === "" || (cell.text === "±" && members === this.#members)) continue;
      if (cell.text === "±") this.#members = members;
      const text =
        cell.text === "±"
          ? `A majority agreed: ${members} are the members now.`
          : this.#commitInWords(cell.text, moment.t);
      this.#say(moment, text, "commit");
    }
  }

  #commitInWords(value: string, ms: number): string {
    // The letters repeat after z, so a second commit alone does not prove a retry.
    const writes = this.#actions.filter(({ text, atMs }) => text === value && atMs <= ms);
    const commits = this.#committed.filter((text) => text === value);
    return commits.length > writes.length
      ? `“${value}” commits again, because its client got no answer and retried. Real services skip duplicates by request id.`
      : `“${value}” is on the disks of a majority: node ${this.#leader} commits it, and it can no longer be lost.`;
  }
}

function whyStepsDown({ node, term, voters }: Moment, before: Moment): string {
  if (!voters.includes(node)) return "is no longer a member";
  return term > before.term ? `hears of term ${term}` : "no longer reaches a majority";
}

/** The split or the healing of the network by this action; null if its groups stay the same. */
function partitionChangeOf({ kind, atMs }: Action, actions: readonly Action[]): string | null {
  if (kind !== "cut" && kind !== "join") return null;
  const groups = groupsOf(linksAt(actions, atMs));
  const earlier = actions.filter((action) => action.atMs < Math.floor(atMs));
  const before = groupsOf(linksAt(earlier, atMs));
  if (groups.length === before.length) return null;
  if (groups.length === 1) return "The network is whole again.";
  const [alone] = groups.filter((group) => group.length === 1);
  if (groups.length === 2 && alone !== undefined)
    return `Node ${alone[0]} is cut off: it keeps running but hears nobody.`;
  return `The network splits: ${groups.map(nodesIn).join(" apart from ")}.`;
}

/** The groups of nodes that can reach each other, directly or through others. */
function groupsOf({ cut }: Links): number[][] {
  let groups: number[][] = [];
  for (const node of EVERYONE) {
    const met = groups.filter((group) => group.some((other) => !cut.has(linkOf(node, other))));
    const rest = groups.filter((group) => !met.includes(group));
    groups = [...rest, [...met.flat(), node].sort((a, b) => a - b)];
  }
  return groups.sort((one, other) => (one[0] ?? 0) - (other[0] ?? 0));
}

function nodesIn(nodes: readonly number[]): string {
  if (nodes.length === 1) return `node ${nodes[0]}`;
  return `nodes ${nodes.slice(0, -1).join(", ")} and ${nodes.at(-1)}`;
}

/** A node that has shut down because it was removed is started with the request. */
function addsNodeWithoutPower({ kind, node, atMs }: Action, moments: readonly Moment[]): boolean {
  if (kind !== "add") return false;
  const latest = moments.findLast((moment) => moment.node === node && moment.t <= atMs);
  return latest?.role === "down" && !latest.isRemoved;
}

function givingUpOf({ action, obstacle, mayTakeEffect }: Unanswered): string {
  const { kind, node, text } = action;
  const reasons: Record<Obstacle, string> = {
    "no power": `node ${node} has no power`,
    "no leader": "no node leads",
    "not the leader": "the node that it asked is not the leader",
    "not caught up": `node ${node} did not catch up with the log`,
    "last member": "the last member cannot be removed",
    refused: "the leader refused",
    "no answer": "no answer came in time",
  };
  const request = kind === "write" ? `write “${text}”` : `${kind} node ${node}`;
  const doubt = mayTakeEffect ? " It cannot know whether its request will still take effect." : "";
  return `The client that asked to ${request} gives up: ${reasons[obstacle]}.${doubt}`;
}

function labelOf({ kind, node, peer, text }: Action): string {
  const link = `The link between nodes ${node} and ${peer}`;
  switch (kind) {
    case "kill":
      return `Node ${node} loses power. Its disk keeps what was written.`;
    case "start":
      return `Node ${node} restarts from its disk.`;
    case "cut":
      return peer > 0
        ? `${link} is cut.`
        : `Node ${node} is cut off: it keeps running but hears nobody.`;
    case "join":
      return peer > 0 ? `${link} works again.` : `Node ${node} hears the others again.`;
    case "slow":
      return peer > 0
        ? `${link} becomes slow: 60 ms more each way.`
        : `All links of node ${node} become slow: 60 ms more each way.`;
    case "write":
      return node > 0
        ? `A client writes “${text}” to node ${node}, which it believes is the leader.`
        : `A client writes “${text}” to the leader.`;
    case "remove":
      return `The leader is asked to remove node ${node} from the cluster.`;
    case "add":
      return `The leader is asked to add node ${node} to the cluster.`;
  }
}
