/** The lines of JSON between the command and the process in which it runs a program (child.ts). */

/** For each step that a run may take, its loops may have this many iterations without time passing. */
export const ITERATIONS_PER_STEP = 250;

/** Together with a seed, these decide a run. */
export interface Settings {
  /** Absolute. */
  readonly path: string;
  /** The program's own arguments. */
  readonly args?: readonly string[] | undefined;
  readonly maxSteps: number;
  /** As for `simulate`. */
  readonly stepMs?: number | undefined;
  /** The virtual time at which a run ends, and passes. */
  readonly forMs?: number | undefined;
  /** True to switch goroutines where there is no await too. */
  readonly preempts?: boolean | undefined;
}

/** Asks for one run. */
export interface Request {
  readonly seed: number;
  /** True to record the line of each wait and loop, which is slow. */
  readonly locates: boolean;
  readonly hasSteps: boolean;
}

export interface Failure {
  /** A stopped run has reached a limit. In Node, the program would go on. */
  readonly verdict: "failed" | "stopped";
  readonly text: string;
  /** The same for all failures that have the same error at the same place. */
  readonly key: string;
  /** The first line of the error and of each cause. Such failures may differ here. */
  readonly messages?: readonly string[];
  /** True if the program has set its status without an error, so that only its output tells why. */
  readonly isToldByOutput?: boolean;
}

/** The texts of one failure may differ in their numbers. */
export function withoutNumbers(text: string): string {
  return text.replace(/-?\d[\d.]*/g, "0");
}

export interface Ending {
  /** The program's output. */
  readonly lines: readonly string[];
  /** The first failure. Its text goes on with any later ones. */
  readonly failure?: Failure | undefined;
  /** Each step and each line of output, if they were requested. */
  readonly steps: readonly string[];
}

export interface Reply extends Ending {
  /** The reason why the program cannot be explored. */
  readonly refusal?: string | undefined;
  /** The places of the plain functions (notes.ts) in the files that no earlier run has loaded. */
  readonly plainFunctions: readonly string[];
  /** False if the next run needs a new child. */
  readonly isClean: boolean;
}
