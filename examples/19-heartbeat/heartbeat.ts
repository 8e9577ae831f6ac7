// The monitor waits for a heartbeat or a timeout. Each
// round creates a new timer, so each heartbeat restarts
// the timeout.

import { after, chan, go, recv, type SendChan, select, sleep } from "goroutine-kit";
import { simulate } from "goroutine-kit/testing";

const INTERVAL_MS = 10;
const TIMEOUT_MS = 1000;

async function worker(beats: SendChan<number>) {
  for (let n = 1; n <= 3; n++) {
    await sleep(INTERVAL_MS);
    await beats.send(n);
  }
  // After that it hangs, or has crashed.
}

await simulate(1, async () => {
  const beats = chan<number>();
  go(worker, beats);

  for (;;) {
    const event = await select({ beat: recv(beats), silence: recv(after(TIMEOUT_MS)) });
    if (event.case === "silence") break;
    console.log("beat", event.value);
  }
  console.log("no beat for a second: the worker is dead");
});
