/**
 * Draws a failure as an SVG timeline in the style of the paper's: a column per node, time running down, and an arrow
 * per message. The key events are captioned. It uses no chart library, since the installed package has none.
 */

import { escapeHtml, printable } from "../../escape.ts";
import { PALETTE } from "../../palette.ts";
import { wrapLine } from "../../wrap.ts";
import type { Failure } from "./failure.ts";
import { logTable } from "./log-table.ts";
import { headlineOf } from "./screen.ts";
import type { Role, Timeline } from "./timeline.ts";

const { paper, ink, faint, line, leader, candidate, threads: alert } = PALETTE;

const ROLES: Readonly<Record<Role, Attributes>> = {
  follower: { stroke: faint.light, "stroke-width": 2 },
  candidate: { stroke: candidate.light, "stroke-width": 9 },
  leader: { stroke: leader.light, "stroke-width": 9 },
  down: { stroke: faint.light, "stroke-width": 2, "stroke-dasharray": "2 4" },
};
const ARROWS = { votes: candidate.light, replication: leader.light } as const;

// In pixels.
const MARGIN = 20;
const LINE = 18;
const COLUMN = 90;
const CAPTIONS = 440;
const STEP_GAP = 34;
const ARROW_GAP = 7;
const CHARACTER = 7.2;

type Attributes = Readonly<Record<string, string | number>>;

function element(name: string, attributes: Attributes, content = ""): string {
  const list = Object.entries(attributes).map(([key, value]) => ` ${key}="${value}"`);
  return `<${name}${list.join("")}>${content}</${name}>`;
}

const escaped = (text: string): string => escapeHtml(printable(text));

function textAt(x: number, y: number, text: string, style: Attributes = {}): string {
  return element("text", { x, y, ...style }, escaped(text));
}

function arrow(kind: keyof typeof ARROWS, ends: Attributes, title: string): string {
  const style = { stroke: ARROWS[kind], "stroke-width": 1.2, "marker-end": `url(#${kind})` };
  return element("line", { ...ends, ...style }, element("title", {}, escaped(title)));
}

const xOf = (node: number): number => 120 + node * COLUMN;

export function drawFailure(failure: Failure, timeline: Timeline): string {
  const { nodes, message, index } = failure;
  const captionsX = xOf(nodes.length - 1) + 45;
  const width = captionsX + CAPTIONS;
  const summary = message
    .split("\n")
    .flatMap((text) => wrapLine(text, Math.floor((width - 2 * MARGIN) / CHARACTER), ""));
  const legendY = 66 + summary.length * LINE;
  const scale = scaleOf(timeline, legendY + 50);
  const table = [
    "Time is not to scale, and only messages near the key events are drawn. Final logs:",
    "",
    ...logTable(nodes, index),
  ];
  const height = scale.bottom + (table.length + 2) * LINE;
  const fixedWidth = { "font-family": "monospace", "xml:space": "preserve" };
  const parts = [
    element("title", {}, escaped(`${headlineOf(failure)}: ${message}`)),
    element("rect", { width, height, fill: paper.light }),
    textAt(MARGIN, 30, headlineOf(failure), {
      "font-size": 17,
      "font-weight": "bold",
      fill: alert.light,
    }),
    ...summary.map((text, row) => textAt(MARGIN, 54 + row * LINE, text)),
    ...drawLegend(legendY),
    ...nodes.flatMap(({ id }) => drawNode(id, timeline, scale)),
    ...timeline.arrows.map(({ from, to, sentAt, at, kind, text }) => {
      const ends = {
        x1: xOf(from),
        y1: scale.y(sentAt),
        x2: xOf(to) - 6 * Math.sign(to - from),
        y2: scale.y(at),
      };
      return arrow(kind.includes("Vote") ? "votes" : "replication", ends, text);
    }),
    ...timeline.steps.flatMap((step) => drawStep(step, scale.y(step.at), captionsX)),
    ...table.map((text, row) =>
      textAt(MARGIN, scale.bottom + (row + 2) * LINE, text, row === 0 ? {} : fixedWidth),
    ),
  ];
  const font = { "font-family": "sans-serif", "font-size": 13, fill: ink.light };
  const frame = {
    xmlns: "http://www.w3.org/2000/svg",
    role: "img",
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
  };
  return `${element("svg", { ...frame, ...font }, `\n${parts.join("\n")}\n`)}\n`;
}

interface Scale {
  readonly top: number;
  readonly bottom: number;
  y(at: number): number;
}

/** Gives each caption and each end of an arrow its own row. Other events fall between the rows. */
function scaleOf({ steps, arrows }: Timeline, top: number): Scale {
  const captioned = steps.map(({ at }) => at);
  const drawn = new Set([...captioned, ...arrows.flatMap(({ sentAt, at }) => [sentAt, at])]);
  let [y, captionY] = [top + ARROW_GAP, top - LINE];
  const rows = [...drawn]
    .sort((a, b) => a - b)
    .map((at) => {
      y += ARROW_GAP;
      if (captioned.includes(at)) y = captionY = Math.max(y, captionY + STEP_GAP);
      return { at, y };
    });
  const bottom = y + LINE;
  return {
    top,
    bottom,
    y(at) {
      const [before, after] = [
        rows.findLast((row) => row.at <= at),
        rows.find((row) => row.at >= at),
      ];
      if (before === undefined) return top;
      if (after === undefined) return bottom;
      return Math.round(
        before.y + ((after.y - before.y) * (at - before.at)) / (after.at - before.at || 1),
      );
    },
  };
}

function drawLegend(y: number): string[] {
  const sample = (slot: number) => ({
    x1: MARGIN + slot * 115,
    x2: MARGIN + slot * 115 + 24,
    y1: y,
    y2: y,
  });
  const roles = Object.values(ROLES).map((style, slot) =>
    element("line", { ...sample(slot), ...style }),
  );
  const head = {
    viewBox: "0 0 6 6",
    refX: 6,
    refY: 3,
    markerWidth: 6,
    markerHeight: 6,
    orient: "auto",
  };
  return [
    ...Object.entries(ARROWS).map(([id, fill]) =>
      element("marker", { id, ...head }, element("path", { d: "M0 0L6 3L0 6z", fill })),
    ),
    ...roles,
    arrow("votes", sample(roles.length), "RequestVote and its reply"),
    arrow("replication", sample(roles.length + 1), "AppendEntries and its reply"),
    ...Object.keys({ ...ROLES, ...ARROWS }).map((name, slot) =>
      textAt(sample(slot).x2 + 6, y + 4, name, { fill: faint.light }),
    ),
  ];
}

function drawNode(id: number, { roles }: Timeline, scale: Scale): string[] {
  const x = xOf(id);
  const changes = roles.filter(({ node }) => node === id);
  const spans = changes.flatMap(({ at, role }, i) => {
    const [y1, y2] = [scale.y(at), scale.y(changes[i + 1]?.at ?? Number.POSITIVE_INFINITY)];
    return y1 === y2 ? [] : element("line", { x1: x, x2: x, y1, y2, ...ROLES[role] });
  });
  return [
    textAt(x, scale.top - 10, `node ${id}`, { "text-anchor": "middle", "font-weight": "bold" }),
    ...spans,
  ];
}

function drawStep(
  { ms, node, text }: Timeline["steps"][number],
  y: number,
  captionsX: number,
): string[] {
  const caption = wrapLine(text, Math.floor((CAPTIONS - MARGIN) / CHARACTER), "");
  const guide = { x2: captionsX - 8, y1: y, y2: y };
  // An event of the network crosses all columns.
  const marks =
    node === undefined
      ? [
          element("line", {
            ...guide,
            x1: xOf(0) - 25,
            stroke: alert.light,
            "stroke-dasharray": "6 4",
          }),
        ]
      : [
          element("line", { ...guide, x1: xOf(node), stroke: line.light }),
          element("circle", {
            cx: xOf(node),
            cy: y,
            r: 5,
            fill: paper.light,
            stroke: ink.light,
            "stroke-width": 2,
          }),
        ];
  return [
    ...marks,
    textAt(xOf(0) - 35, y + 4, `${ms.toFixed(0)} ms`, { "text-anchor": "end", fill: faint.light }),
    ...caption.map((part, row) => textAt(captionsX, y + 4 + row * 15, part)),
  ];
}
