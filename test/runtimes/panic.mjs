// A panic ends the process, although the output of a worker thread is flushed first.

import { go, main, sleep } from "goroutine-kit";
import { parallel } from "goroutine-kit/parallel";

const work = parallel(import.meta.url, function work() {});

main(async () => {
  await work();
  go(() => {
    throw new Error("not lost");
  });
  await sleep(10_000);
});
