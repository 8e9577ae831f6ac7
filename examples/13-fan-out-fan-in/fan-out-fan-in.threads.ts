// Fan-out: three threads read from one queue. The one
// that finds the end marker puts it back for the others.
// Fan-in: all three write to one queue, and main stops
// after three end markers.

import { main, Queue, Thread } from "goroutine-kit/threading";

const END = Symbol("end");
type Numbers = Queue<number | typeof END>;

async function count(to: number, out: Numbers) {
  for (let n = 1; n <= to; n++) await out.put(n);
  await out.put(END);
}

async function square(numbers: Numbers, out: Numbers) {
  for (let n = await numbers.get(); n !== END; n = await numbers.get()) await out.put(n * n);
  await numbers.put(END);
  await out.put(END);
}

main(async () => {
  const numbers: Numbers = new Queue(1);
  const squares: Numbers = new Queue(1);
  new Thread({ target: count, args: [10, numbers] }).start();
  for (let i = 0; i < 3; i++) new Thread({ target: square, args: [numbers, squares] }).start();

  let sum = 0;
  for (let ends = 0; ends < 3;) {
    const n = await squares.get();
    if (n === END) ends++;
    else sum += n;
  }
  console.log(`the squares of 1 to 10 add up to ${sum}`);
});
