/**
 * Selects what the picture of a failure shows. Positions are event numbers instead of times, because the decisive
 * events often share a millisecond. Roles are inferred from messages, since the checker cannot see inside a node.
 */

import type { TimedEvent } from "../properties/events.ts";
import { describeEvent, type Step } from "./event-log.ts";

/** The number of deliveries that are drawn before each key event. */
const NEARBY = 3;

export type Role = "follower" | "candidate" | "leader" | "down";

const SENDERS: Readonly<Record<string, Role>> = {
  RequestVote: "candidate",
  AppendEntries: "leader",
};

export interface RoleChange {
  readonly at: number;
  readonly node: number;
  readonly role: Role;
  readonly term: number;
}

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly sentAt: number;
  readonly at: number;
  readonly kind: string;
  readonly text: string;
}

export interface Timeline {
  readonly roles: readonly RoleChange[];
  readonly arrows: readonly Arrow[];
  readonly steps: readonly Pick<Step, "at" | "ms" | "node" | "text">[];
}

export function timelineOf(events: readonly TimedEvent[], steps: readonly Step[]): Timeline {
  const deliveries = [...events.keys()].filter((at) => events[at]?.event.kind === "deliver");
  const nearby = steps.flatMap((step) => deliveries.filter((at) => at <= step.at).slice(-NEARBY));
  return {
    roles: roleChanges(events),
    arrows: [...new Set(nearby)].flatMap((at) => arrowOf(events, at) ?? []),
    steps: steps.map(({ message: _message, ...step }) => step),
  };
}

function arrowOf(events: readonly TimedEvent[], at: number): Arrow | undefined {
  const delivery = events[at]?.event;
  if (delivery?.kind !== "deliver") return undefined;
  const { message, sentMs } = delivery;
  const sending = describeEvent({ kind: "send", message });
  const sentAt = events.findIndex(
    ({ ms, event }) => ms >= sentMs && describeEvent(event) === sending,
  );
  if (sentAt < 0) return undefined;
  return { from: message.from, to: message.to, sentAt, at, kind: message.body.kind, text: sending };
}

function roleChanges(events: readonly TimedEvent[]): RoleChange[] {
  const changes: RoleChange[] = [];
  const current = new Map<number, RoleChange>();
  const become = (at: number, node: number, role: Role, term = current.get(node)?.term ?? 0) => {
    if (current.get(node)?.role === role && current.get(node)?.term === term) return;
    const change = { at, node, role, term };
    current.set(node, change);
    changes.push(change);
  };
  for (const [at, { event }] of events.entries()) {
    if (event.kind === "start") become(at, event.id, "follower");
    if (event.kind === "stop") become(at, event.id, "down");
    if (event.kind === "disk" && event.term !== current.get(event.id)?.term)
      become(at, event.id, "follower", event.term);
    if (event.kind !== "send" && event.kind !== "deliver") continue;
    const { from, to, term, body } = event.message;
    const role = SENDERS[body.kind];
    if (event.kind === "send" && role !== undefined) become(at, from, role);
    const receiver = current.get(to);
    const yields = role === "leader" && receiver?.role === "candidate" && receiver.term === term;
    if (event.kind === "deliver" && yields) become(at, to, "follower");
  }
  return changes;
}
