// Injects a fault at a chosen step of the library. A *step* is one call of `Atomics`, named by its thread and its stack.
// Threads affect each other only at such calls, so these are the places where timing can matter.
//
// The library runs unchanged: each thread replaces the methods of `Atomics` instead.

import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

/**
 * - "pause": the thread waits until the others have done all that they can.
 * - "crash": the worker dies on the spot, as if it had run out of memory.
 * - "cancel", "shutdown": the worker waits while the program cancels its calls, or shuts the pool down.
 */
export type Fault = "pause" | "crash" | "cancel" | "shutdown";

/** A run of a scenario with a fault at each of the steps. Without a fault, the run records its steps instead. */
export interface Trial {
  readonly scenario: string;
  readonly fault?: Fault;
  readonly steps: readonly string[];
}

/** The real methods, for the test's own use. */
export const atomics = Object.defineProperties(
  {},
  Object.getOwnPropertyDescriptors(Atomics),
) as typeof Atomics;

const MAX_WORKERS = 32;
const MAX_STEPS = 4096;
const LOG_BYTES = 2 ** 22;

// The words that the threads of a trial share.
const PROGRESS = 0;
const NEVER_SET = 1;
const LOG_LENGTH = 2;
/** The number of the worker that has reached a step at which it is to end. */
export const VICTIM = 3;
/** Set once the main thread has reacted to that. */
export const REACTED = 4;
/** For each worker, 1 until it first waits. */
export const IS_BOOTING = 8;
/** For each worker, 1 once it has told the pool that it is ready. */
export const IS_READY = IS_BOOTING + MAX_WORKERS;
/** For each worker, the number of internal locks that it holds. */
export const LOCKS = IS_READY + MAX_WORKERS;
/** For each of the trial's steps, 1 once it has been reached. */
const REACHED = LOCKS + MAX_WORKERS;

/** The others count as settled once they have taken no lock for this long. It spans two of the pool's checks. */
const QUIET_MS = 24;
const NAP_MS = 4;
/** A worker that stays inside an internal lock for a second is terminated there, so its pauses are much shorter. */
const LONGEST_PAUSE_MS = isMainThread ? 2000 : 150;

export class Probe {
  readonly trial: Trial;
  readonly words: Int32Array;
  /** Words for the jobs to report to the scenario, and the other way round. */
  readonly marks: Int32Array;
  readonly log: Uint8Array;
  /** The number of this worker within the trial, from 1; 0 on the main thread. */
  worker = 0;
  /** If true, this thread's event loop learns of a wake-up only after other events, such as a worker's exit. */
  wakesLate = false;
  readonly #recorded = new Set<string>();
  readonly #locks = new Set<unknown>();
  #ownLockWord = 0;
  #targets: Map<string, number> | undefined;
  #lastLoad: unknown;
  #repeats = 0;

  constructor(trial: Trial, shared?: Probe) {
    const words = (length: number) => new Int32Array(new SharedArrayBuffer(4 * length));
    this.trial = trial;
    this.words = shared?.words ?? words(REACHED + MAX_STEPS);
    this.marks = shared?.marks ?? words(256);
    this.log = shared?.log ?? new Uint8Array(new SharedArrayBuffer(trial.fault ? 0 : LOG_BYTES));
  }

  get recordedSteps(): string[] {
    const text = Buffer.from(this.log.slice(0, this.words[LOG_LENGTH])).toString();
    return text.split("\n").slice(0, -1);
  }

  get reachedSteps(): string[] {
    return this.trial.steps.filter((_, index) => this.words[REACHED + index] === 1);
  }

  /** @param threadNumber the number by which the library knows this thread. */
  becomeWorker(worker: number, threadNumber: number): void {
    this.worker = worker;
    this.#ownLockWord = threadNumber << 1;
  }

  /** Performs one call of `Atomics`. */
  step(name: string, perform: () => unknown, [, index, expected, replacement]: unknown[]): unknown {
    // The rest of a spin loop has no steps. Its first loads do, since code may also read one word twice by mistake.
    this.#repeats = name === "load" && index === this.#lastLoad ? this.#repeats + 1 : 0;
    if (this.#repeats > 2) return perform();
    this.#lastLoad = name === "load" ? index : undefined;
    if (name === "compareExchange") atomics.add(this.words, PROGRESS, 1);
    const isPaused = this.#visit(name);
    if (name.startsWith("wait") && index !== 0) this.#set(IS_BOOTING, 0);
    const locks = name === "compareExchange" && expected === 0 && this.#isOwn(replacement);
    // The thread may be terminated at any moment, so count a lock before it is taken, and until after its release.
    if (locks) this.#set(LOCKS, this.#locks.size + 1);
    const result = perform();
    if (locks && result === 0) this.#locks.add(index);
    if (name === "exchange") this.#locks.delete(index);
    this.#set(LOCKS, this.#locks.size);
    return name === "waitAsync" && (isPaused || this.wakesLate) ? late(result) : result;
  }

  #isOwn(lockWord: unknown): boolean {
    return this.worker !== 0 && ((lockWord as number) & ~1) === this.#ownLockWord;
  }

  #set(table: number, value: number): void {
    atomics.store(this.words, table + this.worker, value);
  }

  /** Records the step, or injects the fault if it is due. Returns whether it was. */
  #visit(name: string): boolean {
    const thread = this.worker === 0 ? "main" : `worker ${this.worker}`;
    this.#targets ??= new Map(
      this.trial.steps.flatMap((step, at) => (step.startsWith(`${thread}:`) ? [[step, at]] : [])),
    );
    if (this.trial.fault !== undefined && this.#targets.size === 0) return false;
    const start = `${thread}: Atomics.${name} in `;
    // Taking the stack is slow, so skip it if the method already rules out the only step.
    const [only] = this.#targets.size === 1 ? this.#targets.keys() : [];
    if (only?.startsWith(start) === false && this.words[IS_READY + this.worker] === 1) return false;
    const step = start + callers();
    if (step.includes("listen")) this.#set(IS_READY, 1);
    if (this.trial.fault === undefined) this.#record(step);
    const index = this.#targets.get(step);
    if (index === undefined) return false;
    this.#targets.delete(step);
    atomics.store(this.words, REACHED + index, 1);
    if (this.trial.fault === "pause") this.#pause();
    else this.#end();
    return true;
  }

  #record(step: string): void {
    if (this.#recorded.has(step)) return;
    this.#recorded.add(step);
    const bytes = Buffer.from(`${step}\n`);
    this.log.set(bytes, atomics.add(this.words, LOG_LENGTH, bytes.length));
  }

  #pause(): void {
    const { words } = this;
    const isBooting = () => words.subarray(IS_BOOTING, IS_READY).includes(1);
    for (let [ms, quietMs] = [0, 0]; quietMs < QUIET_MS && ms < LONGEST_PAUSE_MS; ms += NAP_MS) {
      const before = atomics.load(words, PROGRESS);
      atomics.wait(words, NEVER_SET, 0, NAP_MS);
      const isBusy = atomics.load(words, PROGRESS) !== before || (isMainThread && isBooting());
      quietMs = isBusy ? 0 : quietMs + NAP_MS;
    }
  }

  #end(): void {
    atomics.store(this.words, VICTIM, this.worker);
    atomics.notify(this.words, VICTIM);
    if (this.trial.fault === "crash") {
      // Unlike `exit`, this runs no listeners.
      (process as unknown as { reallyExit(status: number): void }).reallyExit(1);
      for (;;);
    }
    // The main thread cannot react while it waits for a lock that this thread holds.
    atomics.wait(this.words, REACTED, 0, LONGEST_PAUSE_MS);
  }
}

function late(wait: unknown): unknown {
  const { async, value } = wait as ReturnType<typeof Atomics.waitAsync>;
  if (!async) return wait;
  const delay = () => new Promise((resolve) => setTimeout(resolve, 2 * QUIET_MS).unref());
  return { async, value: value.then(delay) };
}

/** Names the library's frames by their functions and the lines within these, so that a name survives edits elsewhere. */
function callers(): string {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, {
    prepareStackTrace: (_: Error, sites: unknown) => sites,
    stackTraceLimit: 40,
  });
  const sites = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const lineOf = (site: NodeJS.CallSite) =>
    Number(site.getLineNumber()) - Number(site.getEnclosingLineNumber());
  return sites
    .filter((site) => site.getFileName()?.endsWith("library.js") && !site.isAsync())
    .map((site) => `${site.getFunctionName() ?? ""}+${lineOf(site)}`)
    .join(" < ");
}

const ofParent = getEnvironmentData("probe") as Probe | undefined;
let probe = ofParent && new Probe(ofParent.trial, ofParent);

export function currentProbe(): Probe {
  return probe as Probe;
}

/** Sets the probe of the main thread, and of the workers that it starts from now on. */
export function setProbe(next: Probe | undefined): void {
  probe = next;
  setEnvironmentData("probe", next);
}

export function replaceAtomics(): void {
  for (const name of Object.getOwnPropertyNames(Atomics)) {
    const real = Reflect.get(atomics, name) as (...args: unknown[]) => unknown;
    Reflect.set(Atomics, name, (...args: unknown[]) =>
      probe === undefined ? real(...args) : probe.step(name, () => real(...args), args),
    );
  }
}
