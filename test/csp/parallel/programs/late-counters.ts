// Sends transfers by each route, and keeps values while memory is full. counters.isolated.test.ts runs it with counters that wrap.

import assert from "node:assert/strict";
import { isMainThread } from "node:worker_threads";
import {
  GOMAXPROCS,
  parallel,
  type SharedChan,
  sharedChan,
  transfer,
} from "../../../../src/csp/parallel/index.ts";
import { Agent } from "../../../../src/workers/agent.ts";
import { makeHeap, newSlot } from "../../../../src/workers/index.ts";

const ROUNDS = [1, 2, 3, 4, 5, 6];
const BLOCK_WORDS = 8192;

function moved(first: number): Uint8Array {
  const bytes = new Uint8Array(1 << 17).fill(first);
  return transfer(bytes, [bytes.buffer]);
}

const increment = parallel(import.meta.url, function increment([first = 0]: Uint8Array) {
  return moved(first + 1);
});

const fill = parallel(import.meta.url, function fill(channel: SharedChan<Uint8Array>) {
  for (const round of ROUNDS) channel.sendSync(moved(round));
});

async function transfers(): Promise<void> {
  // These wait in their channels, and one at its sender, while later transfers get the same numbers.
  const [ofMain, ofWorker] = [sharedChan<Uint8Array>(6), sharedChan<Uint8Array>(6)];
  const unbuffered = sharedChan<Uint8Array>();
  for (const round of ROUNDS) ofMain.sendSync(moved(round));
  const sent = unbuffered.send(moved(99));
  await fill(ofWorker);
  for (const round of ROUNDS) assert.equal((await increment(moved(10 * round)))[0], 10 * round + 1);
  for (const round of ROUNDS)
    assert.deepEqual([ofMain.recvSync()?.[0], ofWorker.recvSync()?.[0]], [round, round]);
  assert.equal((await unbuffered.recv())?.[0], 99);
  await sent;
}

function keptValues(): void {
  const { heap, slots } = new Agent(makeHeap(1 << 22));
  const blocks: number[] = [];
  for (let block; (block = heap.tryAllocate(BLOCK_WORDS)) !== 0;) blocks.push(block);
  const texts = ROUNDS.map((round) => `${round}`.repeat(100_000));
  const kept = texts.map(() => newSlot());
  for (const [at, slot] of kept.entries()) slots.putOrKeep(texts[at], slot, 0);
  assert(!kept.some((slot) => slots.settle(slot, 0)));
  for (const block of blocks) heap.free(block, BLOCK_WORDS);
  assert.deepEqual(
    kept.map((slot) => slots.settle(slot, 0) && slots.take(slot, 0)),
    texts,
  );
}

if (isMainThread) {
  GOMAXPROCS(1);
  keptValues();
  transfers().then(() => console.log("done"), console.error);
}
