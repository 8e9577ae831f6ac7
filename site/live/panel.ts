/** The panel of a node: a row for each goroutine, thread and select case, highlighted when it runs. */

import { html, set } from "../browser/dom.ts";
import type { CountedBeat, History } from "./history.ts";
import type { NodeCode, Routine } from "./node-code.ts";
import type { Beat, Moment } from "./recording.ts";
import { messageInWords, stepInWords } from "./step-words.ts";
import { Strips } from "./strips.ts";

/** The latest event of each goroutine, thread and select case of a node. */
interface Activity {
  /** The node's beats, and how many of them are included. */
  of: readonly Beat[];
  seen: number;
  readonly routines: Map<string, Beat>;
  /** By `case NAME`. */
  readonly cases: Map<string, Beat>;
}

interface Row {
  /** `lock`, the name of a goroutine or thread, or `case message`. */
  readonly key: string;
  readonly item: HTMLElement;
  readonly code: HTMLElement;
  readonly note: HTMLElement;
  /** The code to show for a wait reason. */
  readonly text: (waitsOn: string, leads: boolean) => string;
}

export interface PanelLook {
  readonly ms: number;
  readonly node: number;
  /** The number of beats so far. */
  readonly seen: number;
  /** The time that a row stays highlighted. */
  readonly glowMs: number;
  /** True while the reader steps through the run; only the latest step is then highlighted. */
  readonly stepping: boolean;
}

const NUMBERS = [
  "no",
  "one",
  "two",
  "three",
  "four",
  "five",
  "six",
  "seven",
  "eight",
  "nine",
  "ten",
];

export class Panel {
  readonly element: HTMLElement;
  readonly #history: History;
  readonly #rows: Row[] = [];
  /** The line of each row in the list. */
  readonly #lines: Map<string, number> = new Map();
  readonly #title: HTMLElement = html("h2");
  /** The explanation of each row. */
  readonly #tips: HTMLElement = html("dl");
  readonly #count: HTMLElement = html("p", { class: "count" });
  readonly #strips: Strips;
  readonly #activity: Activity = { of: [], seen: 0, routines: new Map(), cases: new Map() };
  readonly #heading: string;

  constructor(history: History, code: NodeCode) {
    this.#history = history;
    const list = html("ul", { class: "rows" });
    const isGo = history.style === "go";
    if (isGo) this.#addSelect(list, code);
    else this.#addRow(list, "lock", "lock", "One lock guards the whole state", () => "");
    const routines = isGo ? code.goroutines : code.threads;
    for (const { name, tip, code: lines } of routines)
      this.#addRow(list, name, name, tip, (waitsOn, leads) => codeOf(lines, waitsOn, leads));
    // `routines` lacks the owner goroutine, which the heading counts, and includes the main thread, which the heading
    // names separately.
    const count = NUMBERS[routines.length + (isGo ? 1 : -1)] ?? "many";
    this.#heading = isGo
      ? `${count} goroutines, and one owns the state`
      : `a main thread and ${count} others share one lock`;
    this.#strips = new Strips(list.childElementCount);
    const body = html("div", { class: "body" }, list, this.#strips.element);
    const tips = html("details", {}, html("summary", {}, "What each row does"), this.#tips);
    this.element = html("section", { class: "panel" }, this.#title, this.#count, body, tips);
  }

  #addSelect(list: HTMLElement, { cases, moreCases }: NodeCode): void {
    const brace = (text: string) =>
      list.append(html("li", { class: "brace" }, html("code", {}, text)));
    brace("owner: await select({");
    for (const { name, tip, code } of cases)
      this.#addRow(list, `case ${name}`, name, tip, () => code);
    brace(`}) // and ${NUMBERS[moreCases]} more cases`);
  }

  #addRow(list: HTMLElement, key: string, name: string, tip: string, text: Row["text"]): void {
    const [code, note] = [html("code"), html("span", { class: "note" })];
    const item = html(
      "li",
      { class: key.startsWith("case") ? "case" : "row", title: tip },
      html("code", { class: "key" }, name),
      code,
      note,
    );
    list.append(item);
    this.#tips.append(html("dt", {}, html("code", {}, name)), html("dd", {}, tip));
    this.#rows.push({ key, item, code, note, text });
    this.#lines.set(key, list.childElementCount - 1);
  }

  recolour(): void {
    this.#strips.recolour();
  }

  draw(look: PanelLook): void {
    const { ms, node, seen } = look;
    const beats = this.#history.beatsOf(node);
    const moment = this.#history.at(node, ms);
    const isDown = moment?.role === "down";
    set(this.#title, "text", `Node ${node}: ${this.#heading}`);
    const activity = latestOf(this.#activity, beats, seen);
    for (const row of this.#rows) this.#drawRow(row, activity, moment, beats[seen - 1], look);
    set(this.#count, "text", isDown ? "Powered off." : this.#counted(beats, look));
    this.#strips.draw(this.#lines, beats, isDown ? 0 : seen, ms);
  }

  #drawRow(
    { key, item, code, note, text }: Row,
    activity: Activity,
    moment: Moment | undefined,
    latest: Beat | undefined,
    look: PanelLook,
  ): void {
    const isDown = moment?.role === "down";
    const routine = activity.routines.get(key);
    const beat = key === "lock" ? lastWithLock(activity) : (activity.cases.get(key) ?? routine);
    const isArmed = !key.startsWith("case ") || armed(key.slice(5), activity);
    let line = isArmed ? text(routine?.next ?? "", moment?.role === "leader") : "null";
    if (key === "lock") line = holderOf(activity);
    set(code, "text", isDown ? "" : line);
    set(item, "data-armed", String(isArmed));
    const glow = beat === undefined || isDown ? 0 : glowOf(beat, latest, look);
    set(item, "style", `--glow:${(Math.ceil(glow * 12) / 12).toFixed(2)}`);
    set(note, "text", isDown ? "" : noteOf(key, glow > 0 ? beat : undefined, moment, look.ms));
  }

  #counted(beats: readonly CountedBeat[], { ms, seen, stepping }: PanelLook): string {
    const latest = beats[seen - 1];
    const steps = times(latest?.runs ?? 0, "step");
    const step = stepping ? beats.slice(0, seen).findLast(({ ran }) => ran) : undefined;
    if (step?.t === ms) return `${steps}. ${stepInWords(step)}`;
    if (stepping) return `${steps} so far, and none at this instant`;
    if (this.#history.style === "go") return `${steps} so far, no lock`;
    return `${steps} so far, the lock taken ${times(latest?.locks ?? 0, "time")}`;
  }
}

function codeOf(lines: Routine["code"], waitsOn: string, leads: boolean): string {
  if (waitsOn === "has lock") return "has the lock";
  return lines[waitsOn] ?? (leads ? lines["leads"] : undefined) ?? lines[""] ?? "";
}

/** True if the owner's select waits for this case, or would if it waited now. */
function armed(name: string, { routines }: Activity): boolean {
  const cases = routines.get("owner")?.cases;
  return cases?.includes(name) ?? (name !== "write" && name !== "apply");
}

function holderOf({ routines }: Activity): string {
  for (const { next, name } of routines.values()) if (next === "has lock") return `held by ${name}`;
  return "free";
}

function lastWithLock({ routines }: Activity): Beat | undefined {
  return [...routines.values()]
    .filter(({ locked, next }) => locked || next === "has lock")
    .reduce<Beat | undefined>((last, beat) => (beat.t >= (last?.t ?? 0) ? beat : last), undefined);
}

/** From 1 just after the row has run down to 0. */
function glowOf(beat: Beat, latest: Beat | undefined, look: PanelLook): number {
  const { ms, stepping, glowMs } = look;
  if (stepping) return beat.step === latest?.step && beat.t === ms ? 1 : 0;
  return Math.max(0, 1 - (ms - beat.t) / glowMs);
}

function noteOf(
  key: string,
  beat: Beat | undefined,
  moment: Moment | undefined,
  ms: number,
): string {
  const isTimer = key === "election" || key === "case election";
  if (isTimer && moment !== undefined && moment.due > ms) return `${Math.ceil(moment.due - ms)} ms`;
  return beat === undefined ? "" : messageInWords(beat);
}

function times(n: number, what: string): string {
  return `${n.toLocaleString("en")} ${what}${n === 1 ? "" : "s"}`;
}

/** Updates the activity to the first `seen` beats. It is reused between frames, since time usually moves forward. */
function latestOf(activity: Activity, beats: readonly Beat[], seen: number): Activity {
  if (activity.of !== beats || seen < activity.seen) {
    activity.of = beats;
    activity.seen = 0;
    activity.routines.clear();
    activity.cases.clear();
  }
  for (const beat of beats.slice(activity.seen, seen)) {
    activity.routines.set(beat.name, beat);
    if (beat.fired !== "") activity.cases.set(`case ${beat.fired}`, beat);
  }
  activity.seen = seen;
  return activity;
}
