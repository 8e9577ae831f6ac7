/** Turns the events of a run into sentences, and selects the few that explain a violation. */

import { inspect } from "node:util";
import {
  type DiskChange,
  type Entry,
  type Event,
  type Message,
  nameNodes,
  type Partition,
  sameEntry,
  type TimedEvent,
} from "../properties/events.ts";
import type { Focus } from "../properties/violation.ts";

/** The number of events that fit on the screen beside the logs. */
const SHOWN = 11;

/** One line of the event log. Consecutive entries that a node stores or applies within 1 ms count as one step. */
export interface Step {
  readonly kind:
    | "campaign"
    | "vote"
    | "lead"
    | "log"
    | "apply"
    | "stop"
    | "start"
    | "network"
    | "receive"
    | "answer";
  readonly node?: number;
  readonly term?: number;
  readonly message?: Message;
  readonly ms: number;
  /** The index of its event in the history. Further steps of the same event add a fraction. */
  readonly at: number;
  text: string;
  /** The first and last log index that it affects. */
  range?: readonly [number, number];
}

export function describeMessage({ term, body: { kind, ...fields } }: Message): string {
  const parts = Object.entries({ term, ...fields }).map(([name, value]: [string, unknown]) =>
    Array.isArray(value) ? `${name}[${value.length}]` : `${name}=${inspect(value, { depth: -1 })}`,
  );
  return `${kind}(${parts.join(" ")})`;
}

function nameEntries(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first}-${last}`;
}

function effectOf({ cutOff, only }: Partition): string {
  if (only === undefined) return `cuts off ${nameNodes(cutOff)}`;
  return `blocks only the messages ${only === "incoming" ? "to" : "from"} ${nameNodes(cutOff)}`;
}

/** Describes an event on its own, as in a transcript. */
export function describeEvent(event: Event): string {
  switch (event.kind) {
    case "start":
      return `node ${event.id} starts`;
    case "stop":
      return `node ${event.id} stops`;
    case "send":
      return `node ${event.message.from} sends ${describeMessage(event.message)} to node ${event.message.to}`;
    case "deliver":
      return `node ${event.message.to} gets ${describeMessage(event.message)} from node ${event.message.from}`;
    case "disk": {
      const last = event.kept + event.added.length - 1;
      const log =
        event.added.length > 0
          ? `stores ${nameEntries(event.kept, last)}`
          : `its log ends at index ${last}`;
      return `node ${event.id} is in term ${event.term} and ${log}`;
    }
    case "apply":
      return `node ${event.id} applies entry ${event.index} (${JSON.stringify(event.command)})`;
    case "propose":
      return `a client proposes "${event.command}"`;
    case "acknowledge":
      return `node ${event.id} tells a client that "${event.command}" is committed`;
    case "partition":
      return event.cutOff.length === 0 ? "the partition heals" : `a partition ${effectOf(event)}`;
    case "calm":
      return event.cutOff.length === 0
        ? "the network is healthy from here on"
        : `the only fault from here on is a partition that ${effectOf(event)}`;
  }
}

export function formatStep({ ms, text }: Pick<Step, "ms" | "text">): string {
  return `${ms.toFixed(0).padStart(6)} ms  ${text}`;
}

type Draft = Omit<Step, "ms" | "at">;

class EventLog {
  readonly steps: Step[] = [];
  /** The keys of steps that are logged only once, such as a node's campaign in a term. */
  readonly #told = new Set<string>();
  readonly #logs = new Map<number, Entry[]>();
  /** The steps that further entries can still extend. */
  readonly #open = new Map<string, Step>();
  #isPartitioned = false;
  #ms = 0;
  #at = 0;

  add({ ms, event }: TimedEvent, at: number): void {
    this.#at = at;
    this.#ms = ms;
    if (event.kind === "send") this.#sent(event.message);
    else if (event.kind === "disk") this.#stored(event);
    else if (event.kind === "apply")
      this.#extend("apply", event.id, event.index, (what) => `applies ${what}`);
    else if (event.kind === "deliver") {
      const { message } = event;
      this.#push({ kind: "receive", node: message.to, message, text: describeEvent(event) });
    } else if (event.kind === "acknowledge")
      this.#push({ kind: "answer", node: event.id, text: describeEvent(event) });
    else if (event.kind === "stop")
      this.#tell({ kind: "stop", node: event.id, text: `node ${event.id} crashes` });
    else if (event.kind === "start") {
      if (!this.#isFirst(`start ${event.id}`))
        this.#tell({ kind: "start", node: event.id, text: `node ${event.id} restarts` });
    } else if (event.kind === "partition") {
      const isMoved = this.#isPartitioned && event.cutOff.length > 0;
      this.#isPartitioned = event.cutOff.length > 0;
      const text = isMoved ? `the partition now ${effectOf(event)} instead` : describeEvent(event);
      this.#tell({ kind: "network", text });
    } else if (event.kind === "calm") {
      this.#isPartitioned = event.cutOff.length > 0;
      this.#tell({ kind: "network", text: describeEvent(event) });
    }
  }

  #isFirst(key: string): boolean {
    return this.#told.size < this.#told.add(key).size;
  }

  #push(draft: Draft): Step {
    const step = { ...draft, ms: this.#ms, at: this.#at };
    this.#at += 0.001;
    this.steps.push(step);
    return step;
  }

  /** Adds a step after which earlier ones are no longer extended. */
  #tell(draft: Draft): void {
    this.#open.clear();
    this.#push(draft);
  }

  #sent({ from: node, to, term, body }: Message): void {
    const once = (kind: Step["kind"], label: string) => {
      const text = `node ${node} ${label} term ${term}`;
      if (this.#isFirst(text)) this.#tell({ kind, node, term, text });
    };
    if (body.kind === "RequestVote") once("campaign", "starts an election for");
    if (body.kind === "AppendEntries" && this.#isFirst(`lead ${node} ${term}`)) {
      // A new leader stores its no-op entry before the message that reveals its role. List the election first, since it
      // is the cause.
      const last = this.steps.at(-1);
      const noOp =
        last?.kind === "log" && last.node === node && this.#at - last.at <= 1
          ? this.steps.pop()
          : undefined;
      once("lead", "becomes the leader of");
      if (noOp !== undefined) this.#push(noOp);
    }
    if (body.kind === "VoteReply")
      once("vote", `${body.granted ? "votes" : "refuses to vote"} for node ${to} in`);
  }

  /** A change lists every entry from the first difference on, including those that the node has left in place. */
  #stored({ id, kept, added }: DiskChange): void {
    const before = this.#logs.get(id) ?? [{ term: 0, command: "" }];
    const after = [...before.slice(0, kept), ...added];
    this.#logs.set(id, after);
    const isChanged = (index: number) => !sameEntry(before[index], after[index]);
    if (kept < before.length) this.#open.clear();
    for (let index = kept; index < before.length; index++)
      if (isChanged(index)) this.#extend("log", id, index, (what) => `deletes ${what}`);
    for (const [offset, { term }] of added.entries())
      if (isChanged(kept + offset))
        this.#extend("log", id, kept + offset, (what) => `stores ${what} from term ${term}`);
  }

  #extend(
    kind: Step["kind"],
    node: number,
    index: number,
    label: (entries: string) => string,
  ): void {
    const key = `${node} ${label("")}`;
    let step = this.#open.get(key);
    if (step?.range?.[1] !== index - 1 || this.#ms - step.ms > 1) {
      step = this.#push({ kind, node, text: "" });
      this.#open.set(key, step);
    }
    step.range = [step.range?.[0] ?? index, index];
    step.text = `node ${node} ${label(nameEntries(...step.range))}`;
  }
}

export function narrate(events: readonly TimedEvent[]): Step[] {
  const eventLog = new EventLog();
  for (const [at, event] of events.entries()) eventLog.add(event, at);
  return eventLog.steps;
}

/** Selects the steps that explain a violation, in their original order. */
export function selectSteps(steps: readonly Step[], { nodes = [], index, term }: Focus): Step[] {
  const [culprit] = nodes;
  const latest = (count: number, test: (step: Step) => boolean) =>
    steps.filter(test).slice(-count).reverse();
  const isInvolved = ({ node = -1 }: Step) => nodes.length === 0 || nodes.includes(node);
  const touches = ({ range }: Step) =>
    index !== undefined && range !== undefined && range[0] <= index && index <= range[1];
  const inElection = (step: Step) => term !== undefined && step.term === term;
  const isAboutVotes = index === undefined && term !== undefined;
  // From most to least important.
  const ranked = [
    ...latest(1, (step) => step.node === culprit && step.kind !== "receive" && step.kind !== "log"),
    ...latest(
      isAboutVotes ? 2 : 1,
      ({ kind, node }) => kind === "receive" && node === (culprit ?? node),
    ),
    ...latest(3, (step) => (touches(step) || inElection(step)) && isInvolved(step)),
    ...steps.filter((step) => step.kind === "apply" && touches(step)).slice(0, 1),
    ...latest(2, (step) => step.kind === "vote" && inElection(step)),
    // What the winner claimed about its log.
    ...latest(
      1,
      ({ message }) =>
        !isAboutVotes &&
        message?.body.kind === "RequestVote" &&
        message.from === culprit &&
        message.term === term,
    ),
    ...latest(isAboutVotes ? 1 : 3, ({ kind }) => kind === "lead"),
    ...latest(1, (step) => step.kind === "start" && isInvolved(step)),
    ...latest(2, ({ kind }) => kind === "network"),
    ...latest(4, (step) => (step.kind === "log" && touches(step)) || inElection(step)),
    ...latest(1, (step) => step.kind === "stop" && isInvolved(step)),
    ...latest(3, ({ kind }) => kind === "lead"),
    ...latest(
      isAboutVotes ? 2 : 1,
      (step) =>
        step.kind === (isAboutVotes ? "campaign" : "receive") &&
        (step.message?.from ?? step.node) === culprit,
    ),
  ];
  const chosen = new Set([...new Set(ranked)].slice(0, SHOWN));
  return steps.filter((step) => chosen.has(step));
}
