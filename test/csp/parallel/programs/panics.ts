// A program in which a goroutine panics on a worker, which must end the process. The argument says which thread
// starts the goroutine: "main" or "worker".

import { parallel } from "../../../../src/csp/parallel/index.ts";
import { go, main, sleep } from "../../../../src/index.ts";

const fail = parallel(import.meta.url, async function fail() {
  throw new RangeError("boom");
});

const startFailing = parallel(import.meta.url, async function startFailing() {
  go(async function failLater() {
    throw new RangeError("boom");
  });
});

main(async () => {
  go(process.argv[2] === "worker" ? startFailing : fail);
  await sleep(60_000);
});
