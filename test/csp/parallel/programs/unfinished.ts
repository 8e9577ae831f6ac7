// Reads one value of a generator and ends, while the generator's worker has a timer that never does.

import { isMainThread, parallel } from "../../../../src/csp/parallel/index.ts";

if (!isMainThread) setInterval(() => {}, 1000);

export const naturals = parallel(import.meta.url, async function* () {
  for (let n = 1; ; n++) yield n;
});

export const unfinished = isMainThread ? naturals() : undefined;
if (unfinished !== undefined) console.log((await unfinished.next()).value);
