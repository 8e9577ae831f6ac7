// `null` marks the end of the numbers, and each filter
// passes it on.

import { main, Queue, Thread } from "goroutine-kit/threading";

type Numbers = Queue<number | null>;

async function generate(out: Numbers) {
  for (let n = 2; n <= 30; n++) await out.put(n);
  await out.put(null);
}

async function filter(numbers: Numbers, out: Numbers, prime: number) {
  for (let n = await numbers.get(); n !== null; n = await numbers.get()) {
    if (n % prime !== 0) await out.put(n);
  }
  await out.put(null);
}

main(async () => {
  let numbers: Numbers = new Queue(1);
  new Thread({ target: generate, args: [numbers] }).start();
  for (;;) {
    const prime = await numbers.get();
    if (prime === null) return;
    console.log(prime);
    const filtered: Numbers = new Queue(1);
    new Thread({ target: filter, args: [numbers, filtered, prime] }).start();
    numbers = filtered;
  }
});
