/** A node in the ring: its disc, its election timer as an arc, and its term. */

import { set, svg } from "../browser/dom.ts";
import type { Moment, NodeRole } from "./recording.ts";

export interface NodeView {
  readonly node: number;
  readonly group: SVGGElement;
  readonly target: SVGGElement;
  readonly timer: SVGCircleElement;
  readonly term: SVGTextElement;
}

export const DISC = 24;

/** The timeout that a full arc stands for. */
const LONGEST_TIMEOUT_MS = 600;

const ROLES: Readonly<Record<NodeRole, string>> = {
  follower: "follows",
  preCandidate: "asks whether it would be elected",
  candidate: "stands for election",
  leader: "leads",
  down: "has no power",
};

export function newNodeView(
  node: number,
  [x, y]: readonly [number, number],
  pick: () => void,
): NodeView {
  const timer = svg("circle", {
    r: DISC + 6,
    class: "timer",
    pathLength: 100,
    transform: "rotate(-90)",
  });
  // The term stands outside the ring, where no message can cover it.
  const outside = { class: "term", y: node === 2 || node === 5 ? -42 : 52 };
  const term = svg("text", node === 1 ? { class: "term right", x: 40, y: 4 } : outside);
  // The button has an accessible name, so the visible texts stand beside it.
  const target = svg(
    "g",
    { class: "target", tabindex: 0, role: "button" },
    svg("circle", { r: DISC + 11, class: "halo" }),
    timer,
    svg("circle", { r: DISC, class: "disc" }),
  );
  const texts = svg(
    "g",
    { class: "texts", "aria-hidden": "true" },
    svg("text", { class: "number", y: 6.5 }, String(node)),
    term,
  );
  const transform = `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
  const group = svg("g", { class: "node", transform }, target, texts);
  target.addEventListener("click", pick);
  target.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    pick();
  });
  return { node, group, target, timer, term };
}

export interface NodeLook {
  readonly ms: number;
  readonly chosen: boolean;
  readonly member: boolean;
}

export function drawNode(
  view: NodeView,
  moment: Moment | undefined,
  { ms, chosen, member }: NodeLook,
): void {
  const { group, target, timer, term } = view;
  const role = moment?.role ?? "follower";
  set(group, "class", `node ${role}${chosen ? " chosen" : ""}${member ? "" : " outside"}`);
  set(target, "aria-pressed", String(chosen));
  set(target, "aria-label", inWords(view.node, moment, member));
  const restMs = moment === undefined || !member ? 0 : Math.max(0, moment.due - ms);
  const arc = Math.min(restMs / LONGEST_TIMEOUT_MS, 1) * 100;
  set(timer, "stroke-dasharray", `${arc.toFixed(1)} 100`);
  set(term, "text", termOf(moment, member));
}

function termOf(moment: Moment | undefined, member: boolean): string {
  if (moment?.isRemoved && !member) return "not a member";
  if (moment === undefined || moment.role === "down") return "";
  if (!member) return "not a member";
  return moment.role === "leader" ? `leads term ${moment.term}` : `term ${moment.term}`;
}

function inWords(node: number, moment: Moment | undefined, member: boolean): string {
  if (moment === undefined) return `Node ${node}`;
  const { role, term, log, commit } = moment;
  const name = member ? `Node ${node}` : `Node ${node}, which is not a member,`;
  if (role === "down") return `${name} ${moment.isRemoved ? "has shut down" : ROLES.down}`;
  const entries = log.length === 1 ? "1 entry" : `${log.length} entries`;
  return `${name} ${ROLES[role]}, term ${term}, ${entries}, ${commit} committed`;
}
