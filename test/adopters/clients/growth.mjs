// A service makes 20,000 calls with the client that the argument names, all under the context of its process. Finished
// calls must not pile up, although some clients never remove their listener from the signal.

import assert from "node:assert/strict";
import { background, sleep, withCancel } from "goroutine-kit";
import { map, retry } from "goroutine-kit/pipeline";
import { clients, close } from "./clients.mjs";

/** The first calls compile code and fill bounded caches. */
const WARM_UP = 4000;
const CALLS = 8000;
const AT_ONCE = 16;
/** A call that is kept takes 1,000 bytes or more. */
const MAX_BYTES_PER_CALL = 250;

const { call } = clients[process.argv[2]];
const [running, stop] = withCancel(background());
const checkedCall = async (_, ctx) => assert.equal(await call(ctx.signal), "answer");

async function byRetry(calls) {
  const caller = async () => {
    for (let made = 0; made < calls / AT_ONCE; made++) await retry(checkedCall, {}, running);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, caller));
}

async function byMap(calls) {
  await map(Array(calls).fill(0), checkedCall, { limit: AT_ONCE }, running);
}

async function heapBytes() {
  // Finalizers run between collections, and free further objects.
  for (let round = 0; round < 4; round++) {
    await sleep(10);
    gc();
  }
  return process.memoryUsage().heapUsed;
}

await byRetry(WARM_UP / 2);
await byMap(WARM_UP / 2);
for (const makeCalls of [byRetry, byMap]) {
  const before = await heapBytes();
  await makeCalls(CALLS);
  const bytes = Math.round(((await heapBytes()) - before) / CALLS);
  console.log(`${makeCalls.name}: ${bytes} bytes a call; the limit is ${MAX_BYTES_PER_CALL}`);
  if (bytes > MAX_BYTES_PER_CALL) process.exitCode = 1;
}
stop();
close();
