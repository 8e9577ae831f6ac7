/**
 * Converts recorded events to the trace event format, which ui.perfetto.dev and Chrome's about:tracing open: a track
 * for each goroutine with a slice for each wait and for the time between, and an arrow for each value from its sender
 * to its receiver.
 *
 * The format: "Trace Event Format" of the Chromium project. Perfetto reads it more strictly than that text says
 * (`src/trace_processor/importers/json`), hence the invariants:
 * - Events are in the order of time, but for the first slice of a goroutine that was already running.
 * - Slices of a track never overlap: each is a pair of events, and one ends before the next begins. (Perfetto rounds a
 *   slice's duration by itself, and drops a slice that then overlaps another by a nanosecond.)
 * - An arrow begins and ends while a slice of its track is open; it would be dropped otherwise.
 * - All tracks belong to one process, since Perfetto finds the track to name by its number alone.
 */

import type { GoroutineInfo, Passage, WaitInfo } from "../runtime/scheduler/observer.ts";

/** An event as it was recorded, at `ms` of the clock. */
export type FlightEvent = { readonly ms: number } & (
  | { readonly kind: "started" | "ended" | "panicked"; readonly what: GoroutineInfo }
  | { readonly kind: "parked" | "woken" | "failed"; readonly what: WaitInfo }
  | { readonly kind: "passed"; readonly what: Omit<Passage, "value"> }
);

/** An event of the trace event format. */
interface TraceEvent {
  readonly name: string;
  /** M: metadata; B, E: a slice begins, ends; b, e: an asynchronous slice; s, f: an arrow; i: an instant. */
  readonly ph: "M" | "B" | "E" | "b" | "e" | "s" | "f" | "i";
  readonly pid: number;
  /** The track: the goroutine's id. */
  readonly tid: number;
  /** Microseconds since the first event. */
  readonly ts?: number;
  /** Connects the ends of an asynchronous slice or an arrow. */
  readonly id?: number;
  readonly cat?: string;
  /** The arrow ends at the slice that is open, not at the next one. */
  readonly bp?: "e";
  /** The instant belongs to its track. */
  readonly s?: "t";
  readonly args?: Readonly<Record<string, unknown>>;
}

const PROCESS = 1;

/** Converts recorded events, given in their order. */
export function traceOf(events: readonly FlightEvent[]): TraceEvent[] {
  const trace = new Trace(events[0]?.ms ?? 0);
  for (const event of events) trace.add(event);
  return trace.end(events.at(-1)?.ms ?? 0);
}

class Trace {
  readonly #startMs: number;
  readonly #events: TraceEvent[] = [
    { name: "process_name", ph: "M", pid: PROCESS, tid: PROCESS, args: { name: "goroutines" } },
  ];
  readonly #named: Set<number> = new Set();
  /** The name of the open slice of each goroutine. */
  readonly #open: Map<number, string> = new Map();
  /** Waits that are not known to belong to a goroutine: asynchronous slices, by their ids. */
  readonly #unattributed: Map<WaitInfo, number> = new Map();
  /** The arrows of the values in each channel's buffer; null where the sender is not known. */
  readonly #buffered: Map<unknown, (number | null)[]> = new Map();
  #lastId = 0;

  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  add({ ms, kind, what }: FlightEvent): void {
    switch (kind) {
      case "started":
        this.#begin(what, "runs", ms);
        break;
      case "ended":
        this.#finish(what.id, ms);
        break;
      case "panicked":
        this.#push("panic", "i", what.id, ms, { s: "t" });
        break;
      case "parked":
        this.#park(what, ms);
        break;
      case "woken":
      case "failed":
        this.#wake(what, kind === "failed", ms);
        break;
      case "passed":
        this.#pass(what, ms);
    }
  }

  /** Closes the slices that are still open. */
  end(ms: number): TraceEvent[] {
    for (const id of [...this.#open.keys()]) this.#finish(id, ms);
    for (const wait of [...this.#unattributed.keys()]) this.#wake(wait, false, ms);
    return this.#events;
  }

  #push(
    name: string,
    ph: TraceEvent["ph"],
    tid: number,
    ms: number,
    more: Partial<TraceEvent> = {},
  ): void {
    const ts = Math.round((ms - this.#startMs) * 1e6) / 1000;
    this.#events.push({ name, ph, pid: PROCESS, tid, ts, ...more });
  }

  #begin(g: GoroutineInfo, name: string, ms: number, on: readonly string[] = []): void {
    if (!this.#named.has(g.id)) {
      this.#named.add(g.id);
      const args = { name: `${g.name} ${g.id}` };
      this.#events.push({ name: "thread_name", ph: "M", pid: PROCESS, tid: g.id, args });
    }
    this.#finish(g.id, ms);
    this.#open.set(g.id, name);
    this.#push(name, "B", g.id, ms, on.length === 0 ? {} : { args: { on: on.join(", ") } });
  }

  #finish(id: number, ms: number): void {
    const name = this.#open.get(id);
    if (name === undefined) return;
    this.#open.delete(id);
    this.#push(name, "E", id, ms);
  }

  /**
   * If the recording lacks the event that began the current slice of `g`, opens that slice at the start of the trace.
   */
  #requireOpen(g: GoroutineInfo, name: string, on?: readonly string[]): void {
    if (!this.#open.has(g.id)) this.#begin(g, name, this.#startMs, on);
  }

  #park(wait: WaitInfo, ms: number): void {
    const { goroutine, reason, on } = wait;
    if (goroutine !== null) {
      this.#begin(goroutine, reason, ms, on);
      return;
    }
    const id = ++this.#lastId;
    this.#unattributed.set(wait, id);
    this.#push(reason, "b", PROCESS, ms, { cat: "wait", id, args: { on: on.join(", ") } });
  }

  #wake(wait: WaitInfo, failed: boolean, ms: number): void {
    const { goroutine, reason, on } = wait;
    if (goroutine !== null) {
      this.#requireOpen(goroutine, reason, on);
      this.#begin(goroutine, "runs", ms);
      if (failed) this.#push(`${reason} broken off`, "i", goroutine.id, ms, { s: "t" });
      return;
    }
    const id = this.#unattributed.get(wait);
    if (id === undefined) return;
    this.#unattributed.delete(wait);
    this.#push(reason, "e", PROCESS, ms, { cat: "wait", id, args: { failed } });
  }

  #pass({ channel, from, to }: Omit<Passage, "value">, ms: number): void {
    const name = channel.describe();
    let arrow: number | null | undefined = null;
    if (from === "buffer") arrow = this.#buffered.get(channel)?.shift();
    else if (from !== null) {
      arrow = ++this.#lastId;
      this.#requireOpen(from, "runs");
      this.#push(name, "s", from.id, ms, { cat: "value", id: arrow });
    }
    if (to === "buffer") this.#buffered.getOrInsert(channel, []).push(arrow ?? null);
    else if (to !== null && typeof arrow === "number") {
      this.#requireOpen(to, "runs");
      this.#push(name, "f", to.id, ms, { cat: "value", id: arrow, bp: "e" });
    }
  }
}
