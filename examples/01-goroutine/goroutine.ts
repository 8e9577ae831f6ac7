// Go can switch goroutines at any moment, but JavaScript
// switches only at an `await`. `Gosched` gives the
// goroutine a chance to run.

import { Gosched, go, main } from "goroutine-kit";

main(async () => {
  let [a, b] = [1, 2];

  go(() => {
    b = a * b;
  });

  a = b * b;

  await Gosched();
  console.log(`a = ${a}, b = ${b}`);
});
