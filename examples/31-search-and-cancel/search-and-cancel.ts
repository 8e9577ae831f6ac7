// A context can be passed to a worker thread. There,
// `ctx.err()` sees the cancellation even in a loop that
// never awaits.

import { createHash } from "node:crypto";
import {
  background,
  type Context,
  go,
  main,
  type RecvChan,
  type SendChan,
  withCancel,
} from "goroutine-kit";
import { parallel, sharedChan } from "goroutine-kit/parallel";

const WORKERS = 2;
const RANGES = 20;
const RANGE_SIZE = 50_000;
const WANTED = hash(123_456);

function hash(pin: number): string {
  const sha256 = createHash("sha256");
  return sha256.update(String(pin)).digest("hex");
}

interface Result {
  pin: number | null;
  tried: number;
}

async function search(ctx: Context, starts: RecvChan<number>): Promise<Result> {
  let tried = 0;
  for await (const start of starts) {
    const end = start + RANGE_SIZE;
    for (let pin = start; pin < end; pin++) {
      if (ctx.err()) return { pin: null, tried };
      tried++;
      if (hash(pin) === WANTED) return { pin, tried };
    }
  }
  return { pin: null, tried };
}

const work = parallel(
  import.meta.url,
  async (ctx: Context, starts: RecvChan<number>, results: SendChan<Result>) => {
    await results.send(await search(ctx, starts));
  },
);

main(async () => {
  const starts = sharedChan<number>(RANGES);
  for (let i = 0; i < RANGES; i++) await starts.send(i * RANGE_SIZE);
  starts.close();

  const [ctx, cancel] = withCancel(background());
  const results = sharedChan<Result>();
  for (let i = 0; i < WORKERS; i++) go(work, ctx, starts, results);

  let tried = 0;
  for (let i = 0; i < WORKERS; i++) {
    const result = await results.recv();
    if (!result) throw new Error("the channel is closed");
    tried += result.tried;
    if (result.pin !== null) {
      cancel();
      console.log(`the PIN is ${result.pin}`);
    }
  }
  console.log(`of ${RANGES * RANGE_SIZE} PINs, the workers tried ${tried}`);
});
