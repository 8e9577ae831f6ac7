// The buffer is a channel with room for two values.

import { chan, go, main, WaitGroup } from "goroutine-kit";

main(async () => {
  const buffer = chan<number>(2);

  const producers = new WaitGroup();
  for (const first of [1, 4]) {
    producers.go(async () => {
      for (let n = first; n < first + 3; n++) await buffer.send(n);
    });
  }
  go(async () => {
    await producers.wait();
    buffer.close();
  });

  let sum = 0;
  const consumers = new WaitGroup();
  for (let i = 0; i < 2; i++) {
    consumers.go(async () => {
      for await (const n of buffer) sum += n;
    });
  }
  await consumers.wait();
  console.log(`1 to 6 add up to ${sum}`);
});
