/**
 * The errors of simulations. All name the seed, since it reproduces the failure: the same program with the same seed
 * runs the same way.
 */

import { asDeadlocked, deadlockMessage, type Snapshot } from "../../runtime/diagnostics/report.ts";
import { mustBe, mustBeInteger } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { textOf, wrappedLines } from "../../runtime/errors/error-text.ts";
import { dumpOfRun } from "./dump.ts";
import { STRAY_WAITS } from "./hints.ts";
import { type Origin, replay } from "./origin.ts";

const SAVED_TIMERS =
  'A timer function that was saved before the run stays real. If a package saves one at its import, as bluebird does, import it with preload(() => import("package")).';
const TIMERS_OF_NODE =
  "Node's util.debounce and util.throttle always use real timers, so replace them with a version that calls setTimeout.";

/** A simulation could not continue. */
export abstract class SimulationError extends Error {
  /** The seed of the run; 0 for all runs of `exploreAll`. */
  readonly seed: number;
  /** All goroutines and their waits. */
  readonly dump: string;

  /** @internal */
  constructor(origin: Origin, what: string, dump: string, options?: ErrorOptions) {
    super([what, dump, `(${replay(origin)})`].filter(Boolean).join("\n\n"), options);
    this.seed = typeof origin === "number" ? origin : 0;
    this.dump = dump;
  }
}

/** All goroutines wait, and no timer is left that could wake one. */
export class DeadlockError extends SimulationError {
  override readonly name = "DeadlockError";
  /** @internal */
  constructor(
    origin: Origin,
    goroutines: Snapshot,
    requests: readonly string[] = [],
    shared?: string,
  ) {
    const pending =
      requests.length === 0 ? ` ${SAVED_TIMERS}` : `\n${pendingText(requests, shared)}`;
    const hint = notParkedText(goroutines);
    const hints = hint === "" && requests.length === 0 ? "" : `${hint}${pending}`;
    super(origin, `${deadlockMessage(goroutines)}${hints}`, dumpOfRun(asDeadlocked(goroutines)));
  }
}

function notParkedText(all: Snapshot): string {
  const { goroutines } = all;
  const silent = goroutines.filter((g) => g.waits.length === 0).map((g) => `${g.id} (${g.name})`);
  if (silent.length === 0 || all.unattributed.length >= silent.length) return "";
  return `\nNot parked: goroutine ${silent.join(", ")}. It awaits a promise that no goroutine settles, or real I/O (fetch, a file, a real timer, import() through a test runner), which never ends in a simulation. Wrap real I/O in external().`;
}

/** Virtual time would have passed while real I/O was pending; see "Real I/O" in docs/api-testing.md. */
export class RealIOError extends SimulationError {
  override readonly name = "RealIOError";
  /** @internal The kinds of the pending requests, such as "Zlib". */
  readonly kinds: readonly string[];

  /** @internal */
  constructor(origin: Origin, kinds: readonly string[], dump: string, shared?: string) {
    super(origin, pendingText(kinds, shared), dump);
    this.kinds = kinds;
  }
}

/** The requests by which a wait on a shared object listens for other threads and keeps the process alive. */
const OF_SHARED_WAITS = ["Atomics.waitAsync", "Timeout", "Immediate"];

/** @param shared the description of a shared object on which a goroutine waits, if there is one. */
function pendingText(kinds: readonly string[], shared: string | undefined): string {
  if (shared === undefined) return realIOText(kinds);
  const text = `simulate: a goroutine waits on ${shared}. Worker threads can use that object, and they run in real time, so the wait cannot be simulated. In the test, use its counterpart for one thread, such as chan() in place of sharedChan().`;
  const others = kinds.filter((kind) => !OF_SHARED_WAITS.includes(kind));
  return others.length === 0 ? text : `${text}\n${realIOText(others)}`;
}

function realIOText(kinds: readonly string[]): string {
  const isTimer = (kind: string): boolean => kind === "Timeout" || kind === "Immediate";
  const { timers, io } = Object.groupBy(new Set(kinds), (kind) =>
    isTimer(kind) ? "timers" : "io",
  );
  const started = (what: string, some: readonly string[]): string =>
    `simulate: the program has started ${what} (${some.join(", ")}), which never ends in a simulation.`;
  const causes = timers?.includes("Timeout") ? `${TIMERS_OF_NODE} ${SAVED_TIMERS}` : SAVED_TIMERS;
  return [
    io && `${started("real I/O", io)} Wrap it in external(), or replace it with a fake.`,
    timers && `${started("a real timer", timers)} ${causes} To wait in real time, use external().`,
  ]
    .filter(Boolean)
    .join("\n");
}

/** A promise was rejected, and had no handler when nothing was left to run; `cause` is the reason. */
export class UnhandledRejectionError extends SimulationError {
  override readonly name = "UnhandledRejectionError";
  /** @internal */
  constructor(origin: Origin, cause: unknown, dump: string, note?: string, sites = "") {
    const why = note === undefined ? "" : ` (${note})`;
    super(
      origin,
      `unhandled rejection: ${textOf(cause)}${why}${wrappedLines(cause)}${sites}`,
      dump,
      {
        cause,
      },
    );
  }
}

/** A simulation took more steps than `maxSteps`. */
export class StepLimitError extends SimulationError {
  override readonly name = "StepLimitError";
  /** @internal */
  constructor(origin: Origin, maxSteps: number, dump: string, unit: string, note: string) {
    const why = "(maxSteps): a livelock, or too low a limit";
    super(origin, `simulate: no end after ${maxSteps} ${unit} ${why}${note}`, dump);
  }
}

/** A simulation would have taken more virtual time than `maxTimeMs`. */
export class TimeLimitError extends SimulationError {
  override readonly name = "TimeLimitError";
  /** @internal */
  constructor(origin: Origin, maxTimeMs: number, nextMs: number, dump: string) {
    super(
      origin,
      `simulate: no end within ${maxTimeMs} ms of virtual time (maxTimeMs): the next timer is due at ${nextMs} ms`,
      dump,
    );
  }
}

/** A simulation woke a goroutine or a loop that was started before it, and which may never run again. */
export class OlderGoroutineError extends SimulationError {
  override readonly name = "OlderGoroutineError";
  /** @internal */
  constructor(origin: Origin, names: readonly string[], dump: string, options?: ErrorOptions) {
    super(
      origin,
      `simulate: the run woke ${names.join(", ")} from outside the simulation. All that a run wakes stops with it, and may never run again. Start it inside the program, or replace it with a fake.`,
      dump,
      options,
    );
  }
}

/** Goroutines that should have ended are still alive, or operations are still blocked. */
export class LeakError extends Error {
  override readonly name = "LeakError";
  /** The goroutines and the waits, with their source lines. */
  readonly dump: string;

  constructor(dump: string, note = "") {
    const what = dump.startsWith(STRAY_WAITS) ? "operations" : "goroutines";
    super(`${what} have leaked (they should have ended):\n\n${dump}${note}`);
    this.dump = dump;
  }
}

/** A seed of `explore` failed; `cause` is the error. */
export class ExploreError extends Error {
  override readonly name = "ExploreError";
  /** The seed that failed; `simulate` with it fails in the same way. */
  readonly seed: number;
  /** The number of seeds that passed before it. */
  readonly passed: number;
  /** The shrunk schedule, for the option `switches` of `simulate`; undefined if the run was not shrunk. */
  readonly switches: string | undefined;

  constructor(
    seed: number,
    passed: number,
    cause: unknown,
    explanation = "",
    switches?: string,
    report: string = textOf(cause),
  ) {
    super(`explore: seed ${seed} failed, after ${passed} that passed\n${report}${explanation}`, {
      cause,
    });
    this.switches = switches;
    this.seed = seed;
    this.passed = passed;
  }
}

/** A schedule of `exploreAll` failed; `cause` is the error. */
export class ScheduleError extends Error {
  override readonly name = "ScheduleError";
  /** The choices of the run. With it as `from`, `exploreAll` begins with the same run. */
  readonly schedule: readonly number[];
  /** The number of schedules that passed before it. */
  readonly passed: number;

  constructor(
    schedule: readonly number[],
    passed: number,
    cause: unknown,
    explanation = "",
    report: string = textOf(cause),
  ) {
    super(`exploreAll: a schedule failed, after ${passed} that passed\n${report}${explanation}`, {
      cause,
    });
    this.schedule = schedule;
    this.passed = passed;
  }
}

/** A program ran differently under the same seed or schedule, or `from` is not a schedule of it. */
export class NotRepeatableError extends Error {
  override readonly name = "NotRepeatableError";
  constructor(difference: string, options?: ErrorOptions) {
    super(
      `${difference}. The program does not replay: it depends on state that an earlier run has left, on random numbers of crypto, or on real I/O. Create all state inside the program, and give external() only calls whose results stay the same. ${SAVED_TIMERS}`,
      options,
    );
  }
}

/** `allBlocked` was called outside a simulation. */
export class NoSimulationError extends Error {
  override readonly name = "NoSimulationError";
  constructor() {
    super("allBlocked: no simulation is running; call it in a program of simulate or explore");
  }
}

/** The seeds given to `explore` are not valid. */
export class SeedsError extends RangeError {
  override readonly name = "SeedsError";
  constructor(seeds: unknown) {
    super(
      mustBe(
        "explore: seeds",
        "a positive integer, or a { from, to } range or an iterable with at least one seed",
        setting(seeds),
      ),
    );
  }
}

/** A simulation was started inside another. */
export class ConcurrentSimulationError extends Error {
  override readonly name = "ConcurrentSimulationError";
  constructor(caller: string, seed: number, running: number) {
    super(
      `${caller}: seed ${seed} cannot start while the simulation of seed ${running} is running: a thread has one clock and one schedule; start it outside the program`,
    );
  }
}

/** `leakCheck` was called in a simulation. */
export class LeakCheckInSimulationError extends Error {
  override readonly name = "LeakCheckInSimulationError";
  constructor() {
    super(
      "leakCheck: in a simulation the event loop does not turn; remove the check, since simulate itself fails a run that leaks",
    );
  }
}

/** A seed is not an integer from 0 to 4,294,967,295, nor one that `explore` has named. */
export class SeedError extends RangeError {
  override readonly name = "SeedError";
  constructor(caller: string, seed: unknown) {
    super(mustBeInteger(`${caller}: seed`, seed, 0, 0xffff_ffff));
  }
}

/** The program to simulate is not a function. */
export class ProgramError extends TypeError {
  override readonly name = "ProgramError";
  constructor(caller: string, program: unknown) {
    super(mustBe(`${caller}: fn`, "a function", program));
  }
}

/** The limit of `randomBelow` is out of range. */
export class RandomLimitError extends RangeError {
  override readonly name = "RandomLimitError";
  constructor(limit: unknown) {
    super(mustBeInteger("randomBelow: limit", limit, 1, 0x8000_0000));
  }
}

/** An option of a simulation is out of range. */
export class OptionError extends RangeError {
  override readonly name = "OptionError";
  constructor(option: string, value: unknown, allowed: string, caller = "simulate") {
    super(mustBe(`${caller}: ${option}`, allowed, setting(value)));
  }
}
