// A program that makes the given number of short-lived shared channels, and collects garbage at intervals. Prints
// "true" if the memory suffices.

import { setImmediate as turn } from "node:timers/promises";
import { sharedChan } from "../../../../src/csp/parallel/index.ts";
import { main } from "../../../../src/index.ts";
import { collectGarbage } from "../../../runtime/garbage.ts";

const CHANNELS = Number(process.argv[2]);
const PER_COLLECTION = 50_000;

main(async () => {
  const carrier = sharedChan<unknown>(1);
  let made = 0;
  while (made < CHANNELS) {
    for (let i = 0; i < PER_COLLECTION; i++) {
      const channel = sharedChan<unknown>(1);
      made++;
      if (made % 4 === 0) channel.trySend("a text that needs a block of its own");
      if (made % 16 !== 0) continue;
      channel.trySend(sharedChan(1)); // a channel in the buffer of a channel
      carrier.trySend([channel]);
      carrier.tryRecv();
      made++;
    }
    await collectGarbage();
    await turn();
    await turn();
  }
  console.log(made >= CHANNELS);
});
