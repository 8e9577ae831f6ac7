// Simulations that use an object which threads share. The argument selects one, and its outcome is printed. Each needs a
// process of its own, because a wait that a failed simulation leaves behind changes what the next one sees.

import { SharedWaitGroup, sharedChan } from "../../../../src/csp/parallel/index.ts";
import { recv, select, sleep } from "../../../../src/index.ts";
import { simulate } from "../../../../src/testing/index.ts";

const programs: Record<string, () => Promise<unknown>> = {
  receive: () => sharedChan().recv(),
  select: () => select([recv(sharedChan()), recv(sleep(100))]),
  group() {
    const group = new SharedWaitGroup();
    group.add(1);
    return group.wait();
  },
  async buffered() {
    const channel = sharedChan<string>(1);
    await channel.send("received");
    await sleep(100);
    return channel.recv();
  },
};

const program = programs[process.argv[2] as string] as () => Promise<unknown>;
console.log(await simulate(0, program).catch(String));
process.exit();
