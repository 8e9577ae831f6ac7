/**
 * The recorded run of one cluster, with its state at any time.
 *
 * Invariant: after a new action, the old run is shown until the new one has caught up, so that nothing flickers.
 */

import type { Action } from "./actions.ts";
import type { Beat, Chunk, Flight, Moment, Style, Unanswered } from "./recording.ts";
import type { Report, WorkerRequest } from "./worker.ts";

/** A beat with the number of steps and lock acquisitions of its node so far. */
export interface CountedBeat extends Beat {
  readonly runs: number;
  readonly locks: number;
}

/** The longest time that a message takes. */
const LONGEST_FLIGHT_MS = 130;
/** The time that a lost message stays visible. */
const FADING_MS = 12;

class Recording {
  untilMs = 0;
  readonly moments: Moment[][] = [];
  readonly beats: CountedBeat[][] = [];
  readonly flights: Flight[] = [];
  readonly unanswered: Unanswered[] = [];

  take(chunk: Chunk): void {
    for (const moment of chunk.moments) listOf(this.moments, moment.node).push(moment);
    for (const beat of chunk.beats) {
      const all = listOf(this.beats, beat.node);
      const last = all.at(-1);
      const runs = (last?.runs ?? 0) + (beat.ran ? 1 : 0);
      const locks = (last?.locks ?? 0) + (beat.ran && beat.locked ? 1 : 0);
      all.push({ ...beat, runs, locks });
    }
    for (const flight of chunk.flights) this.flights[flight.id] = flight;
    for (const { id, ms, arrived } of chunk.landings) {
      const flight = this.flights[id];
      if (flight === undefined) continue;
      if (arrived) flight.arrivesMs = ms;
      else flight.goneMs = ms;
    }
    this.unanswered.push(...chunk.unanswered);
    this.untilMs = chunk.untilMs;
  }
}

function listOf<T>(lists: T[][], node: number): T[] {
  lists[node] ??= [];
  return lists[node];
}

export interface HistoryOptions {
  readonly style: Style;
  readonly worker: Worker;
  /** The time shown on the page. */
  readonly nowMs: () => number;
  readonly changed: () => void;
  readonly failed: (message: string) => void;
}

export class History {
  readonly style: Style;
  readonly #options: HistoryOptions;
  #shown = new Recording();
  /** The new run, until it has caught up. */
  #pending: Recording | null = null;
  #run = 0;
  #wantedMs = 0;

  constructor(options: HistoryOptions) {
    this.style = options.style;
    this.#options = options;
    options.worker.onmessage = ({ data }: MessageEvent<Report>) => {
      if (data.run !== this.#run) return;
      if ("failure" in data) options.failed(data.failure);
      else this.#take(data.chunk);
    };
  }

  beatsOf(node: number): readonly CountedBeat[] {
    return this.#shown.beats[node] ?? [];
  }

  moments(): Moment[] {
    return this.#shown.moments.flat();
  }

  get flights(): readonly Flight[] {
    return this.#shown.flights;
  }

  get unanswered(): readonly Unanswered[] {
    return this.#shown.unanswered;
  }

  /** The end of the computed run; 0 until a new run has caught up. */
  get untilMs(): number {
    return this.#pending === null ? this.#shown.untilMs : 0;
  }

  /** Starts a new run. */
  start(seed: number, actions: readonly Action[], untilMs: number): void {
    this.#pending = new Recording();
    this.#wantedMs = untilMs;
    this.#order({ run: ++this.#run, style: this.style, seed, actions, untilMs });
  }

  /** Continues the run at least until then. */
  want(untilMs: number): void {
    if (untilMs <= this.#wantedMs) return;
    this.#wantedMs = untilMs + 500;
    this.#order({ untilMs: this.#wantedMs });
  }

  #order(order: WorkerRequest): void {
    this.#options.worker.postMessage(order);
  }

  #take(chunk: Chunk): void {
    const pending = this.#pending;
    (pending ?? this.#shown).take(chunk);
    if (pending !== null && pending.untilMs > this.#options.nowMs()) {
      this.#shown = pending;
      this.#pending = null;
    }
    this.#options.changed();
  }

  /** The state of a node at `ms`. */
  at(node: number, ms: number): Moment | undefined {
    const all = this.#shown.moments[node] ?? [];
    return all[countWhile(all, ({ t }) => t <= ms) - 1];
  }

  /** The messages in flight at `ms`. */
  *inAir(ms: number): Generator<Flight> {
    const { flights } = this;
    for (let i = sentUntil(flights, ms) - 1; i >= 0; i--) {
      const flight = flights[i];
      if (flight === undefined || flight.sentMs < ms - LONGEST_FLIGHT_MS) return;
      if (ms < (flight.goneMs === undefined ? flight.arrivesMs : flight.goneMs + FADING_MS)) {
        yield flight;
      }
    }
  }
}

/** The number of messages sent until `ms`. */
export function sentUntil(flights: readonly Flight[], ms: number): number {
  return countWhile(flights, ({ sentMs }) => sentMs <= ms);
}

/** The number of beats before `ms`, and at `ms` up to `lastStep`. */
export function beatsUntil(beats: readonly Beat[], ms: number, lastStep: number): number {
  return countWhile(beats, ({ t, step }) => t < ms || (t === ms && step <= lastStep));
}

/** The number of items that are past, in a list that has those first. */
function countWhile<T>(all: readonly T[], isPast: (one: T) => boolean): number {
  let [low, high] = [0, all.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isPast(all[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The time until which both runs sent the same messages at the same instants. */
export function sameUntilMs(one: History, other: History): number {
  const untilMs = Math.min(one.untilMs, other.untilMs);
  const [mine, theirs] = [one, other].map(({ flights }) =>
    flights
      .filter(({ sentMs }) => sentMs < untilMs)
      .map(({ sentMs, from, to, kind }) => ({ sentMs, key: `${sentMs} ${from} ${to} ${kind}` }))
      .sort((a, b) => a.sentMs - b.sentMs || (a.key < b.key ? -1 : 1)),
  ) as [{ sentMs: number; key: string }[], { sentMs: number; key: string }[]];
  const differs = mine.findIndex(({ key }, i) => key !== theirs[i]?.key);
  return differs === -1 ? untilMs : (mine[differs]?.sentMs ?? untilMs);
}
