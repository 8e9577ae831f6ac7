// Checks of goroutines and OS threads on worker threads, for Node, Bun, Deno and browsers. The workers import this
// module, too.

import { go, recv, select, sleep } from "goroutine-kit";
import { GOMAXPROCS, parallel, sharedChan, shutdown, transfer } from "goroutine-kit/parallel";
import { map, mapParallel } from "goroutine-kit/pipeline";
import { OsThread, portable, SharedLock, SharedQueue } from "goroutine-kit/threading/os";
import { compareMaps, perform } from "./mapping.mjs";

const square = parallel(import.meta.url, (n) => n * n);

const job = parallel(import.meta.url, perform);

const relay = parallel(import.meta.url, async (from, to) => {
  for (let next = await from.recvOk(); next.ok; next = await from.recvOk()) {
    await to.send(next.value * 2);
  }
  to.close();
});

const relayBlocking = parallel(import.meta.url, (from, to) => {
  for (let next = from.recvOkSync(); next.ok; next = from.recvOkSync()) to.sendSync(next.value * 2);
  to.close();
});

const fail = parallel(import.meta.url, async () => {
  throw new RangeError("no");
});

const naturals = parallel(import.meta.url, async function* (ended) {
  try {
    for (let n = 1; ; n++) yield n;
  } finally {
    ended.trySend(true);
  }
});

const spin = parallel(import.meta.url, (begun) => {
  begun.trySend(true);
  for (;;);
});

const read = parallel(import.meta.url, (blob) => blob.text());

const mark = parallel(import.meta.url, (words) => {
  words[0] = 7;
  return words;
});

const announce = async (words, blob) => {
  Atomics.store(words, 0, Number(await blob.text()));
  Atomics.notify(words, 0);
};
const announcing = parallel(import.meta.url, (words, blob) => announce(words, blob));
portable(import.meta.url, announce);

const pass = parallel(import.meta.url, async (words) => void (await mark(words)));

const paint = parallel(import.meta.url, (canvas) => {
  const context = canvas.getContext("2d");
  context.fillStyle = "rgb(1, 2, 3)";
  context.fillRect(0, 0, 2, 2);
  const bitmap = canvas.transferToImageBitmap();
  return transfer(bitmap, [bitmap]);
});

const moved = (bytes) => transfer(bytes, [bytes.buffer]);

const relayBySelect = parallel(import.meta.url, async (from, to, count) => {
  for (let n = 0; n < count; n++) await to.send(moved((await select([recv(from)])).value));
});

const receiveBlocking = parallel(import.meta.url, (from) => from.recvSync().length);

const put = portable(import.meta.url, async (lock, queue, n) => {
  await lock.acquire();
  await queue.put(n * 2);
  lock.release();
});

function equal(got, want) {
  if (got !== want) throw new Error(`got ${String(got)}, want ${String(want)}`);
}

async function doubled(through) {
  const [from, to] = [sharedChan(), sharedChan(1)];
  const relayed = through(from, to);
  go(async () => {
    for (let n = 0; n < 100; n++) await from.send(n);
    from.close();
  });
  let sum = 0;
  for await (const n of to) sum += n;
  await relayed;
  return sum;
}

const checks = {
  "a call returns the function's result": async () => equal(await square(7), 49),
  "channels connect threads": async () => equal(await doubled(relay), 9900),
  "a worker may block": async () => equal(await doubled(relayBlocking), 9900),
  "an error reaches the caller": async () => {
    const error = await fail().catch((thrown) => thrown);
    equal(error instanceof RangeError && error.message, "no");
  },
  "an async generator streams its values until the loop is left": async () => {
    const [seen, ended] = [[], sharedChan(1)];
    for await (const n of naturals(ended)) if (seen.push(n) === 3) break;
    equal(`${seen.join()} ${ended.tryRecv()}`, "1,2,3 true");
  },
  "mapParallel agrees with map": () => compareMaps(map, mapParallel, job),
  "a Blob can be an argument": async () => equal(await read(new Blob(["text"])), "text"),
  "a SharedArrayBuffer is shared, as an argument and as a result": async () => {
    const words = new Int32Array(new SharedArrayBuffer(4));
    const returned = await mark(words);
    equal(words[0], 7);
    returned[0] = 8;
    equal(words[0], 8);
    await pass(words);
    equal(words[0], 7);
  },
  "transferred buffers pass through selects": async () => {
    const [from, to] = [sharedChan(50), sharedChan(50)];
    for (let n = 0; n < 50; n++) await from.send(moved(new Uint8Array(100_000).fill(n)));
    const relayed = relayBySelect(from, to, 50);
    for (let n = 0; n < 50; n++) equal((await select([recv(to)])).value[99_999], n);
    await relayed;
  },
  "a blocking receive gets a transferred buffer, or in a browser says why not": async () => {
    const from = sharedChan(1);
    await from.send(moved(new Uint8Array(8)));
    const got = await receiveBlocking(from).catch((error) => error.name);
    equal(got, "document" in globalThis ? "MustNotBlockError" : 8);
  },
  "a typed array in a transfer list is refused before anything moves": async () => {
    const [bytes, beside] = [new Uint8Array(8), new ArrayBuffer(8)];
    const error = await square(transfer(bytes, [beside, bytes])).catch((thrown) => thrown);
    equal(error.name, "CannotCrossError");
    equal(beside.byteLength, 8);
  },
  "a worker still responds after a long wait": async () => {
    const [from, to] = [sharedChan(), sharedChan()];
    const relayed = relay(from, to);
    await sleep(1200);
    await from.send(4);
    equal(await to.recv(), 8);
    from.close();
    await relayed;
  },
  "a signal ends a call that never yields": async () => {
    const [controller, begun] = [new AbortController(), sharedChan(1)];
    const spinning = spin.until(controller.signal, begun);
    await begun.recv();
    controller.abort(new Error("enough"));
    equal((await spinning.catch((thrown) => thrown)).message, "enough");
  },
  "shutdown ends the workers, and the next call starts others": async () => {
    await square(1);
    await shutdown();
    equal(await square(3), 9);
    await shutdown();
  },
  "an OsThread puts into a SharedQueue": async () => {
    const [lock, queue] = [new SharedLock(), new SharedQueue()];
    const thread = new OsThread({ target: put, args: [lock, queue, 4] });
    thread.start();
    equal(await queue.get(), 8);
    await thread.join();
  },
};

if ("document" in globalThis) {
  checks["an OffscreenCanvas moves to a worker, and its bitmap moves back"] = async () => {
    const canvas = new OffscreenCanvas(2, 2);
    const bitmap = await paint(transfer(canvas, [canvas]));
    equal(canvas.width, 0);
    const context = new OffscreenCanvas(2, 2).getContext("2d");
    context.drawImage(bitmap, 0, 0);
    equal(context.getImageData(1, 1, 1, 1).data.join(), "1,2,3,255");
  };
  checks["the canvas of a page moves to a worker"] = async () => {
    const canvas = globalThis.document.createElement("canvas").transferControlToOffscreen();
    equal((await paint(transfer(canvas, [canvas]))).width, 300);
  };
} else {
  checks["a call with a shared buffer and a Blob runs while the main thread blocks"] = async () => {
    const inThread = (...args) => {
      const thread = new OsThread({ target: announce, args });
      thread.start();
      return thread.join();
    };
    await announcing.warmUp();
    for (const call of [announcing, inThread]) {
      const words = new Int32Array(new SharedArrayBuffer(4));
      const ended = call(words, new Blob(["7"]));
      Atomics.wait(words, 0, 0, 30_000);
      equal(words[0], 7);
      await ended;
    }
    await shutdown();
  };
}

/** In a page that is not cross-origin isolated, the error names the missing headers. */
async function withoutSharedMemory() {
  const error = await square(7).catch((thrown) => thrown);
  equal(/Cross-Origin-Opener-Policy.*Cross-Origin-Embedder-Policy/.test(error.message), true);
}

/** Runs all checks. Returns a line for each, and the number of failures. */
export async function threads(isIsolated = true) {
  const all = isIsolated ? checks : { "the error names the missing headers": withoutSharedMemory };
  if (isIsolated) GOMAXPROCS(2);
  const lines = [];
  let failed = 0;
  for (const [name, check] of Object.entries(all)) {
    try {
      await check();
      lines.push(`ok     ${name}`);
    } catch (error) {
      failed++;
      lines.push(`FAILED ${name}: ${error?.stack ?? error}`);
    }
  }
  return { lines, failed };
}
