/** The end of one run of a program, and the outcome for which it counts. */

/** The start of the line above an error that has ended a thread. */
export const THREAD_FAILED = "Exception in thread ";

/** The start of a doubt that is a plain mistake, in Node as well. */
export const LACKS_IMPORT = "has not imported";

/** The fields of `BrowserProcess` that say how a run has ended. */
export interface Ending {
  readonly lines: readonly string[];
  readonly failure: string;
  readonly isStopped: boolean;
  /** False if Node could not have run the program like this. */
  readonly isFaithful?: boolean;
}

/** Returns the output with the first line of the failure; undefined if the run has no outcome. */
export function textOf({ lines, failure, isStopped, isFaithful }: Ending): string | undefined {
  if (isFaithful === false || isStopped) return undefined;
  return [...lines, ...(failure === "" ? [] : failure.split("\n", 1))].join("\n");
}

export function hasFailed({ lines, failure }: Ending): boolean {
  return failure !== "" || lines.some((line) => line.startsWith(THREAD_FAILED));
}
