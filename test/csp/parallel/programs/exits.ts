// A program that calls a parallel function of its own module. Main must run on the main thread only. A pending call
// must keep the process alive, but an idle worker must not.

import { isMainThread, parallel } from "../../../../src/csp/parallel/index.ts";
import { main } from "../../../../src/index.ts";

const square = parallel(import.meta.url, (n: number) => n * n);

if (process.argv[2] === "main") {
  main(async () => {
    console.log(await square(7));
  });
} else if (isMainThread) {
  console.log(await square(7));
}
