// Python can switch threads at any moment, but JavaScript
// switches only at an `await`. `sleep(0)` gives the
// thread a chance to run.

import { main, sleep, Thread } from "goroutine-kit/threading";

main(async () => {
  let [a, b] = [1, 2];

  function multiply() {
    b = a * b;
  }

  new Thread({ target: multiply }).start();

  a = b * b;

  await sleep(0);
  console.log(`a = ${a}, b = ${b}`);
});
