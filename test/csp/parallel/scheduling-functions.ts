// Parallel functions for the tests of scheduling. They are held and observed through atomic integers.

import { execFileSync } from "node:child_process";
import { threadId } from "node:worker_threads";
import { type AtomicInt32, parallel, type SharedChan } from "../../../src/csp/parallel/index.ts";
import { go, sleep } from "../../../src/index.ts";

type Action = "return" | "wait" | "compute" | "die";

/** Counts its beginning in `state`. "compute" keeps the thread until `state` is changed. */
export const act = parallel(import.meta.url, async (action: Action, state: AtomicInt32) => {
  state.add(1);
  if (action === "die") process.exit(1);
  if (action !== "return") await sleep(1);
  if (action === "compute") {
    state.store(-1);
    while (state.load() === -1);
  }
  return threadId;
});

/** Leaves a goroutine behind that answers once. */
export const startEcho = parallel(import.meta.url, (ch: SharedChan<number>) => {
  go(async () => ch.send((await ch.recv()) ?? 0));
  return threadId;
});

/** Says that it has begun, and waits until `ch` is closed. */
export const stay = parallel(import.meta.url, async (ch: SharedChan<number>) => {
  await ch.send(threadId);
  await ch.recv();
});

/** Stays in a native call until the server at `port` of this machine has closed the connection that it accepts. */
export const stickInNativeCode = parallel(import.meta.url, (port: number) => {
  execFileSync(process.execPath, ["-e", `require("net").connect(${port}, "127.0.0.1").resume()`]);
});
