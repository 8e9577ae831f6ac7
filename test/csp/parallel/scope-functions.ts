// The functions of test/runtime/scopes.isolated.test.ts that run on worker threads.

import { AsyncLocalStorage } from "node:async_hooks";
import { parallel } from "../../../src/csp/parallel/index.ts";
import { portable } from "../../../src/threading/os/index.ts";

const user = new AsyncLocalStorage<number>();

/** Returns the store that it has found, and the one that it has after a wait. */
async function enter(id: number): Promise<unknown[]> {
  const found = user.getStore();
  user.enterWith(id);
  await Promise.resolve();
  return [found, user.getStore()];
}

export const enterOnWorker = parallel(import.meta.url, (id: number) => enter(id));
export const enterInProcess = portable(import.meta.url, (id: number) => enter(id));
