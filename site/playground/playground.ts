/**
 * The script of the playground: runs the program under one seed and shows its timeline, then tries many seeds.
 *
 * Invariant: the URL contains the program and the seed, so a copied link shows the same run.
 */

import { byId, copy, html } from "../browser/dom.ts";
import { paint } from "./paint.ts";
import type { ReadyProgram } from "./programs.ts";
import type { Recorded } from "./run.ts";
import { fromHash, toHash } from "./share.ts";
import { drawTimeline, MAX_DRAWN } from "./timeline.ts";
import type { Answer, Counted, Order } from "./worker.ts";

/** Defined by the build: the worker's code, and the programs that a URL can name. */
declare const PLAYGROUND_WORKER: string;
declare const PROGRAMS: readonly ReadyProgram[];

const SEEDS = 100;
const MAX_OUTCOMES = 12;
/** A worker that is silent for longer is stuck in a loop without an await, and is terminated. */
const SILENCE_MS = 5000;
const TYPING_MS = 350;

class Playground {
  readonly #editor: HTMLTextAreaElement = byId("code");
  readonly #workerAddress: string;
  #worker: Worker | null = null;
  #order = 0;
  #seed = 0;
  #recorded: Recorded | null = null;
  #guard = 0;
  #typing = 0;

  constructor() {
    // From a blob, since browsers refuse to load workers from files.
    const program = new Blob([PLAYGROUND_WORKER], { type: "text/javascript" });
    this.#workerAddress = URL.createObjectURL(program);
    this.#editor.addEventListener("input", () => this.#typed());
    byId("next").addEventListener("click", () => this.#show(this.#seed + 1));
    byId("share").addEventListener("click", () => {
      this.#share().catch(reportError);
    });
    addEventListener("hashchange", () => {
      this.#readAddress().catch(reportError);
    });
    new ResizeObserver(() => this.#draw()).observe(byId("timeline"));
    this.#readAddress().catch(reportError);
  }

  async #readAddress(): Promise<void> {
    const shared = await fromHash(location.hash);
    const known = PROGRAMS.find(({ id }) => id === shared?.example);
    const first = PROGRAMS[0];
    if (known !== undefined) this.#load(known.source, shared?.seed ?? 0);
    else if (shared?.code) this.#load(shared.code, shared.seed);
    else if (first !== undefined) this.#load(first.source, first.seed ?? 0);
  }

  async #writeAddress(): Promise<void> {
    const code = this.#editor.value;
    const example = PROGRAMS.find(({ source }) => source === code)?.id ?? "";
    history.replaceState(null, "", await toHash({ example, code, seed: this.#seed }));
    for (const link of document.querySelectorAll<HTMLAnchorElement>(".programs a")) {
      const isShown = link.hash.split("&")[0] === `#example=${example}`;
      if (isShown) link.setAttribute("aria-current", "true");
      else link.removeAttribute("aria-current");
    }
  }

  async #share(): Promise<void> {
    await this.#writeAddress();
    await copy(location.href, byId("share"), "Copy it from the address bar");
  }

  #load(code: string, seed: number): void {
    this.#editor.value = code;
    paint(this.#editor, byId("paint"));
    this.#show(seed);
  }

  #typed(): void {
    paint(this.#editor, byId("paint"));
    clearTimeout(this.#typing);
    this.#typing = window.setTimeout(() => this.#show(0), TYPING_MS);
  }

  #show(seed: number): void {
    this.#seed = seed;
    this.#writeAddress().catch(reportError);
    this.#run();
  }

  // --------------------------------------------------------------------------------- asking the worker

  #run(): void {
    this.#order++;
    if (this.#worker === null) {
      this.#worker = new Worker(this.#workerAddress);
      this.#worker.onmessage = ({ data }: MessageEvent<Answer>) => this.#take(data);
    }
    const order = {
      order: this.#order,
      source: this.#editor.value,
      seed: this.#seed,
      seeds: SEEDS,
    };
    this.#worker.postMessage(order satisfies Order);
    this.#watch();
  }

  #watch(): void {
    clearTimeout(this.#guard);
    this.#guard = window.setTimeout(() => {
      this.#worker?.terminate();
      this.#worker = null;
      this.#refuse(
        "The program was stopped after 5 seconds: it has a loop without an await, which never lets other goroutines run.",
      );
    }, SILENCE_MS);
  }

  #take(answer: Answer): void {
    if (answer.order !== this.#order) return;
    if (answer.kind === "recorded") this.#watch();
    else clearTimeout(this.#guard);
    if (answer.kind === "refused") return this.#refuse(answer.reason);
    this.#refuse("");
    if (answer.kind === "outcomes") return this.#showOutcomes(answer.outcomes, answer.seeds);
    this.#recorded = answer.recorded;
    this.#showRun(answer.recorded);
  }

  // ------------------------------------------------------------------------------- showing the answers

  #refuse(reason: string): void {
    const place = byId("refused");
    place.textContent = reason;
    place.hidden = reason === "";
    document.body.classList.toggle("stale", reason !== "");
  }

  #showOutcomes(outcomes: readonly Counted[], seeds: number): void {
    const count = outcomes.length === 1 ? "one outcome" : `${outcomes.length} outcomes`;
    byId("sum").textContent = `${seeds} seeds, ${count}`;
    const shown = outcomes.slice(0, MAX_OUTCOMES).map((outcome) => this.#outcome(outcome, seeds));
    const left = outcomes.length - shown.length;
    if (left > 0) shown.push(html("li", { class: "more" }, `and ${left} more`));
    byId("outcomes").replaceChildren(...shown);
  }

  #outcome({ text, failed, seed, count }: Counted, seeds: number): HTMLElement {
    const button = html(
      "button",
      { type: "button", class: failed ? "failed" : "", style: `--part:${(count / seeds) * 100}%` },
      html("b", {}, String(count)),
      html("code", {}, text.replaceAll("\n", " ⏎ ") || "prints nothing"),
      html("small", {}, `seed ${seed}`),
    );
    button.addEventListener("click", () => this.#show(seed));
    return html("li", {}, button);
  }

  #showRun({ seed, lines, failure }: Recorded): void {
    byId("run").textContent = `Seed ${seed}`;
    const output = byId("output");
    output.replaceChildren(lines.map((line) => `${line}\n`).join(""));
    if (failure !== "") output.append(html("span", { class: "failed" }, failure));
    if (lines.length === 0 && failure === "") output.append("(prints nothing)");
    this.#draw();
  }

  #draw(): void {
    const recorded = this.#recorded;
    if (recorded === null) return;
    const place = byId("timeline");
    const steps = recorded.times.length;
    const cut = byId("cut");
    cut.hidden = steps <= MAX_DRAWN;
    cut.textContent = `Showing the first ${MAX_DRAWN} of ${steps} steps.`;
    place.replaceChildren(drawTimeline(recorded, place.clientWidth));
  }
}

new Playground();
