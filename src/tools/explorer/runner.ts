/**
 * Runs a program in a process of its own (child.ts), so that no mistake in it can hang or crash the command.
 *
 * Invariant: the program runs a thousand times, so Node's permission model keeps it and its
 * packages from writing files, starting processes and using the network.
 */

import { PassThrough } from "node:stream";
import { fileURLToPath } from "node:url";
import { ENDLESS_ADVICE, type Exit, supervise } from "../supervisor/subprocess.ts";
import { SPIN_LIMIT_MS } from "../supervisor/watchdog.ts";
import type { Ending, Reply, Request, Settings } from "./protocol.ts";

const SILENCE_LIMIT_MS = 60_000;
/** The watchdog needs a worker thread. */
const FLAGS = ["--permission", "--allow-fs-read=*", "--allow-worker", "--no-warnings"];
const CHILD = new URL(import.meta.url.endsWith(".ts") ? "child.ts" : "child.js", import.meta.url);

/** The program cannot be explored. The message says why. */
export class Refusal extends Error {}

export class Runner implements AsyncDisposable {
  /** True once a run had to be killed. That takes seconds, so no other should follow. */
  hasKilled = false;
  /** The places of the plain functions (notes.ts) in all files that the runs have loaded. */
  readonly plainFunctions: Set<string> = new Set();
  readonly #settings: Settings;
  #child: { readonly input: PassThrough; readonly exit: Promise<Exit> } | undefined;
  #reply = Promise.withResolvers<Reply>();

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** @throws {Refusal} */
  async run(request: Request): Promise<Ending> {
    const { input, exit } = (this.#child ??= this.#start());
    this.#reply = Promise.withResolvers();
    input.write(`${JSON.stringify(request)}\n`);
    const reply = await Promise.race([this.#reply.promise, exit]);
    if ("cause" in reply) {
      this.hasKilled = true;
      const text = explainExit(reply);
      return { lines: [], steps: [], failure: { verdict: "stopped", text, key: text } };
    }
    if (reply.refusal !== undefined) throw new Refusal(reply.refusal);
    for (const place of reply.plainFunctions) this.plainFunctions.add(place);
    if (!reply.isClean) await this.endChild();
    return reply;
  }

  #start(): { input: PassThrough; exit: Promise<Exit> } {
    const input = new PassThrough();
    const onUpdate = (reply: Reply) => this.#reply.resolve(reply);
    const args = [...FLAGS, fileURLToPath(CHILD), JSON.stringify(this.#settings)];
    return { input, exit: supervise(args, { timeoutMs: SILENCE_LIMIT_MS, input, onUpdate }) };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.endChild();
  }

  /** Ends the child. The next run starts another. */
  async endChild(): Promise<void> {
    this.#child?.input.end();
    await this.#child?.exit;
    this.#child = undefined;
  }
}

/** @throws {Refusal} unless the child has reached a limit. */
function explainExit({ isStuck, isSpinning, isOutOfMemory, cause, stderr }: Exit): string {
  if (isStuck) return `Stopped after it had blocked the thread for ${SILENCE_LIMIT_MS / 1000} s.`;
  if (isSpinning)
    return `Stopped at the limit of ${SPIN_LIMIT_MS / 1000} s of CPU time. ${ENDLESS_ADVICE}`;
  if (isOutOfMemory) return `Stopped when it ran out of memory. ${ENDLESS_ADVICE}`;
  throw new Refusal(`a run ended the process with ${cause}.\n${stderr.slice(-800)}`.trimEnd());
}
