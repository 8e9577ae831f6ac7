// A server whose clients leave early. Each request abandons a channel that is full of a worker's output, so together they
// leave several times the size of shared memory. The arguments are the way of sending and the megabytes in each channel.

import {
  parallel,
  type SharedChan,
  sharedChan,
  transfer,
} from "../../../../src/csp/parallel/index.ts";
import { background, type Context, main, sleep, withCancel } from "../../../../src/index.ts";

const TOTAL_MEGABYTES = 3000;

const produce = parallel(
  import.meta.url,
  async (out: SharedChan<Uint8Array>, moves: boolean, ctx: Context) => {
    for (;;) {
      const chunk = new Uint8Array(1_000_000).fill(1);
      await out.send(moves ? transfer(chunk, [chunk.buffer]) : chunk, ctx);
    }
  },
);

async function request(moves: boolean, capacity: number): Promise<void> {
  const [ctx, cancel] = withCancel(background());
  const out = sharedChan<Uint8Array>(capacity);
  const job = produce(out, moves, ctx).catch((error: unknown) => {
    if (ctx.err() === undefined) throw error;
  });
  while (out.len < capacity) await Promise.race([sleep(1), job]);
  cancel();
  await job;
}

main(async () => {
  const [way, capacity] = [process.argv[2], Number(process.argv[3])];
  let mostBytes = 0;
  for (let sent = 0; sent < TOTAL_MEGABYTES; sent += capacity) {
    await request(way === "transfer", capacity);
    mostBytes = Math.max(mostBytes, process.memoryUsage.rss());
  }
  console.log(mostBytes);
});
