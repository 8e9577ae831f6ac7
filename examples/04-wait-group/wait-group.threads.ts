// Python has no WaitGroup: keep the threads in a list and
// join each of them.

import { main, Thread } from "goroutine-kit/threading";

main(async () => {
  const squares = [0, 0, 0, 0, 0];

  function work(i: number) {
    squares[i] = i * i;
  }

  const threads = squares.map((_, i) => new Thread({ target: work, args: [i] }));
  for (const thread of threads) thread.start();

  for (const thread of threads) await thread.join();
  for (const [i, square] of squares.entries()) console.log(`${i} squared is ${square}`);
});
