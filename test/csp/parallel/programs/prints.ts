// A program whose worker prints more than a pipe holds, tells main, and then blocks forever.

import { parallel, SharedWaitGroup } from "../../../../src/csp/parallel/index.ts";
import { go, main } from "../../../../src/index.ts";

const print = parallel(import.meta.url, (lines: number, printed: SharedWaitGroup) => {
  for (let line = 1; line <= lines; line++) console.log(String(line).padStart(99));
  printed.done();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});

main(async () => {
  const printed = new SharedWaitGroup();
  printed.add(1);
  go(print, Number(process.argv[2]), printed);
  await printed.wait();
  console.error("main returns");
});
