// A program that waits only for the timeout of an AbortSignal, which does not keep Node and Bun alive. It is no deadlock.

import { chan, main } from "goroutine-kit";

main(async () => {
  await chan()
    .recv(AbortSignal.timeout(200))
    .catch((error) => console.log(error.name));
});
