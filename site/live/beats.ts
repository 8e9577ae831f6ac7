/**
 * The live page shows what each goroutine or thread of a Raft node is doing. This file records that from the
 * scheduler's events, as beats. A beat is one step of a goroutine, or a change of its state that another goroutine
 * caused. It says what the goroutine waited for, what it does next, and whether it holds the lock.
 *
 * Invariant: goroutines are assigned to nodes by name, such as `node 3: writer`.
 */

import type { GoroutineInfo, Observer, WaitInfo } from "../../src/observe/index.ts";
import { postponedAt, postponedCount } from "../../src/runtime/scheduler/scheduler.ts";
import { Waiter } from "../../src/runtime/scheduler/waiter.ts";
import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { Held } from "../../src/threading/lockable.ts";
import type { Beat } from "./recording.ts";

interface Routine {
  readonly node: number;
  readonly name: string;
}

const NAME = /^node (\d+): (\w+)/;

/** A thread that resumes from one of these holds the lock. */
const WITH_LOCK = new Set(["Lock.acquire", "Condition.wait"]);

export class BeatRecorder implements Observer {
  #beats: Beat[] = [];
  #step = 0;
  #stepping: Beat | null = null;
  readonly #routines: Map<number, Routine | null> = new Map();
  /** For each goroutine that has been woken but has not run yet, the reason of the wait that ended. */
  readonly #awake: Map<number, string> = new Map();
  #running: GoroutineInfo | null = null;

  /** Returns all beats recorded since the last call. */
  take(): readonly Beat[] {
    const beats = this.#beats;
    this.#beats = [];
    return beats;
  }

  /** Records that the running thread holds the lock. The scheduler has no event for a lock that is taken without an `await`. */
  markLocked(): void {
    if (this.#stepping !== null) this.#stepping.locked = true;
  }

  parked({ goroutine, reason, on }: WaitInfo): void {
    const routine = this.#routineOf(goroutine);
    if (routine === null) return;
    // The description of a case begins with its name.
    const cases = reason === "select" ? on.map((text) => text.replace(/:.*/, "")) : null;
    this.#recordTransition(routine, reason, cases, false);
  }

  woken({ goroutine, reason }: WaitInfo, value: unknown): void {
    const routine = this.#routineOf(goroutine);
    if (goroutine === null || routine === null) return;
    this.#awake.set(goroutine.id, reason);
    const locked = value instanceof Held || WITH_LOCK.has(reason);
    this.#recordTransition(routine, locked ? "has lock" : "ready", null, locked);
  }

  stepped(goroutine: GoroutineInfo | null): void {
    this.#endStep();
    this.#step++;
    this.#running = goroutine;
    const routine = this.#routineOf(goroutine);
    if (goroutine === null || routine === null) return;
    const reason = this.#awake.get(goroutine.id) ?? "";
    const value = readyValue(goroutine);
    this.#awake.delete(goroutine.id);
    const event = reason === "select" ? eventOf(value) : null;
    this.#stepping = {
      ...this.#beatOf(routine),
      waited: reason,
      fired: event?.case ?? "",
      message: messageOf(event === null ? value : event.value),
      next: "ended",
      locked: value instanceof Held || WITH_LOCK.has(reason),
      ran: true,
    };
    this.#beats.push(this.#stepping);
  }

  /**
   * Completes the beat of the step that just ran. A beat starts with `next` set to "ended", and `parked` corrects
   * that. But an operation that completes at once does not park, so this checks whether the goroutine is ready again,
   * perhaps with the lock.
   */
  #endStep(): void {
    if (this.#stepping?.next === "ended" && this.#running !== null) {
      const value = readyValue(this.#running);
      if (value !== undefined) this.#stepping.next = value instanceof Held ? "has lock" : "ready";
    }
    this.#stepping = null;
  }

  /** Records a change of state, caused by the goroutine's own step or by another's. */
  #recordTransition(
    routine: Routine,
    next: string,
    cases: readonly string[] | null,
    locked: boolean,
  ): void {
    const stepping = this.#stepping;
    if (stepping?.node === routine.node && stepping.name === routine.name) {
      stepping.next = next;
      stepping.cases = cases;
    } else this.#beats.push({ ...this.#beatOf(routine), next, cases, locked });
  }

  #beatOf({ node, name }: Routine): Beat {
    return {
      t: monotonicNow(),
      step: this.#step,
      node,
      name,
      waited: "",
      fired: "",
      message: null,
      next: "",
      cases: null,
      locked: false,
      ran: false,
    };
  }

  #routineOf(goroutine: GoroutineInfo | null): Routine | null {
    if (goroutine === null) return null;
    const { id, name } = goroutine;
    let routine = this.#routines.get(id);
    if (routine === undefined) {
      const [, node, what] = NAME.exec(name) ?? [];
      routine = what === undefined ? null : { node: Number(node), name: what };
      this.#routines.set(id, routine);
    }
    return routine;
  }
}

/** The value with which a ready goroutine will resume; undefined if it is not ready. */
function readyValue(goroutine: GoroutineInfo): unknown {
  for (let i = 0; i < postponedCount(); i++) {
    const w = postponedAt(i);
    if (w instanceof Waiter && w.owner === goroutine) return w.value ?? null;
  }
  return undefined;
}

/** The event returned by a select; null if `value` is not one. */
function eventOf(value: unknown): { readonly case: string; readonly value?: unknown } | null {
  return typeof value === "object" && value !== null && "case" in value
    ? (value as { readonly case: string })
    : null;
}

function messageOf(value: unknown): Beat["message"] {
  if (typeof value !== "object" || value === null) return null;
  const { kind, from } = value as { readonly kind?: unknown; readonly from?: unknown };
  return typeof kind === "string" && typeof from === "number" ? { kind, from } : null;
}
