/**
 * Listens for OS signals on behalf of `notifyContext`, and ignores their duplicates.
 *
 * Suppose that the user presses Ctrl-C under `npm start`. The terminal sends SIGINT to the whole process group, and npm
 * forwards its own copy too. If the program stops listening after the first, as it should, the copy would kill it in
 * the middle of its shutdown.
 *
 * Invariants:
 * - For COPIES_MS after a signal was caught, its copies from other processes do not end this one.
 * - A signal that the process sends itself is never taken for such a copy.
 */

import { onSignal } from "./event-loop.ts";
import {
  attempt,
  hasFakeTimers,
  type NodeProcess,
  node,
  realTimer,
  signalNumbers,
  syncImports,
} from "./host.ts";

const setTimeout = /* @__PURE__ */ realTimer("setTimeout");
const clearTimeout = /* @__PURE__ */ realTimer("clearTimeout");

/**
 * A terminal or a service manager sends these to a whole process group. A launcher in that group, such as npm, tsx or
 * `node --watch`, then forwards a copy.
 */
const FORWARDED: readonly string[] = ["SIGINT", "SIGTERM", "SIGHUP"];
/** The time in which copies arrive, even on a busy machine. A person who presses Ctrl-C again has waited longer. */
const COPIES_MS = 500;
/** The signals whose copies are ignored, each with the function that ends this. */
const ignored = new Map<string, () => void>();
let unwatchKill: (() => void) | undefined;

/** Keeps `signal` from ending the process for COPIES_MS, without keeping the process alive. */
function ignoreCopies(signal: string): void {
  if (ignored.has(signal)) return;
  if (ignored.size === 0) unwatchKill = attempt(() => watchKill(node as NodeProcess));
  const stopListening = onSignal(signal, () => {});
  const end = () => {
    clearTimeout(timer);
    stopListening();
    ignored.delete(signal);
    if (ignored.size === 0) unwatchKill?.();
  };
  const timer = setTimeout(end, COPIES_MS);
  (timer as { unref?: () => void }).unref?.();
  ignored.set(signal, end);
}

/**
 * Makes `process.kill` end the ignoring of a signal that it sends to this process, since a listener is not told the
 * sender. Returns a function that undoes this.
 */
function watchKill(process: NodeProcess): () => void {
  // oxlint-disable-next-line typescript/unbound-method -- it is called on `process`.
  const { kill } = process;
  // A proxy keeps the properties of a test's spy visible.
  const watched = new Proxy(kill, {
    apply(_target, _this, args: Parameters<typeof kill>) {
      const [pid, signal = "SIGTERM"] = args;
      // 0 and negative numbers stand for process groups.
      const isOwn = [process.pid, 0, -process.pid].includes(Number(pid));
      for (const [name, end] of isOwn ? ignored : [])
        if (signal === name || signal === Reflect.get(signalNumbers() ?? {}, name)) end();
      return kill.apply(process, args);
    },
  });
  const install = (replacement: NodeProcess["kill"]) => {
    process.kill = replacement;
    // For a program that imports `kill` by name. Node can only update all imports, which would copy fake timers too.
    if (!hasFakeTimers()) syncImports();
  };
  install(watched);
  return () => {
    if (process.kill === watched) install(kill);
  };
}

/** Reports whether a process can catch the signal of this name. Where there are no signals, any other name passes. */
export function isCatchable(name: string): boolean {
  if (typeof name !== "string" || name === "SIGKILL" || name === "SIGSTOP") return false;
  const known = signalNumbers();
  return known === undefined || Object.hasOwn(known, name);
}

/**
 * Calls `listener` with the name of each of `signals` that the process receives, instead of ending
 * the process. Returns a function that undoes this, except for the copies of a signal just
 * received. Does nothing where there is no process.
 */
export function listenForSignals(
  signals: readonly string[],
  listener: (signal: string) => void,
): () => void {
  const receiverOf = (name: string) =>
    function receive(this: unknown, _name?: string, number?: number): void {
      // Node passes the number of a real signal. One that a test imitates with `process.emit` has no copies.
      const isImitated = this === node && number === undefined;
      if (FORWARDED.includes(name) && !isImitated) ignoreCopies(name);
      listener(name);
    };
  const listeners = signals.map((name) => [name, receiverOf(name)] as const);
  for (const [name, each] of listeners) node?.on(name, each);
  return () => {
    for (const [name, each] of listeners) node?.off(name, each);
  };
}
