/**
 * The script of the playground: runs the program under one seed and shows its timeline, then tries many seeds.
 *
 * Invariants:
 * - The URL contains the program, the seed and the choice of preemption, so a copied link shows the same run.
 * - A reload loses no edit.
 * - While a changed program runs, the previous results say that they are old. If it is refused, they go.
 * - Code from a link does not run, even when edited, until the reader asks for it.
 */

import { orderOf } from "../../src/testing/schedules/schedule.ts";
import { byId, copy, html, keepHashOnSkip } from "../browser/dom.ts";
import { forget, recall, remember } from "../browser/storage.ts";
import { Editor } from "./editor.ts";
import { THREAD_FAILED } from "./ending.ts";
import { claimOf, labelOf, noticeOf, preemptionsIn, seedsIn } from "./labels.ts";
import type { ReadyProgram } from "./programs.ts";
import type { Recorded } from "./run.ts";
import { runInSandbox } from "./sandbox.ts";
import type { Counted, Search } from "./search.ts";
import { lengthOfSearch, mayHaveMissed } from "./search-lengths.ts";
import { fromHash, PREEMPTS, toHash } from "./share.ts";
import { drawTimeline, MAX_DRAWN } from "./timeline.ts";
import type { Answer } from "./worker.ts";

/** Defined by the build: the programs that a URL can name. */
declare const PROGRAMS: readonly ReadyProgram[];

/** The HTML that stands above a program: a step of the tutorial, or an exercise. */
const LESSONS = new Map(
  PROGRAMS.flatMap(({ lesson }) => (lesson ? [[lesson.id, lesson.html]] : [])),
);

const TYPING_MS = 350;

/** The state of a history entry whose program the reader has written or run. A reload keeps it, but a link cannot set it. */
const OWN = "own";
/** The state of any other entry while it has a draft. A link to the same address has none, and so gets its own program. */
const EDITED = "edited";

/** The ids of the elements that show the results of a program. */
const RESULTS = ["outcomes", "output", "timeline"];
const NOTICES = ["left-out", "notes", "rare", "preempted"];

/** Scrolls to an element unless it starts in the upper three quarters of the window. */
function reveal(element: HTMLElement): void {
  if (element.getBoundingClientRect().top > innerHeight * 0.75) element.scrollIntoView();
}

/**
 * The key of the edits that the address does not have yet. The address follows only after a pause in the typing, since
 * browsers limit how often a page may change it.
 */
function draftKey(): string {
  return `playground-draft${location.hash}`;
}

function failedText(text: string): HTMLElement {
  return html("span", { class: "failed" }, text);
}

/** The printed lines scroll, and show their first error or what came just before the failure. Its report stands in full. */
function showOutput(lines: readonly string[], failure: string): void {
  const printed = html("span", { class: "printed", tabindex: "0" });
  for (const line of lines)
    printed.append(line.startsWith(THREAD_FAILED) ? failedText(`${line}\n`) : `${line}\n`);
  const output = byId("output");
  output.replaceChildren();
  if (lines.length > 0) output.append(printed);
  if (failure !== "") output.append(failedText(failure));
  if (lines.length === 0 && failure === "") output.append("(prints nothing)");
  const error = printed.querySelector<HTMLElement>(".failed");
  if (error !== null) printed.scrollTop = error.offsetTop - printed.clientHeight / 3;
  else if (failure !== "") printed.scrollTop = printed.scrollHeight;
}

/** A note is wrapped for a terminal, and may end with an indented list of places. */
function noteOf(note: string): HTMLElement {
  const [text = "", ...places] = note.split("\n  ");
  return html(
    "p",
    {},
    text.replaceAll("\n", " "),
    ...places.map((place) => html("code", {}, place)),
  );
}

class Playground {
  readonly #editor = new Editor(byId("editor"), {
    typed: () => this.#typed(),
    run: () => this.#runAgain(),
  });
  readonly #preempt = byId<HTMLInputElement>("preempt");
  #seed = 0;
  /** The id of the lesson that is shown; empty if there is none. */
  #lesson = "";
  #recorded: Recorded | null = null;
  /** The program whose run is shown; null if there is none. */
  #shownSource: string | null = null;
  /** The program for which the reader has asked for a long search. */
  #searchedLong: string | null = null;
  #stopRun = (): void => {};
  #typing = 0;
  /** Set by the Run button. On a phone, the answer is below the first screen. */
  #scrollsToAnswer = false;

  constructor() {
    byId("start").addEventListener("click", () => {
      this.#runAgain();
      this.#scrollsToAnswer = true;
    });
    byId("next").addEventListener("click", () => this.#show(this.#seed + 1));
    byId("more").addEventListener("click", () => {
      this.#searchedLong = this.#editor.text;
      this.#runAgain();
    });
    this.#preempt.addEventListener("change", () => {
      this.#searchedLong = null;
      if (byId("shared").hidden) this.#runAgain();
      else this.#writeAddress().catch(reportError);
    });
    byId("share").addEventListener("click", () => {
      this.#share().catch(reportError);
    });
    addEventListener("hashchange", () => this.#open());
    keepHashOnSkip();
    new ResizeObserver(() => this.#draw()).observe(byId("timeline"));
    this.#open();
  }

  #open(): void {
    this.#stop();
    this.#readAddress().catch((error: Error) => {
      this.#load("", 0);
      this.#refuse(error.message);
    });
  }

  async #readAddress(): Promise<void> {
    const shared = await fromHash(location.hash);
    this.#preempt.checked = shared?.preempts === true;
    const draft = history.state === null ? undefined : recall(draftKey());
    const code = draft ?? (shared?.example === "" ? shared.code : undefined);
    if (code !== undefined) {
      this.#load(code, shared?.seed ?? 0, shared?.lesson ?? shared?.example);
      if (history.state === OWN) return this.#show(this.#seed);
      byId("shared").hidden = false;
      await this.#writeAddress();
      return;
    }
    const known = shared ? PROGRAMS.find(({ id }) => id === shared.example) : PROGRAMS[0];
    if (known === undefined) {
      throw new Error(
        `There is no example "${shared?.example}". Choose a program above, or open one from the Examples page.`,
      );
    }
    this.#load(known.source, shared?.seed ?? known.seed ?? 0, shared?.lesson ?? known.id);
    this.#show(this.#seed);
  }

  async #writeAddress(): Promise<void> {
    const code = this.#editor.text;
    const example = PROGRAMS.find(({ source }) => source === code)?.id ?? "";
    const preempts = this.#preempt.checked;
    const hash = await toHash({ example, code, seed: this.#seed, lesson: this.#lesson, preempts });
    if (code !== this.#editor.text || preempts !== this.#preempt.checked) return;
    forget(draftKey());
    history.replaceState(byId("shared").hidden ? OWN : null, "", hash);
    this.#updateLinks(example);
  }

  /** Marks the link to the program that is shown, and lets all links keep the choice of preemption. */
  #updateLinks(example: string): void {
    for (const link of document.querySelectorAll<HTMLAnchorElement>('a[href^="#example="]')) {
      const hash = link.hash.replace(PREEMPTS, "");
      link.href = this.#preempt.checked ? hash + PREEMPTS : hash;
    }
    for (const link of document.querySelectorAll<HTMLAnchorElement>(".programs a")) {
      const isShown = link.hash.split("&")[0] === `#example=${example}`;
      link.ariaCurrent = isShown ? "true" : null;
    }
  }

  async #share(): Promise<void> {
    await this.#writeAddress();
    await copy(location.href, byId("share"), "Copy it from the address bar");
  }

  /** Shows a program without running it, below the lesson with the id `lesson` if there is one. */
  #load(code: string, seed: number, lesson = ""): void {
    this.#stop();
    this.#lesson = LESSONS.has(lesson) ? lesson : "";
    byId("lesson").innerHTML = LESSONS.get(lesson) ?? "";
    this.#editor.load(code);
    this.#seed = seed;
    this.#updateLinks("");
    this.#refuse("");
    this.#clearResults();
    for (const id of ["shared", "results"]) byId(id).hidden = true;
  }

  #clearResults(): void {
    [this.#recorded, this.#shownSource] = [null, null];
    for (const id of [...RESULTS, "cut"]) byId(id).replaceChildren();
    for (const id of RESULTS) byId(id).ariaBusy = null;
    byId("sum").textContent = "Outcomes";
    byId("run").textContent = `Seed ${this.#seed}`;
    for (const id of NOTICES) byId(id).hidden = true;
  }

  #typed(): void {
    this.#stop();
    remember(draftKey(), this.#editor.text);
    if (history.state === null) history.replaceState(EDITED, "");
    this.#typing = window.setTimeout(() => {
      if (byId("shared").hidden) this.#show(this.#seed);
      else this.#writeAddress().catch(reportError);
    }, TYPING_MS);
  }

  #stop(): void {
    clearTimeout(this.#typing);
    this.#stopRun();
    this.#scrollsToAnswer = false;
  }

  /** Shows that the program is running, even if it has not changed. */
  #runAgain(): void {
    this.#shownSource = null;
    this.#show(this.#seed);
  }

  #show(seed: number): void {
    this.#stop();
    this.#seed = seed;
    byId("shared").hidden = true;
    byId("results").hidden = false;
    this.#writeAddress().catch(reportError);
    const source = this.#editor.text;
    const preempts = this.#preempt.checked;
    const order = {
      source,
      seed,
      preempts,
      ...lengthOfSearch(source === this.#searchedLong, preempts),
    };
    if (order.source !== this.#shownSource) {
      this.#shownSource = order.source;
      this.#refuse("");
      byId("sum").textContent = "Running…";
      if (this.#recorded !== null) byId("run").textContent = "Previous run";
      for (const id of NOTICES) byId(id).hidden = true;
      for (const id of RESULTS) byId(id).ariaBusy = "true";
    }
    this.#stopRun = runInSandbox(order, (answer) => this.#take(answer));
  }

  #take(answer: Answer): void {
    if (answer.kind === "alive") return;
    if (answer.kind === "refused") {
      this.#refuse(answer.reason, answer.line);
      this.#clearResults();
    }
    if (answer.kind === "outcomes") this.#showOutcomes(answer);
    if (answer.kind === "recorded") this.#showRun(answer.recorded);
    if (this.#scrollsToAnswer) reveal(byId(answer.kind === "refused" ? "refused" : "results"));
    this.#scrollsToAnswer = false;
  }

  // ------------------------------------------------------------------------------- showing the answers

  #refuse(reason: string, line?: number): void {
    this.#editor.mark(reason, line === undefined ? [] : [line]);
    const place = byId("refused");
    place.textContent = reason;
    place.hidden = reason === "";
  }

  #showOutcomes(search: Search): void {
    const { outcomes, seeds } = search;
    byId("outcomes").ariaBusy = null;
    const count = outcomes.length === 1 ? "one outcome" : `${outcomes.length} outcomes`;
    byId("sum").textContent = seeds === 0 ? "No seed finished" : `${seedsIn(seeds)}, ${count}`;
    byId("outcomes").replaceChildren(...outcomes.map((each) => this.#outcome(each, search)));
    const notice = byId("left-out");
    notice.textContent = noticeOf(search);
    notice.hidden = notice.textContent === "";
    const notes = [
      ...search.deadlocks.map((each) => this.#deadlock(each)),
      ...search.notes.map(noteOf),
    ];
    byId("notes").replaceChildren(...notes);
    byId("notes").hidden = notes.length === 0;
    const isLong = this.#shownSource === this.#searchedLong;
    byId("rare").hidden = isLong || !mayHaveMissed(search, this.#preempt.checked);
  }

  #deadlock({ heading, seed }: Search["deadlocks"][number]): HTMLElement {
    const button = html("button", { type: "button" }, `Show seed ${seed}`);
    button.addEventListener("click", () => this.#show(seed));
    return html("p", {}, failedText(`${heading}. `), button);
  }

  #outcome(outcome: Counted, search: Search): HTMLElement {
    const { text, failed, seed, count } = outcome;
    const { outcomes, seeds } = search;
    const claim = claimOf(outcome, search);
    const button = html(
      "button",
      { type: "button", class: failed ? "failed" : "", style: `--part:${(count / seeds) * 100}%` },
      html("b", {}, String(count)),
      html("code", { title: text }, labelOf(outcome, outcomes)),
      html("small", {}, `${claim && `${claim} · `}show seed ${seed}`),
    );
    button.addEventListener("click", () => this.#show(seed));
    return html("li", {}, button);
  }

  #showRun(recorded: Recorded): void {
    const { seed, lines, deadlock, failedAt, preemptions } = recorded;
    const failure = [recorded.failure, deadlock?.text].filter(Boolean).join("\n\n");
    this.#recorded = recorded;
    if (seed !== this.#seed) {
      this.#seed = seed;
      this.#writeAddress().catch(reportError);
    }
    for (const id of ["output", "timeline"]) byId(id).ariaBusy = null;
    this.#refuse("");
    this.#editor.mark(failure || "An exception ended a thread here.", failedAt);
    byId("run").textContent = `Seed ${seed}`;
    showOutput(lines, failure);
    byId("preempted").textContent = preemptionsIn(recorded);
    byId("preempted").hidden = preemptions.length === 0;
    this.#draw();
  }

  #draw(): void {
    const recorded = this.#recorded;
    if (recorded === null) return;
    const place = byId("timeline");
    const steps = recorded.times.length;
    const cut = byId("cut");
    const hasSteps = orderOf(recorded.seed) !== "real";
    cut.hidden = hasSteps && steps <= MAX_DRAWN;
    cut.textContent = hasSteps
      ? `Showing the first ${MAX_DRAWN} of ${steps} steps.`
      : "This seed runs on the library's real scheduler, which records no timeline.";
    place.replaceChildren(...(hasSteps ? [drawTimeline(recorded, place.clientWidth)] : []));
  }
}

new Playground();
