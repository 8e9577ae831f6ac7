// A send takes one of the channel's places, and waits
// while none is free; a receive frees one. `group.go`
// waits in the same way, until a goroutine of the group
// ends.

import { chan, errgroup, Gosched, main, WaitGroup } from "goroutine-kit";

const LIMIT = 3;
let [active, most, done] = [0, 0, 0];

async function download() {
  active++;
  most = Math.max(most, active);
  await Gosched();
  active--;
  done++;
}

function report(how: string) {
  if (most > LIMIT) throw new Error("too many at once");
  console.log(`${how}: ${done} done, at most ${LIMIT} at once`);
  [most, done] = [0, 0];
}

async function withSemaphore() {
  const places = chan<true>(LIMIT);
  const downloads = new WaitGroup();
  for (let i = 0; i < 10; i++) {
    await places.send(true);
    downloads.go(async () => {
      await download();
      await places.recv();
    });
  }
  await downloads.wait();
}

async function withLimit() {
  const downloads = new errgroup.Group();
  downloads.setLimit(LIMIT);
  for (let i = 0; i < 10; i++) await downloads.go(download);
  await downloads.wait();
}

main(async () => {
  await withSemaphore();
  report("semaphore");
  await withLimit();
  report("limit");
});
