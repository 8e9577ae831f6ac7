/** Diagnostics for an `apply` that breaks the contract of a state machine. */

import { warnOnce } from "../../runtime/options.ts";

const THREW = "Raft: the state machine's apply threw at log index";
const NOT_A_BUFFER =
  "It is a plain Uint8Array even if a Buffer was proposed, so decode text with TextDecoder. ";

/** Warns once per process if `answer` is a promise. */
export function warnIfAsync(answer: unknown): void {
  if (typeof (answer as Partial<PromiseLike<unknown>> | undefined)?.then !== "function") return;
  warnOnce(
    "Raft: the state machine's apply returned a promise, but must be synchronous. The node does not wait for it, " +
      "so a snapshot can lose an acknowledged write. Update the state before apply returns, and do asynchronous " +
      "work before or after propose.",
    "GOROUTINE_KIT_ASYNC_APPLY",
  );
}

/**
 * Adds the log index and the remedy to the stack of `error`, which is not wrapped because callers of `ended` test its
 * class and message. Also emits them as a warning, since not every thrown value has a stack.
 */
export function explainThrow(error: unknown, index: number, isPlainCopy: boolean): void {
  const note =
    `${THREW} ${index}, so the node has stopped. The command is committed and is replayed after every restart. ` +
    (isPlainCopy ? NOT_A_BUFFER : "") +
    "Change apply to return a refusal as its answer instead of throwing, then restart the nodes with their data.";
  warnOnce(note, "GOROUTINE_KIT_APPLY_THREW");
  if (!(error instanceof Error) || typeof error.stack !== "string") return;
  // Several nodes in one process may throw the same object.
  const [original] = error.stack.split(`\n${THREW}`);
  Reflect.set(error, "stack", `${original}\n${note}`);
}
