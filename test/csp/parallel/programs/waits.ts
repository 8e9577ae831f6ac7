// A program that waits for a worker which never returns. Prints "begun" once both wait.

import { parallel, type SharedChan, sharedChan } from "../../../../src/csp/parallel/index.ts";
import { main, sleep } from "../../../../src/index.ts";

const announceAndWait = parallel(
  import.meta.url,
  async function announceAndWait(begun: SharedChan<string>, never: SharedChan<number>) {
    await begun.send("begun");
    await never.recv();
  },
);

main(async () => {
  const begun = sharedChan<string>();
  const waiting = announceAndWait(begun, sharedChan<number>());
  console.log(await begun.recv());
  await Promise.race([waiting, sleep(60_000)]);
});
