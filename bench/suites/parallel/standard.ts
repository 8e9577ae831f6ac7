/** Polyfills that a library needs on Node 20, loaded first with `node --import`. */

import { availableParallelism } from "node:os";

const lacking = globalThis as { navigator?: { hardwareConcurrency: number } };
lacking.navigator ??= { hardwareConcurrency: availableParallelism() };

const promises = Promise as unknown as { withResolvers?: () => unknown };
promises.withResolvers ??= () => {
  let resolve: unknown;
  let reject: unknown;
  const promise = new Promise((...both) => {
    [resolve, reject] = both;
  });
  return { promise, resolve, reject };
};
