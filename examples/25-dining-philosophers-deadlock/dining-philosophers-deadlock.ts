// When nothing can continue while main waits, the program
// prints where each goroutine waits, and exits with
// status 2.

import { go, Mutex, main, WaitGroup } from "goroutine-kit";

main(async () => {
  const forks = Array.from({ length: 5 }, () => new Mutex());
  const oneForkEach = new WaitGroup();
  const fed = new WaitGroup();

  async function philosopher(left: Mutex, right: Mutex) {
    using _left = await left.lock();
    oneForkEach.done();
    await oneForkEach.wait();
    using _right = await right.lock();
    fed.done();
  }

  oneForkEach.add(forks.length);
  fed.add(forks.length);
  for (const [i, left] of forks.entries()) {
    go(philosopher, left, forks[(i + 1) % forks.length] as Mutex);
  }

  await oneForkEach.wait();
  console.log("each has one fork, and waits for another");
  await fed.wait();
  console.log("all have eaten");
});
