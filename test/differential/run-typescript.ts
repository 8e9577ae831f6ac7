// Runs a program with this package, in a simulation or on the real schedule, and returns its outcome.

import { go, PanicError } from "../../src/index.ts";
import { swapPanicHandler } from "../../src/runtime/goroutines/panic.ts";
import { isIdle } from "../../src/runtime/scheduler/scheduler.ts";
import { DeadlockError, simulate } from "../../src/testing/index.ts";
import { type Outcome, panicked, settled } from "./outcome.ts";
import { instantiate, type Kinds, type Overrides } from "./print-typescript.ts";
import type { Program } from "./program.ts";

/** A compiled program, which can run any number of times. */
export class TypeScriptProgram {
  readonly #goroutines: number;
  readonly #start: ReturnType<typeof instantiate>;

  constructor(program: Program, kinds: Kinds, overrides: Overrides = {}) {
    this.#goroutines = program.goroutines.length;
    this.#start = instantiate(program, kinds, overrides);
  }

  #emptyLogs(): string[][] {
    return Array.from({ length: this.#goroutines }, () => []);
  }

  async simulate(seed: number): Promise<Outcome> {
    const logs = this.#emptyLogs();
    try {
      await simulate(seed, () => this.#start((g, line) => logs[g]?.push(line)).wait());
      return settled("all ended", logs);
    } catch (error) {
      if (error instanceof DeadlockError) return settled("deadlock", logs);
      if (error instanceof PanicError)
        return panicOutcome(nameOfPanicked(error), error.cause, logs);
      throw error;
    }
  }

  /** Runs the program on the real schedule until all goroutines have ended or blocked. */
  async runReal(): Promise<Outcome> {
    const logs = this.#emptyLogs();
    let outcome: Outcome | undefined;
    let ended = false;
    const before = swapPanicHandler((owner, cause) => {
      outcome ??= panicOutcome(owner.name, cause, logs);
    });
    try {
      go(async () => {
        await this.#start((g, line) => logs[g]?.push(line)).wait();
        ended = true;
      });
      // No program uses timers, so goroutines that are idle after a macrotask are blocked forever.
      do await new Promise<void>((resolve) => setImmediate(resolve));
      while (!isIdle());
    } finally {
      swapPanicHandler(before);
    }
    return outcome ?? settled(ended ? "all ended" : "deadlock", logs);
  }
}

function nameOfPanicked({ message }: PanicError): string {
  return /\[goroutine \d+ \((.*?)\)\]/.exec(message)?.[1] ?? "";
}

/** Finds the goroutine by its name: goroutine 3 is the function `g3`. */
function panicOutcome(name: string, cause: unknown, logs: readonly string[][]): Outcome {
  const g = Number(/^g(\d+)$/.exec(name)?.[1]);
  if (Number.isNaN(g) || !(cause instanceof Error)) throw cause;
  return panicked(g, cause.message, logs[g] ?? []);
}
