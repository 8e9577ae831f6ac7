// You can wait for a future with a timeout, and cancel
// its call before it begins. A running call continues
// until it is told to stop.

import {
  CancelledError,
  Event,
  type Future,
  main,
  ThreadPoolExecutor,
  TimeoutError,
} from "goroutine-kit/threading";

const HOUR_MS = 3_600_000;

async function ask(answer: Future<number | boolean>, timeoutMs: number): Promise<string> {
  try {
    return `the answer is ${await answer.result(timeoutMs)}`;
  } catch (error) {
    if (error instanceof TimeoutError) return "timed out";
    if (error instanceof CancelledError) return "cancelled";
    throw error;
  }
}

main(async () => {
  const stop = new Event();
  await using pool = new ThreadPoolExecutor({ maxWorkers: 1 });

  const quick = pool.submit(() => 42);
  console.log(await ask(quick, HOUR_MS));

  const slow = pool.submit(() => stop.wait());
  console.log(await ask(slow, 10));

  const waiting = pool.submit(() => 44);
  waiting.cancel();
  console.log(await ask(waiting, HOUR_MS));

  stop.set();
});
