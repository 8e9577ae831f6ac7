/** A cluster drawn as a ring, with the role of each node and the messages in flight. */

import { set, svg } from "../browser/dom.ts";
import { EVERYONE, type Links, linkOf, NODES } from "./actions.ts";
import type { History } from "./history.ts";
import type { Flight } from "./recording.ts";
import { DISC, drawNode, type NodeView, newNodeView } from "./ring-node.ts";

const VIEW_BOX = "76 -4 448 322";
const [CENTRE_X, CENTRE_Y] = [300, 152];
// An ellipse, since most screens are wider than high.
const [RADIUS_X, RADIUS_Y] = [178, 112];

/** The most messages drawn at once. */
const MAX_FLIGHTS = 48;

/** Messages keep this far to the right of the link, so that those in opposite directions do not overlap. */
const ASIDE = 5;

function place(node: number): readonly [x: number, y: number] {
  const angle = ((node - 1) / NODES) * 2 * Math.PI - Math.PI / 2;
  return [CENTRE_X + RADIUS_X * Math.cos(angle), CENTRE_Y + RADIUS_Y * Math.sin(angle)];
}

export interface RingOptions {
  readonly history: History;
  /** The accessible name of the cluster. */
  readonly name: string;
  readonly pick: (node: number) => void;
  readonly toggleLink: (one: number, other: number, slow: boolean) => void;
}

export class Ring {
  readonly element: SVGSVGElement;
  readonly #history: History;
  readonly #nodes: readonly NodeView[];
  readonly #links: Map<string, SVGLineElement> = new Map();
  readonly #flights: readonly FlightView[] = Array.from({ length: MAX_FLIGHTS }, newFlightView);

  constructor({ history, name, pick, toggleLink }: RingOptions) {
    this.#history = history;
    this.element = svg("svg", {
      viewBox: VIEW_BOX,
      class: "ring",
      role: "group",
      "aria-label": `Five nodes in ${name}`,
    });
    this.#addLinks(toggleLink);
    this.#nodes = EVERYONE.map((node) => newNodeView(node, place(node), () => pick(node)));
    const air = svg("g", { "aria-hidden": "true" }, ...this.#flights.map(({ group }) => group));
    this.element.append(air, ...this.#nodes.map(({ group }) => group));
  }

  #addLinks(toggleLink: RingOptions["toggleLink"]): void {
    for (let one = 1; one <= NODES; one++)
      for (let other = one + 1; other <= NODES; other++) {
        const [[x1, y1], [x2, y2]] = [place(one), place(other)];
        const line = svg("line", { x1, y1, x2, y2, class: "link" });
        const tip = `Link between ${one} and ${other}: click to cut or join it, shift-click to slow it down`;
        const target = svg("line", { x1, y1, x2, y2, class: "hit" }, svg("title", {}, tip));
        target.addEventListener("click", (event) => toggleLink(one, other, event.shiftKey));
        this.#links.set(linkOf(one, other), line);
        this.element.append(line, target);
      }
  }

  draw(ms: number, chosen: number, links: Links, members: readonly number[]): void {
    for (const [name, line] of this.#links) {
      const state = links.cut.has(name) ? " cut" : links.slow.has(name) ? " slow" : "";
      set(line, "class", `link${state}`);
    }
    for (const view of this.#nodes) {
      const { node } = view;
      const moment = this.#history.at(node, ms);
      drawNode(view, moment, {
        ms,
        chosen: node === chosen,
        member: members.includes(node),
      });
    }
    let drawn = 0;
    for (const flight of this.#history.inAir(ms)) {
      const view = this.#flights[drawn];
      if (view === undefined) break;
      drawFlight(view, flight, ms);
      drawn++;
    }
    for (const { group } of this.#flights.slice(drawn)) set(group, "visibility", "hidden");
  }
}

interface FlightView {
  readonly group: SVGGElement;
  readonly shape: SVGPathElement;
  readonly text: SVGTextElement;
}

function newFlightView(): FlightView {
  const shape = svg("path");
  const text = svg("text", { y: 3.6 });
  return { group: svg("g", { visibility: "hidden" }, shape, text), shape, text };
}

function drawFlight({ group, shape, text }: FlightView, flight: Flight, ms: number): void {
  const [[x1, y1], [x2, y2]] = [place(flight.from), place(flight.to)];
  const length = Math.hypot(x2 - x1, y2 - y1);
  const [alongX, alongY] = [(x2 - x1) / length, (y2 - y1) / length];
  const { part, opacity } = progressOf(flight, ms);
  const along = DISC + 4 + part * (length - 2 * DISC - 8);
  const x = x1 + alongX * along - alongY * ASIDE;
  const y = y1 + alongY * along + alongX * ASIDE;
  const look = lookOf(flight);
  set(group, "visibility", "visible");
  set(group, "class", `flight ${look.name}`);
  set(group, "transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
  set(group, "opacity", opacity.toFixed(2));
  set(shape, "d", look.path);
  set(text, "text", look.text);
}

/** The position and opacity of a message. Lost messages fade out where they were lost. */
function progressOf({ sentMs, arrivesMs, lost, goneMs }: Flight, ms: number) {
  const takesMs = Math.max(arrivesMs - sentMs, 0.01);
  const part = (ms - sentMs) / takesMs;
  if (lost) {
    const faded = Math.max(0, part - 0.3) * 2.2;
    return { part: Math.min(part, 0.42), opacity: Math.max(0, 1 - faded) };
  }
  if (goneMs === undefined || ms <= goneMs) return { part, opacity: 1 };
  return { part: (goneMs - sentMs) / takesMs, opacity: Math.max(0, 1 - (ms - goneMs) / 12) };
}

const dot = (r: number) => `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const square = (r: number) => `M${-r} ${-r}h${2 * r}v${2 * r}h${-2 * r}z`;

const LOOKS = {
  ask: { name: "ask", path: dot(8), text: "?" },
  yes: { name: "yes", path: dot(8), text: "✓" },
  no: { name: "no", path: dot(8), text: "×" },
  entry: { name: "entry", path: square(5.5), text: "" },
  reply: { name: "echo", path: "M0-4.500 4.500 0 0 4.500-4.500 0z", text: "" },
  beat: { name: "beat", path: dot(2.6), text: "" },
  echo: { name: "echo", path: dot(1.8), text: "" },
} as const;

function lookOf({ kind, entries, granted }: Flight): (typeof LOOKS)[keyof typeof LOOKS] {
  switch (kind) {
    case "preVote":
    case "vote":
      return LOOKS.ask;
    case "preVoteReply":
    case "voteReply":
      return granted ? LOOKS.yes : LOOKS.no;
    case "append":
      return entries > 0 ? LOOKS.entry : LOOKS.beat;
    case "heartbeat":
      return LOOKS.beat;
    case "heartbeatReply":
      return LOOKS.echo;
    default:
      return LOOKS.reply;
  }
}
