// `join` waits until the thread has ended, so main
// continues only after the multiplication.

import { main, Thread } from "goroutine-kit/threading";

main(async () => {
  let [a, b] = [1, 2];

  function multiply() {
    b = a * b;
  }

  const thread = new Thread({ target: multiply });
  thread.start();

  await thread.join();

  a = b * b;

  console.log(`a = ${a}, b = ${b}`);
});
