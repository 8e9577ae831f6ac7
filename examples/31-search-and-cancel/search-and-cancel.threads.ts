// A SharedEvent is a flag in shared memory, so a thread
// can check it in a loop that never awaits.

import { createHash } from "node:crypto";
import { main } from "goroutine-kit/threading";
import { OsThread, portable, SharedEvent, SharedQueue } from "goroutine-kit/threading/os";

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

type Starts = SharedQueue<number | null>;

function search(stop: SharedEvent, starts: Starts): Result {
  let tried = 0;
  for (let start = starts.getSync(); start !== null; start = starts.getSync()) {
    const end = start + RANGE_SIZE;
    for (let pin = start; pin < end; pin++) {
      if (stop.isSet()) return { pin: null, tried };
      tried++;
      if (hash(pin) === WANTED) return { pin, tried };
    }
  }
  return { pin: null, tried };
}

const work = portable(
  import.meta.url,
  (stop: SharedEvent, starts: Starts, results: SharedQueue<Result>) => {
    results.putSync(search(stop, starts));
  },
);

main(async () => {
  const starts: Starts = new SharedQueue();
  for (let i = 0; i < RANGES; i++) await starts.put(i * RANGE_SIZE);
  for (let i = 0; i < WORKERS; i++) await starts.put(null);

  const stop = new SharedEvent();
  const results = new SharedQueue<Result>();
  for (let i = 0; i < WORKERS; i++) {
    new OsThread({ target: work, args: [stop, starts, results] }).start();
  }

  let tried = 0;
  for (let i = 0; i < WORKERS; i++) {
    const result = await results.get();
    tried += result.tried;
    if (result.pin !== null) {
      stop.set();
      console.log(`the PIN is ${result.pin}`);
    }
  }
  console.log(`of ${RANGES * RANGE_SIZE} PINs, the workers tried ${tried}`);
});
