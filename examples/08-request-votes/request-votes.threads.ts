// `join` waits for one particular thread. A queue delivers
// each vote as it arrives.

import { main, Queue, sleep, Thread } from "goroutine-kit/threading";

const MAJORITY = 3; // of the candidate and four peers
const REPLY_MS = 10;
const TIMEOUT_MS = 1000;

type Peer = () => Promise<boolean>;

async function willing() {
  await sleep(REPLY_MS);
  return true;
}

async function silent() {
  await sleep(TIMEOUT_MS);
  return false;
}

async function waitForAll(peers: Peer[]) {
  let votes = 1; // its own

  async function request(ask: Peer) {
    if (await ask()) votes++;
  }

  const threads = peers.map((ask) => new Thread({ target: request, args: [ask] }));
  for (const thread of threads) thread.start();
  for (const thread of threads) await thread.join();
  return votes;
}

async function waitForMajority(peers: Peer[]) {
  const replies = new Queue<boolean>();

  async function request(ask: Peer) {
    await replies.put(await ask());
  }

  // Daemons, so that a late reply does not delay the exit.
  for (const ask of peers) new Thread({ target: request, args: [ask], daemon: true }).start();

  let votes = 1;
  for (let n = 0; n < peers.length && votes < MAJORITY; n++) {
    if (await replies.get()) votes++;
  }
  return votes;
}

async function report(title: string, elect: typeof waitForAll, last: Peer) {
  const start = performance.now();
  const votes = await elect([willing, willing, willing, last]);
  const seconds = Math.round((performance.now() - start) / 1000);
  console.log(`${title}: ${votes} votes after ${seconds} s`);
}

main(async () => {
  await report("wait for all", waitForAll, willing);
  await report("wait for all, one silent", waitForAll, silent);
  await report("wait for a majority, one silent", waitForMajority, silent);
});
