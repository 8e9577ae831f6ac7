/**
 * The browser script of the live page, which shows the goroutine Raft and the threads Raft side by side. A worker
 * simulates each cluster ahead of the time shown (worker.ts), and the page plays back both recordings with one clock.
 * When the reader acts, for example by cutting a link, the action joins a shared list, and both clusters are
 * simulated again from the start.
 *
 * Invariants:
 * - The URL contains the seed and the actions, so a copied link shows the same run. The page refuses to copy a link to
 *   a run that is too long for one.
 * - The switches of a node depend on its state, so they do nothing until the time shown is computed.
 */

import { byId, copy, keepHashOnSkip, set, tell } from "../browser/dom.ts";
import {
  type Action,
  type ActionKind,
  actionsAt,
  EVERYONE,
  fromHash,
  inTurn,
  type Links,
  linkOf,
  linksAt,
  linksOf,
  toHash,
  whyNoLink,
} from "./actions.ts";
import { eventLogOf, type LoggedEvent } from "./event-log.ts";
import { History, sameUntilMs, sentUntil } from "./history.ts";
import { Logs } from "./logs.ts";
import { missingMajority } from "./majority.ts";
import type { NodeCode } from "./node-code.ts";
import { Panel } from "./panel.ts";
import { Playback } from "./playback.ts";
import type { Moment, NodeRole, Style } from "./recording.ts";
import { Ring } from "./ring.ts";
import { TimeLine } from "./time-line.ts";

/** Defined by the build: the worker's code, and the source lines shown in the panels. */
declare const CLUSTER_WORKER: string;
declare const NODE_CODE: NodeCode;

const FULL_RAFTS: readonly Style[] = ["go", "threads"];
const NAMES: Readonly<Record<Style, string>> = {
  go: "goroutines and channels",
  threads: "threads with a lock and conditions",
};

/** The span that the clusters are computed ahead of the time shown. */
const AHEAD_MS = 1_500;

/** The roles by priority, to choose a node to show until the reader picks one. */
const INTEREST: Readonly<Record<NodeRole, number>> = {
  leader: 3,
  candidate: 2,
  preCandidate: 1,
  follower: 0,
  down: -1,
};

/** The ids of the buttons that alternate between two actions on a node. */
type Switch = "power" | "net" | "member";

const LABELS = {
  kill: "Power off",
  start: "Power on",
  cut: "Cut off",
  join: "Reconnect",
  remove: "Remove",
  add: "Add",
} as const;

type SwitchAction = keyof typeof LABELS;

/** Commands with both a button and a key, by the id of the button. */
type Commands = Readonly<Record<"play" | "step" | "back" | "write" | Switch, () => void>>;

class Clusters {
  #seed = 0;
  #actions: readonly Action[] = [];
  /** The node that the buttons act on; 0 to follow the leader. */
  #chosen = 0;
  #followed = 1;
  #events: readonly LoggedEvent[] = [];
  #sameUntilMs = 0;
  #isStale = true;
  #failure = "";
  /** The millisecond of an action on a known state. The old run shows that state while the new one is computed. */
  #actedMs: number | null = null;
  readonly #histories: readonly History[];
  readonly #rings: readonly Ring[];
  readonly #logs: readonly Logs[];
  readonly #panels: readonly Panel[];
  readonly #playback: Playback;
  readonly #timeLine: TimeLine;
  readonly #reducedMotion: MediaQueryList = matchMedia("(prefers-reduced-motion: reduce)");

  constructor() {
    // From a blob, since browsers refuse to load workers from files.
    const program = URL.createObjectURL(new Blob([CLUSTER_WORKER], { type: "text/javascript" }));
    this.#histories = FULL_RAFTS.map(
      (style) =>
        new History({
          style,
          worker: new Worker(program, { name: `cluster in ${style}` }),
          nowMs: () => this.#playback.ms,
          changed: () => {
            this.#isStale = true;
          },
          failed: (message) => {
            this.#failure = `The cluster with ${NAMES[style]} failed: ${message}`;
          },
        }),
    );
    this.#playback = new Playback(this.#histories, {
      node: () => this.#inspected(),
      events: () => this.#currentEvents(),
    });
    this.#rings = this.#histories.map(
      (history) =>
        new Ring({
          history,
          name: NAMES[history.style],
          pick: (node) => this.pick(node),
          toggleLink: (one, other, slow) => this.#toggleLink(one, other, slow),
        }),
    );
    this.#logs = this.#histories.map((history) => new Logs(history, NAMES[history.style]));
    this.#panels = this.#histories.map((history) => new Panel(history, NODE_CODE));
    for (const [i, style] of FULL_RAFTS.entries()) {
      byId(`${style}-ring`).append(this.#rings[i]?.element ?? "");
      byId(`${style}-logs`).append(this.#logs[i]?.element ?? "");
      byId(`${style}-panel`).append(this.#panels[i]?.element ?? "");
    }
    this.#timeLine = new TimeLine(
      (ms) => this.#showMillisecond(ms),
      () => this.#playback.pause(),
    );
    this.#listen();
    this.#open();
    this.#recolour();
  }

  // --------------------------------------------------------------------------------------- the run

  /** Shows the scene in the URL. */
  #open(): void {
    const { seed, actions, atMs } = fromHash(location.hash);
    [this.#seed, this.#actions, this.#chosen, this.#actedMs] = [seed, actions, 0, null];
    this.#showMillisecond(atMs ?? 0);
    if (atMs === null && !this.#reducedMotion.matches) this.#playback.play();
    else this.#playback.pause();
    this.#restart();
  }

  /** Moves to a whole millisecond, as a URL or the slider names it, and past its actions. */
  #showMillisecond(ms: number): void {
    this.#playback.moveTo(actionsAt(this.#actions, ms).at(-1)?.atMs ?? Math.floor(ms));
  }

  #restart(): void {
    this.#failure = "";
    const address = toHash({ seed: this.#seed, actions: this.#actions, atMs: null });
    for (const link of document.querySelectorAll<HTMLAnchorElement>(".stories a"))
      link.ariaCurrent = link.hash === address ? "true" : null;
    const untilMs = Math.max(this.#playback.ms + AHEAD_MS, 2_500);
    for (const history of this.#histories) history.start(this.#seed, this.#actions, untilMs);
  }

  act(kind: ActionKind, node = 0, peer = 0): void {
    const { ms } = this.#playback;
    const isKnown = this.#isKnown();
    // A new action cancels all later ones, and never precedes what the reader has seen.
    const earlier = this.#actions.filter((action) => action.atMs <= ms);
    const atMs = earlier.at(-1)?.atMs === ms ? ms : Math.ceil(ms);
    this.#actions = inTurn([...earlier, { atMs, kind, node, peer, text: "" }]);
    this.#playback.moveTo(this.#actions.at(-1)?.atMs ?? atMs);
    this.#actedMs = isKnown ? Math.floor(atMs) : null;
    this.#writeAddress();
    this.#restart();
  }

  /** False while the nodes are blank, or are still those of another run or time. */
  #isKnown(): boolean {
    const { ms, knownMs } = this.#playback;
    return (knownMs > 0 && ms <= knownMs) || Math.floor(ms) === this.#actedMs;
  }

  #writeAddress(atMs: number | null = null): void {
    history.replaceState(null, "", toHash({ seed: this.#seed, actions: this.#actions, atMs }));
  }

  #toggleLink(one: number, other: number, slow: boolean): void {
    const links = this.#links();
    const link = linkOf(one, other);
    const isChanged = links.cut.has(link) || (slow && links.slow.has(link));
    this.act(isChanged ? "join" : slow ? "slow" : "cut", one, other);
  }

  #links(): Links {
    return linksAt(this.#actions, this.#playback.ms);
  }

  pick(node: number): void {
    this.#chosen = this.#chosen === node ? 0 : node;
    this.#playback.moveTo(this.#playback.ms);
  }

  #moments(): Moment[] {
    const ms = this.#playback.ms;
    return EVERYONE.flatMap((node) => this.#histories[0]?.at(node, ms) ?? []);
  }

  /** The chosen node, else the leader or the likeliest next one. */
  #focus(): number {
    return this.#chosen > 0 ? this.#chosen : this.#follow();
  }

  /** The node that the panels show. Nothing runs in a node without power, so they then follow the leader. */
  #inspected(): number {
    const node = this.#focus();
    return this.#isDown(node) ? this.#follow() : node;
  }

  #isDown(node: number): boolean {
    return this.#histories[0]?.at(node, this.#playback.ms)?.role === "down";
  }

  #follow(): number {
    const rank = ({ role, term, node }: Moment) =>
      INTEREST[role] * 1_000 + (role === "leader" ? term : 0) + (node === this.#followed ? 0.5 : 0);
    const [first] = this.#moments().sort((one, other) => rank(other) - rank(one));
    this.#followed = first?.node ?? 1;
    return this.#followed;
  }

  /**
   * Keeps the node in focus selected. Otherwise, powering off the leader would move the focus to another node, and
   * pressing the button again would not undo the action.
   */
  #holdFocus(): number {
    this.#chosen = this.#focus();
    return this.#chosen;
  }

  /** The members according to the latest leader. */
  #members(): readonly number[] {
    const leaders = this.#moments().filter(({ role }) => role === "leader");
    const latest = leaders.sort((one, other) => other.term - one.term)[0];
    const known = this.#moments().sort((one, other) => other.log.length - one.log.length)[0];
    return (latest ?? known)?.voters ?? EVERYONE;
  }

  /** The action of each switch. It undoes one that the reader has just taken, even if that has had no effect yet. */
  #offers(node: number): Record<Switch, SwitchAction> {
    const { ms } = this.#playback;
    const recent = actionsAt(this.#actions, ms).filter(
      (each) => each.node === node && each.atMs <= ms,
    );
    const offer = (off: SwitchAction, on: SwitchAction, isOff: boolean) => {
      const last = recent.findLast(({ kind }) => kind === off || kind === on);
      return (last === undefined ? isOff : last.kind === off) ? on : off;
    };
    const { cut } = this.#links();
    return {
      power: offer("kill", "start", this.#isDown(node)),
      net: linksOf({ node, peer: 0 }).every((link) => cut.has(link)) ? "join" : "cut",
      member: offer("remove", "add", !this.#members().includes(node)),
    };
  }

  #flip(id: Switch): void {
    if (!this.#isKnown()) return;
    const node = this.#holdFocus();
    this.act(this.#offers(node)[id], node);
  }

  // ---------------------------------------------------------------------------------------- frames

  run(): void {
    let last = performance.now();
    const frame = (now: number) => {
      this.#playback.pass(Math.min(Math.max(now - last, 0), 100), this.#actions);
      last = now;
      for (const history of this.#histories) history.want(this.#playback.ms + AHEAD_MS);
      this.#draw();
      requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  #draw(): void {
    const { ms, pace, isStepping } = this.#playback;
    const [node, inspected] = [this.#focus(), this.#inspected()];
    const [links, members] = [this.#links(), this.#members()];
    for (const [side, ring] of this.#rings.entries()) {
      ring.draw(ms, node, links, members);
      this.#logs[side]?.draw(ms);
      this.#panels[side]?.draw({
        ms,
        node: inspected,
        seen: this.#playback.seen(side, inspected),
        glowMs: pace * 0.55,
        stepping: isStepping,
      });
    }
    const hint =
      node === inspected
        ? "Click a node to look inside it, or a link to cut it."
        : `Showing node ${inspected} while node ${node} is off.`;
    set(byId("inspected"), "text", hint);
    this.#timeLine.draw(this.#playback, this.#actions);
    this.#drawControls(node, links, members);
  }

  #drawControls(node: number, links: Links, members: readonly number[]): void {
    const { ms, isPlaying } = this.#playback;
    const isKnown = this.#isKnown();
    const story = this.#currentEvents().findLast(({ t }) => t <= ms)?.text ?? "";
    set(byId("play"), "aria-label", isPlaying ? "Pause" : "Play");
    set(byId("play"), "class", isPlaying ? "playing" : "");
    set(byId("story"), "text", this.#failure || (isKnown ? story : "Computing the clusters…"));
    set(byId("majority"), "text", isKnown ? missingMajority(this.#moments(), members, links) : "");
    set(byId("who"), "text", `Node ${node}`);
    for (const [id, kind] of Object.entries(this.#offers(node))) {
      set(byId(id), "text", LABELS[kind]);
      // Not `disabled`, which would take the focus away.
      set(byId(id), "aria-disabled", String(!isKnown));
    }
    set(byId("same"), "text", this.#sameSoFar());
  }

  /** Returns the logged events, after bringing them and their marks up to date. */
  #currentEvents(): readonly LoggedEvent[] {
    const [one, other] = this.#histories;
    if (!this.#isStale || one === undefined || other === undefined) return this.#events;
    this.#isStale = false;
    this.#events = eventLogOf(one.moments(), this.#actions, one.unanswered);
    if (this.#playback.knownMs > 0) this.#sameUntilMs = sameUntilMs(one, other);
    this.#timeLine.mark(this.#events, this.#playback.knownMs);
    return this.#events;
  }

  #sameSoFar(): string {
    const { ms, knownMs } = this.#playback;
    const flights = this.#histories[0]?.flights ?? [];
    const count = sentUntil(flights, Math.min(ms, this.#sameUntilMs)).toLocaleString("en");
    if (count === "0") return "";
    if (ms <= this.#sameUntilMs || knownMs === 0)
      return `${count} messages so far, identical on both sides and sent at the same instants.`;
    return `The first ${count} messages were identical on both sides; since ${Math.round(this.#sameUntilMs)} ms they differ.`;
  }

  // ---------------------------------------------------------------------------------------- clicks

  #listen(): void {
    const onClick = (id: string, act: () => void) => byId(id).addEventListener("click", act);
    const commands = this.#commands();
    for (const [id, command] of Object.entries(commands)) onClick(id, command);
    onClick("seed", () => {
      location.hash = toHash({
        seed: 1 + Math.floor(Math.random() * 999),
        actions: [],
        atMs: null,
      });
    });
    onClick("share", () => {
      this.#share().catch(reportError);
    });
    const pace = byId<HTMLSelectElement>("pace");
    pace.addEventListener("change", () => {
      this.#playback.pace = Number(pace.value);
    });
    keepHashOnSkip();
    addEventListener("hashchange", () => {
      // In the paper, a hash may also name a heading.
      if (/^#?(\d|$)/.test(location.hash)) this.#open();
    });
    // A link to the address that is already shown causes no hashchange.
    for (const link of document.querySelectorAll<HTMLAnchorElement>(".stories a"))
      link.addEventListener("click", () => {
        if (link.hash === location.hash) this.#open();
      });
    addEventListener("keydown", (event) => this.#pressed(event, commands));
    for (const style of FULL_RAFTS) onClick(`show-${style}`, () => this.#showSide(style));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#recolour());
  }

  #commands(): Commands {
    const playback = this.#playback;
    return {
      play: () => (playback.isPlaying ? playback.pause() : playback.play()),
      step: () => playback.stepOn(),
      back: () => playback.stepBack(),
      write: () => this.act("write"),
      power: () => this.#flip("power"),
      net: () => this.#flip("net"),
      member: () => this.#flip("member"),
    };
  }

  #pressed(event: KeyboardEvent, commands: Commands): void {
    const target = event.target as HTMLElement;
    // In the paper, keys work only while the focus is inside the clusters.
    const isAlone = document.body.classList.contains("live");
    if (!isAlone && !byId("clusters").contains(target)) return;
    if (event.metaKey || event.ctrlKey || event.altKey) return;
    // The slider and the menu need only the arrows and the space bar.
    const isForControl = target.matches("#time, #pace") ? !/^\w$/.test(event.key) : true;
    if (isForControl && target.matches("input, select, textarea")) return;
    if (event.key === " " && target.matches("button, a")) return;
    const keys: Readonly<Record<string, () => void>> = {
      " ": commands.play,
      ArrowRight: commands.step,
      ArrowLeft: commands.back,
      w: commands.write,
      k: commands.power,
      c: commands.net,
      m: commands.member,
    };
    const act = /^[1-5]$/.test(event.key) ? () => this.pick(Number(event.key)) : keys[event.key];
    if (act === undefined) return;
    event.preventDefault();
    act();
  }

  /** Narrow screens show one side at a time. */
  #showSide(shown: Style): void {
    byId("clusters").dataset["shown"] = shown;
    for (const style of FULL_RAFTS)
      set(byId(`show-${style}`), "aria-pressed", String(style === shown));
  }

  /** Copies a link to the current moment. */
  async #share(): Promise<void> {
    // URLs have whole milliseconds, so show exactly what the link will show.
    this.#showMillisecond(this.#playback.ms);
    const { ms: atMs } = this.#playback;
    const obstacle = whyNoLink({ seed: this.#seed, actions: this.#actions, atMs });
    if (obstacle !== undefined) return tell(byId("share"), obstacle);
    this.#writeAddress(atMs);
    await copy(location.href, byId("share"), "Copy it from the address bar");
  }

  #recolour(): void {
    for (const panel of this.#panels) panel.recolour();
  }
}

new Clusters().run();
