// A running call cannot be cancelled from outside, so it
// waits for an Event, with its delay as the timeout.

import { Event, FIRST_COMPLETED, main, ThreadPoolExecutor, wait } from "goroutine-kit/threading";

const replicasMs = { london: 3_600_000, paris: 10, rome: 3_600_000 };

async function ask(cancelled: Event, city: string, delayMs: number): Promise<string> {
  if (await cancelled.wait(delayMs)) console.log("cancelled");
  return city;
}

main(async () => {
  const cancelled = new Event();
  await using pool = new ThreadPoolExecutor();
  const answers = Object.entries(replicasMs).map(([city, delayMs]) =>
    pool.submit(ask, cancelled, city, delayMs),
  );

  const { done } = await wait(answers, { returnWhen: FIRST_COMPLETED });
  const [first] = done;
  console.log("the first answer comes from", await first?.result());
  cancelled.set();
});
