/** Draws a recorded run: a row for each goroutine, a column for each step, and an arrow for each value passed. */

import { svg } from "../browser/dom.ts";
import type { Doing, Pass, Stretch } from "./recorder.ts";
import type { Recorded } from "./run.ts";

/** The most steps drawn. */
export const MAX_DRAWN = 160;

const ROW_HEIGHT = 34;
const TOP = 34;
const NAME_WIDTH = 9;
const TIME_WIDTH = 6.5;
const NARROWEST_STEP = 15;
/** A step is no wider than this, plus the longest value. */
const WIDEST_STEP = 40;
/** The part of the drawing that a phone shows before it is scrolled. */
const PHONE_WIDTH = 330;
const VALUE_WIDTH = 8;
/** The space between a value and any arrow or other value. */
const CLEARANCE = 5;

const WORDS: Readonly<Record<Doing, string>> = {
  ready: "is ready and waits for its turn",
  channel: "waits on a channel",
  select: "waits in a select",
  sleep: "sleeps",
  lock: "waits for a lock or a group",
};

/** The positions of steps and goroutines in the drawing. */
class Grid {
  readonly steps: number;
  readonly width: number;
  readonly height: number;
  readonly #left: number;
  readonly #gap: number;

  constructor(recorded: Recorded, names: readonly string[], room: number) {
    this.steps = Math.min(recorded.times.length, MAX_DRAWN);
    this.#left = Math.max(...names.map((name) => name.length)) * NAME_WIDTH + 18;
    const fitting = (room - this.#left - 20) / (this.steps + 1);
    const longest = Math.max(0, ...recorded.passes.map(({ text }) => text.length));
    this.#gap = Math.max(NARROWEST_STEP, Math.min(WIDEST_STEP + longest * VALUE_WIDTH, fitting));
    this.width = this.x(this.steps + 1) + 14;
    this.height = this.y(names.length) - 6;
  }

  x(step: number): number {
    return this.#left + Math.min(step, this.steps + 1) * this.#gap;
  }

  /** The position between a step and the previous one. */
  before(step: number): number {
    return this.x(step) - this.#gap / 2;
  }

  y(row: number): number {
    return TOP + row * ROW_HEIGHT;
  }
}

/** The timeline as SVG. It is wider than `room` pixels only if its steps do not fit. */
export function drawTimeline(recorded: Recorded, room: number): SVGSVGElement {
  const all = numbered(recorded.goroutines);
  const label = `${all.length} goroutines in ${recorded.times.length} steps: ${all.join(", ")}`;
  const names = all.slice(0, startedWithin(recorded, MAX_DRAWN));
  const grid = new Grid(recorded, names, room);
  const { width, height } = grid;
  return svg(
    "svg",
    { width, height, viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": label },
    arrowHead(),
    svg("g", {}, ...instants(recorded.times, grid)),
    svg("g", {}, ...names.map((name, row) => nameOf(name, row, grid))),
    svg("g", {}, ...names.flatMap((_, row) => hintOf(recorded, row, grid))),
    svg("g", {}, ...recorded.stretches.flatMap((one) => stretchOf(one, names, grid))),
    svg("g", {}, ...recorded.passes.flatMap((pass) => arrowOf(pass, grid))),
    svg("g", {}, ...runs(recorded, names, grid)),
    svg("g", {}, ...preemptionsOf(recorded, names, grid)),
    svg("g", {}, ...valuesOf(recorded.passes, grid)),
  );
}

/** The number of goroutines that start in the first `steps` steps. Rows are in the order of their start. */
function startedWithin({ stretches, ran }: Recorded, steps: number): number {
  const waiting = stretches.filter(({ from }) => from <= steps).map(({ row }) => row);
  return Math.max(0, ...waiting, ...ran.slice(0, steps)) + 1;
}

/** Numbers goroutines with the same name. */
function numbered(names: readonly string[]): string[] {
  const seen = new Map<string, number>();
  return names.map((name) => {
    if (names.indexOf(name) === names.lastIndexOf(name)) return name;
    const number = (seen.get(name) ?? 0) + 1;
    seen.set(name, number);
    return `${name} ${number}`;
  });
}

function arrowHead(): SVGElement {
  const shape = { viewBox: "0 0 8 8", refX: 6, refY: 4, markerWidth: 7, markerHeight: 7 };
  const marker = svg("marker", { id: "head", orient: "auto", ...shape });
  marker.append(svg("path", { d: "M0 .5L7 4L0 7.5z" }));
  return svg("defs", {}, marker);
}

/** A vertical line wherever virtual time advances, with the time if there is room. */
function instants(times: readonly number[], grid: Grid): SVGElement[] {
  let free = 0;
  return times.slice(0, grid.steps).flatMap((time, i) => {
    if (i > 0 && time === times[i - 1]) return [];
    const x = grid.before(i + 1);
    const line = svg("line", { x1: x, x2: x, y1: 18, y2: grid.height, class: "instant" });
    const lines = i === 0 ? [] : [line];
    if (x < free) return lines;
    const text = `${Number(time.toFixed(time < 10 ? 3 : 1))} ms`;
    free = x + text.length * TIME_WIDTH;
    return [...lines, svg("text", { x: x + 4, y: 14, class: "ms" }, text)];
  });
}

function nameOf(name: string, row: number, grid: Grid): SVGElement {
  return svg("text", { x: 0, y: grid.y(row) + 4.5, class: "name" }, name);
}

/** Explains a row that looks empty on a phone. */
function hintOf({ stretches }: Recorded, row: number, grid: Grid): SVGElement[] {
  if (stretches.some((each) => each.row === row && grid.x(each.from) < PHONE_WIDTH)) return [];
  return [svg("text", { x: grid.x(0), y: grid.y(row) + 4, class: "later" }, "starts later →")];
}

function stretchOf(
  { row, from, to, doing, reason }: Stretch,
  names: readonly string[],
  grid: Grid,
) {
  if (from > grid.steps) return [];
  const y = grid.y(row);
  const title = svg(
    "title",
    {},
    `${names[row]} ${WORDS[doing]}${doing === "ready" ? "" : ` (${reason})`}`,
  );
  const place = { x1: grid.x(from), x2: grid.x(to), y1: y, y2: y };
  return [svg("line", { ...place, class: `stretch ${doing}` }, title)];
}

/** A dot for each step, and a bar at the end of each goroutine. */
function runs({ ran, ended }: Recorded, names: readonly string[], grid: Grid): SVGElement[] {
  const dots = ran.slice(0, grid.steps).flatMap((row, i) => {
    if (row < 0) return [];
    const title = svg("title", {}, `step ${i + 1}: ${names[row]} runs`);
    return [svg("circle", { cx: grid.x(i + 1), cy: grid.y(row), r: 5.5, class: "ran" }, title)];
  });
  const ends = ended.flatMap((step, row) => {
    if (step === 0 || step > grid.steps) return [];
    return [svg("path", { d: `M${grid.x(step) + 8} ${grid.y(row) - 6}v12`, class: "end" })];
  });
  return [...dots, ...ends];
}

/** A wedge above each step that a preemption has cut short. */
function preemptionsOf(
  { preemptions, ran }: Recorded,
  names: readonly string[],
  grid: Grid,
): SVGElement[] {
  return preemptions.flatMap(({ step, what, line }) => {
    const row = ran[step - 1] ?? -1;
    if (step > grid.steps || row < 0) return [];
    const title = svg("title", {}, `step ${step}: ${names[row]} is ${what} at line ${line}`);
    const d = `M${grid.x(step) + 6} ${grid.y(row) - 3}l-4.5 -10h9z`;
    return [svg("path", { d, class: "preempted" }, title)];
  });
}

interface Line {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/** The line from the sender's dot to the receiver's; undefined if it is not visible. */
function lineOf({ from, sentAt, to, receivedAt }: Pass, grid: Grid): Line | undefined {
  if (from === to || receivedAt > grid.steps) return undefined;
  const down = to > from ? 1 : -1;
  const short = sentAt === receivedAt ? 0 : 3;
  return {
    x1: grid.x(sentAt),
    y1: grid.y(from) + 7 * down,
    x2: grid.x(receivedAt) - short,
    y2: grid.y(to) - 9 * down,
  };
}

function arrowOf(pass: Pass, grid: Grid): SVGElement[] {
  const line = lineOf(pass, grid);
  if (line === undefined) return [];
  return [svg("line", { ...line, class: "pass", "marker-end": "url(#head)" })];
}

interface Label {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** The values beside their arrows, clear of other arrows if possible. Those that would overlap a value are left out. */
function valuesOf(passes: readonly Pass[], grid: Grid): SVGElement[] {
  const lines = passes.flatMap((pass) => lineOf(pass, grid) ?? []);
  const taken: Label[] = [];
  return passes.flatMap((pass) => {
    const free = placesOf(pass, grid).filter((place) => !taken.some((other) => meet(place, other)));
    const place = free.find((each) => !lines.some((line) => crosses(line, each))) ?? free[0];
    if (place === undefined) return [];
    taken.push(place);
    return [svg("text", { x: place.x, y: place.y + 4, class: "value" }, pass.text)];
  });
}

/** The places for the value of a pass: between two rows, to the right of its arrow or else to the left. */
function placesOf(pass: Pass, grid: Grid): Label[] {
  const line = lineOf(pass, grid);
  if (line === undefined) return [];
  const width = pass.text.length * VALUE_WIDTH;
  const top = Math.min(pass.from, pass.to);
  const ys = Array.from({ length: Math.abs(pass.to - pass.from) }, (_, i) => grid.y(top + i + 0.5));
  const right = ys.map((y) => ({ x: xAt(line, y) + CLEARANCE + 1, y, width }));
  const left = ys.map((y) => ({ x: xAt(line, y) - CLEARANCE - 1 - width, y, width }));
  return [...right, ...left].filter(({ x }) => x >= grid.x(0) && x + width <= grid.width);
}

function xAt({ x1, y1, x2, y2 }: Line, y: number): number {
  return x1 + ((x2 - x1) * (y - y1)) / (y2 - y1);
}

function meet(a: Label, b: Label): boolean {
  return a.y === b.y && a.x < b.x + b.width + CLEARANCE && b.x < a.x + a.width + CLEARANCE;
}

function crosses(line: Line, label: Label): boolean {
  const { y } = label;
  return (y - line.y1) * (y - line.y2) < 0 && meet({ x: xAt(line, y), y, width: 0 }, label);
}
