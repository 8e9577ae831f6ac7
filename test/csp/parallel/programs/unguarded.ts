// A program that starts at the top level of its module, so that a worker which imports it would start it again.

import { parallel } from "../../../../src/csp/parallel/index.ts";

const square = parallel(import.meta.url, async function square(n: number) {
  return n * n;
});

console.log(await square(7));
