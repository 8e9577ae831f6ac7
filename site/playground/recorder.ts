/**
 * Records what each goroutine does at each step of a run.
 *
 * Invariant: the first row shows the module's top level, and then `main` if there is one.
 */

import type { GoroutineInfo, Observer, Passage, WaitInfo } from "../../src/observe/index.ts";
import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { mainActivity } from "../../src/threading/identity.ts";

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

/** A step that has ended because its goroutine was preempted. */
export interface Preempted {
  readonly step: number;
  /** The words for that kind of preemption, such as "preempted in a loop". */
  readonly what: string;
  readonly line: number;
}

export interface Timeline {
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
  readonly preemptions: readonly Preempted[];
}

export class Recorder implements Observer {
  // The top level takes the first step, of which observers are not told.
  readonly #rows: Map<number, number> = new Map([[mainActivity.id, 0]]);
  readonly #names: string[] = ["main"];
  readonly #times: number[] = [0];
  readonly #ran: number[] = [0];
  readonly #ended: number[] = [0];
  readonly #preemptions: Preempted[] = [];
  readonly #stretches: Stretch[] = [];
  readonly #passes: Pass[] = [];
  /** The current stretch of each row. */
  readonly #current: Map<number, Stretch> = new Map();
  /** The sender and step of each buffered value, by channel. */
  readonly #buffers: Map<object, { readonly row: number; readonly step: number }[]> = new Map();
  #hasMain = false;

  constructor() {
    this.#become(0, "ready", "ready");
  }

  started(goroutine: GoroutineInfo): void {
    this.#become(this.#rowOf(goroutine), "ready", "ready");
  }

  stepped(goroutine: GoroutineInfo | null): void {
    this.#times.push(monotonicNow());
    const row = goroutine === null ? -1 : this.#rowOf(goroutine);
    this.#ran.push(row);
    if (row >= 0) this.#become(row, "ready", "ready");
  }

  parked({ goroutine, reason }: WaitInfo): void {
    if (goroutine !== null) this.#become(this.#rowOf(goroutine), doingOf(reason), reason);
  }

  woken(wait: WaitInfo): void {
    if (wait.goroutine !== null) this.#become(this.#rowOf(wait.goroutine), "ready", "ready");
  }

  ended(goroutine: GoroutineInfo): void {
    // After its function, the main thread still waits for the other threads.
    if (goroutine.id !== mainActivity.id) this.#endRow(this.#rowOf(goroutine));
  }

  mainEnded(): void {
    this.#endRow(0);
  }

  preempted(what: string, line: number): void {
    this.#preemptions.push({ step: this.#step, what, line });
  }

  #endRow(row: number): void {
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

  finish(): Timeline {
    // Show the final state for one more step.
    for (const row of this.#current.keys()) this.#close(row, this.#step + 1);
    return {
      goroutines: this.#names,
      times: this.#times,
      ran: this.#ran,
      ended: this.#ended,
      stretches: this.#stretches,
      passes: this.#passes,
      preemptions: this.#preemptions,
    };
  }

  get #step(): number {
    return this.#times.length;
  }

  #rowOf({ id, name }: GoroutineInfo): number {
    let row = this.#rows.get(id);
    if (row === undefined) {
      const isMain = name === "main" && !this.#hasMain;
      this.#hasMain ||= isMain;
      row = isMain ? 0 : this.#names.length;
      this.#rows.set(id, row);
      this.#names[row] = name === "anonymous" ? `goroutine ${id}` : name;
      this.#ended[row] = 0;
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
