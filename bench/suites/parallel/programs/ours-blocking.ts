/** goroutine-kit/parallel with threads that block: `sendSync` and `recvSync` on both sides. */

import { sharedChan } from "goroutine-kit/parallel";
import {
  consumeBlocking,
  echoBlocking,
  produceBatchesBlocking,
  produceBlocking,
} from "../bodies/ours.ts";
import { common, workers } from "../ours.ts";
import { KINDS } from "../payload.ts";
import { type Abilities, programSetOf, sumOf } from "../program-set.ts";
import { BATCH, BATCHES } from "../workload.ts";

const pingPong = async (size: number): Promise<number> => {
  const [pings, pongs] = [sharedChan<number>(), sharedChan<number>()];
  const echoing = echoBlocking(pings, pongs, size);
  let sum = 0;
  for (let i = 0; i < size; i++) {
    pings.sendSync(i);
    sum += pongs.recvSync() as number;
  }
  await echoing;
  return sum;
};

const stream: Abilities["stream"] = (capacity, payload) => async (size) => {
  const { checksumOf } = KINDS[payload];
  const values = sharedChan<unknown>(capacity);
  const producing = produceBlocking(values, payload, size);
  let sum = 0;
  for (let i = 0; i < size; i++) sum += checksumOf(values.recvSync());
  await producing;
  return sum;
};

const batches = async (size: number): Promise<number> => {
  const values = sharedChan<number>(BATCH * BATCHES);
  const producing = produceBatchesBlocking(values, size);
  let sum = 0;
  for (let got = 0; got < size;) {
    const batch = values.recvBatchSync(BATCH);
    for (const n of batch) sum += n;
    got += batch.length;
  }
  await producing;
  return sum;
};

// Starts additional workers only here, so that other programs do not share the cores with workers they do not
// use.
const fanOut: Abilities["fanOut"] = (count) => async (size) => {
  workers(count);
  const values = sharedChan<number>(128);
  const sums = Array.from({ length: count }, () => consumeBlocking(values));
  for (let i = 0; i < size; i++) values.sendSync(i);
  values.close();
  return sumOf(await Promise.all(sums));
};

export const programSet = programSetOf(
  { ...common, pingPong, stream, batches, fanOut },
  "select cannot block a thread; see the async program",
);
