// A WaitGroup waits for every goroutine. A channel delivers
// each vote as it arrives.

import { chan, go, main, sleep, WaitGroup } from "goroutine-kit";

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
  const requests = new WaitGroup();
  for (const ask of peers) {
    requests.go(async () => {
      if (await ask()) votes++;
    });
  }
  await requests.wait();
  return votes;
}

async function waitForMajority(peers: Peer[]) {
  // Buffered, so that a late reply does not block forever.
  const replies = chan<boolean>(peers.length);
  for (const ask of peers) go(async () => replies.send(await ask()));

  let votes = 1;
  for (let n = 0; n < peers.length && votes < MAJORITY; n++) {
    if (await replies.recv()) votes++;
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
