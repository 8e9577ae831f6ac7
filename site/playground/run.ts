/**
 * Runs a program under a seed and records what each goroutine did at each step.
 *
 * Invariant: a run depends only on the program and the seed.
 */

import type { GoroutineInfo, Observer, Passage, WaitInfo } from "../../src/observe/index.ts";
import { observe } from "../../src/observe/index.ts";
import { now } from "../../src/runtime/clock.ts";
import { DeadlockError, simulate } from "../../src/testing/index.ts";
import { lineOf, type Program } from "./program.ts";

/** The limit for programs that never end. */
const MAX_STEPS = 20_000;

/** The state of a goroutine between two of its steps. */
export type Doing = "ready" | "channel" | "select" | "sleep" | "lock";

/** A period in which a goroutine stays in one state, from step to step. */
export interface Stretch {
  readonly row: number;
  readonly from: number;
  to: number;
  readonly doing: Doing;
  /** The wait reason as in reports, for example `chan receive`. */
  readonly reason: string;
}

/** A value passed from one goroutine to another, directly or through a buffer. */
export interface Pass {
  readonly from: number;
  readonly sentAt: number;
  readonly to: number;
  readonly receivedAt: number;
  readonly text: string;
}

export interface Outcome {
  readonly lines: readonly string[];
  /** The error; empty if there was none. */
  readonly failure: string;
  /** The lines of the program that threw it or, in a recorded deadlock, that wait. */
  readonly failedAt: readonly number[];
}

/** The recording of a run. */
export interface Recorded extends Outcome {
  readonly seed: number;
  /** The names of the goroutines in the order of their start. */
  readonly goroutines: readonly string[];
  /** The virtual time of each step, in milliseconds. */
  readonly times: readonly number[];
  /** The goroutine that ran at each step; -1 for a timer. */
  readonly ran: readonly number[];
  /** The last step of each goroutine; 0 if it did not end. */
  readonly ended: readonly number[];
  readonly stretches: readonly Stretch[];
  readonly passes: readonly Pass[];
}

/** Runs `program` once and returns its output and any failure. */
export async function run(program: Program, seed: number, onDetach?: () => void): Promise<Outcome> {
  const lines: string[] = [];
  let isDetached = false;
  const detach = (value: boolean): void => {
    isDetached = value;
    if (value) onDetach?.();
  };
  const start = (): Promise<void> => program((line) => lines.push(line), detach) as Promise<void>;
  try {
    await simulate(seed, start, { maxSteps: MAX_STEPS, leaks: "abandon" });
    return { lines, failure: "", failedAt: [] };
  } catch (error) {
    // As in Node, a program without `main` simply exits when nothing is left to run.
    if (isDetached && error instanceof DeadlockError) return { lines, failure: "", failedAt: [] };
    const line = lineOf((error as Error).cause);
    return {
      lines,
      failure: describeFailure(error as Error),
      failedAt: line === undefined ? [] : [line],
    };
  }
}

/** Runs `program` once and records it. */
export async function record(program: Program, seed: number): Promise<Recorded> {
  const recorder = new Recorder();
  const stop = observe(recorder);
  try {
    const outcome = await run(program, seed, () => recorder.endRow(0));
    return { seed, ...withWaitingLines(outcome, recorder), ...recorder.finish() };
  } finally {
    stop();
  }
}

/** Adds to a deadlock report the line at which each goroutine waits, which the library can find only in Node. */
function withWaitingLines(outcome: Outcome, recorder: Recorder): Outcome {
  const failedAt = new Set(outcome.failedAt);
  const failure = outcome.failure.replace(/^goroutine (\d+) \[.*/gm, (heading, id: string) => {
    const line = recorder.waitingLine(Number(id));
    if (line === undefined) return heading;
    failedAt.add(line);
    return `${heading}\n    at line ${line}`;
  });
  return { ...outcome, failure, failedAt: [...failedAt] };
}

/** The full report of a deadlock, or the name and message of another error. */
function describeFailure(error: Error): string {
  if (error.name === "DeadlockError") {
    // Leaves out the hints in parentheses, which apply only to terminals.
    const paragraphs = error.message.split("\n\n").filter((text) => !text.startsWith("("));
    return paragraphs.join("\n\n");
  }
  const thrown = error.name === "PanicError" && error.cause instanceof Error ? error.cause : error;
  return `${thrown.name}: ${thrown.message.split("\n")[0]}`;
}

class Recorder implements Observer {
  readonly #rows: Map<number, number> = new Map();
  readonly #names: string[] = [];
  readonly #times: number[] = [];
  readonly #ran: number[] = [];
  readonly #ended: number[] = [];
  readonly #stretches: Stretch[] = [];
  readonly #passes: Pass[] = [];
  /** The current stretch of each row. */
  readonly #current: Map<number, Stretch> = new Map();
  /** The sender and step of each buffered value, by channel. */
  readonly #buffers: Map<object, { readonly row: number; readonly step: number }[]> = new Map();
  /** The stack of each parked goroutine, by its id. */
  readonly #parkedAt: Map<number, Error> = new Map();

  started(goroutine: GoroutineInfo): void {
    this.#become(this.#rowOf(goroutine), "ready", "ready");
  }

  stepped(goroutine: GoroutineInfo | null): void {
    this.#times.push(now());
    const row = goroutine === null ? -1 : this.#rowOf(goroutine);
    this.#ran.push(row);
    if (row >= 0) this.#become(row, "ready", "ready");
  }

  parked({ goroutine, reason }: WaitInfo): void {
    if (goroutine === null) return;
    this.#become(this.#rowOf(goroutine), doingOf(reason), reason);
    this.#parkedAt.set(goroutine.id, new Error("parked"));
  }

  woken({ goroutine }: WaitInfo): void {
    if (goroutine === null) return;
    this.#become(this.#rowOf(goroutine), "ready", "ready");
    this.#parkedAt.delete(goroutine.id);
  }

  /** The line of the program at which a goroutine is parked, if its stack names one. */
  waitingLine(id: number): number | undefined {
    return lineOf(this.#parkedAt.get(id));
  }

  ended(goroutine: GoroutineInfo): void {
    this.endRow(this.#rowOf(goroutine));
  }

  endRow(row: number): void {
    this.#close(row);
    this.#ended[row] = this.#step;
  }

  passed({ channel, from, to, value }: Passage): void {
    const step = this.#step;
    const buffer = this.#buffers.get(channel) ?? [];
    this.#buffers.set(channel, buffer);
    const sent =
      from === "buffer" ? buffer.shift() : { row: from === null ? -1 : this.#rowOf(from), step };
    if (sent === undefined) return;
    if (to === "buffer") buffer.push(sent);
    else if (to !== null && sent.row >= 0) {
      const text = shortened(value);
      const [sentAt, receivedAt] = [sent.step, step];
      this.#passes.push({ from: sent.row, sentAt, to: this.#rowOf(to), receivedAt, text });
    }
  }

  finish(): Omit<Recorded, "seed" | keyof Outcome> {
    // Show the final state for one more step.
    for (const row of this.#current.keys()) this.#close(row, this.#step + 1);
    return {
      goroutines: this.#names,
      times: this.#times,
      ran: this.#ran,
      ended: this.#names.map((_, row) => this.#ended[row] ?? 0),
      stretches: this.#stretches,
      passes: this.#passes,
    };
  }

  get #step(): number {
    return this.#times.length;
  }

  #rowOf({ id, name }: GoroutineInfo): number {
    let row = this.#rows.get(id);
    if (row === undefined) {
      row = this.#names.length;
      this.#rows.set(id, row);
      const named = name === "anonymous" ? `goroutine ${id}` : name;
      this.#names.push(row === 0 ? "main" : named);
    }
    return row;
  }

  #become(row: number, doing: Doing, reason: string): void {
    const current = this.#current.get(row);
    if (current?.doing === doing && current.reason === reason) return;
    this.#close(row);
    this.#current.set(row, { row, from: this.#step, to: this.#step, doing, reason });
  }

  #close(row: number, step = this.#step): void {
    const current = this.#current.get(row);
    this.#current.delete(row);
    if (current === undefined || current.from === step) return;
    current.to = step;
    this.#stretches.push(current);
  }
}

function doingOf(reason: string): Doing {
  if (reason.startsWith("chan ")) return "channel";
  if (reason === "select") return "select";
  return reason === "sleep" ? "sleep" : "lock";
}

const LONGEST_TEXT = 12;

/** A value shortened to fit beside an arrow; for an object, its primitive property values. */
function shortened(value: unknown): string {
  const parts = typeof value === "object" && value !== null ? Object.values(value) : [value];
  const plain = parts.filter((part) => typeof part !== "object" || part === null);
  const text = plain.map(String).join(", ");
  return text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT - 1)}…` : text;
}
