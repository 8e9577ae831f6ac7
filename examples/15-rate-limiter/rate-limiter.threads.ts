// Main knows when the next request may be sent, and
// sleeps until then.

import { simulate } from "goroutine-kit/testing";
import { monotonic, Queue, sleep, Thread } from "goroutine-kit/threading";

const INTERVAL_MS = 10;

await simulate(1, async () => {
  const requests = new Queue<number>();

  async function client() {
    for (let n = 1; n <= 5; n++) await requests.put(n);
  }

  new Thread({ target: client }).start();

  const begun = monotonic();
  let turn = begun + INTERVAL_MS;
  for (let i = 0; i < 5; i++) {
    const n = await requests.get();
    await sleep(Math.max(0, turn - monotonic()));
    turn = monotonic() + INTERVAL_MS;
    console.log("request", n);
  }
  if (monotonic() - begun < 4 * INTERVAL_MS) throw new Error("a request was sent too early");
});
