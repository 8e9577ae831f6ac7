// Cancels busy, blocked and starting workers, while other threads exchange checksummed values and count under a mutex. No
// value may change, every call must end, and shared memory must not grow. The workers import this module, too.

import { dump, sleep } from "goroutine-kit";
import {
  GOMAXPROCS,
  parallel,
  recycleWorkers,
  SharedMutex,
  sharedChan,
  shutdown,
} from "goroutine-kit/parallel";
import { OsThread, portable } from "goroutine-kit/threading/os";

const SEED = 1;
const LANES = 4;
/** Much longer than any step takes. */
const LIMIT_MS = 90_000;
/** What the main thread's own free lists and the published functions can take, however many workers are cancelled. */
const MAX_BYTES = 96 * 1024;

function seeded(seed) {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return (state >>> 8) % below;
  };
}

const sumOf = (text) => [...text].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) | 0, 0);

function newValue(random) {
  const text = `${random(1e6)}`.repeat(1 + random(250));
  return { text, sum: sumOf(text) };
}

function checked(value) {
  if (sumOf(value.text) !== value.sum) throw new Error("a value has changed");
  return value;
}

/** A count, and a word that is set after the cancellation. */
const newWords = () => new Int32Array(new SharedArrayBuffer(8));

async function countUnder(mutex, count, ms) {
  await mutex.lock();
  const before = Atomics.load(count, 0);
  await sleep(ms);
  if (Atomics.add(count, 0, 1) !== before) throw new Error("two threads held one mutex");
  mutex.unlock();
}

const echo = parallel(import.meta.url, async (from, to, mutex, count) => {
  for (let value = await from.recv(); value !== undefined; value = await from.recv()) {
    await countUnder(mutex, count, 1);
    await to.send(checked(value));
  }
});

/** Counts under the mutex for a while, without returning to the event loop. It naps, to leave the cores to the others. */
const hog = portable(import.meta.url, (ms, mutex, count) => {
  mutex.lockSync();
  const [nap, endMs] = [newWords(), Date.now() + ms];
  // The caller waits for the first count, so make it even if the OS has paused this thread for all of `ms`.
  do {
    Atomics.add(count, 0, 1);
    Atomics.wait(nap, 0, 0, 2);
  } while (Date.now() < endMs);
});

/** What a worker may be doing when it is cancelled. Each sets `count` once it has begun. */
const STATES = {
  busy: (mutex, count) => {
    hog(2500, mutex, count);
    sharedChan().recvSync();
  },
  "about to return": (mutex, count) => {
    hog(10, mutex, count);
    Atomics.wait(count, 1, 0);
    return "a result that nobody wants".repeat(9);
  },
  blocked: (mutex, count) => {
    hog(10, mutex, count);
    sharedChan().recvSync();
  },
  awaiting: async (mutex, count) => {
    hog(10, mutex, count);
    await sharedChan().recv();
  },
  "locking in a loop": (mutex, count) => {
    for (; ; mutex.unlock()) {
      mutex.lockSync();
      Atomics.add(count, 0, 1);
    }
  },
  "sending in a loop": (_, count) => {
    Atomics.add(count, 0, 1);
    for (const own = sharedChan(1), random = seeded(SEED); ; own.recvSync())
      own.sendSync(newValue(random).text.repeat(10));
  },
  "waiting for a busy thread": async (mutex, count) => {
    const thread = new OsThread({ target: hog, args: [2500, mutex, count] });
    thread.start();
    await thread.join();
  },
};

const victim = parallel(import.meta.url, (state, mutex, count) => STATES[state](mutex, count));

async function within(step, promise) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it did not end\n${dump()}`)), LIMIT_MS);
  });
  try {
    await Promise.race([promise, late]);
  } catch (error) {
    throw new Error(`${step}: ${String(error)}`, { cause: error });
  } finally {
    clearTimeout(timer);
  }
}

async function cancelOne(state, random) {
  const [mutex, count, stop] = [new SharedMutex(), newWords(), new AbortController()];
  const call = victim.until(stop.signal, state, mutex, count).catch((error) => {
    if (error !== stop.signal.reason) throw error;
  });
  const begin = async () => {
    while (Atomics.load(count, 0) === 0) await sleep(2);
  };
  await within(`${state}, the start of the call`, begin());
  await sleep(random(30));
  stop.abort();
  await within(`${state}, the cancelled call`, call);
  Atomics.store(count, 1, 1);
  Atomics.notify(count, 1);
  const counted = countUnder(mutex, count, 20).catch(async (error) => {
    if (!(await mutex.repair())) throw error;
    return countUnder(mutex, count, 20);
  });
  await within(`${state}, the release of the worker's mutex`, counted);
}

/** Cancelling a call that has not begun ends no thread, so this recycles workers that are starting. */
async function endStarting(random) {
  const stop = new AbortController();
  const call = victim.until(stop.signal, "blocked", new SharedMutex(), newWords()).catch(() => {});
  await sleep(random(300));
  stop.abort();
  await call;
  return { recycled: recycleWorkers() };
}

/** Keeps a backlog of values on their way through a worker and back, until the run is over. */
async function exchange(running, mutex, count, random) {
  const [out, back] = [sharedChan(8), sharedChan(16)];
  const echoing = echo(out, back, mutex, count).finally(() => back.close());
  const sent = [];
  const send = async () => {
    for (; !running.isOver; await sleep(5)) {
      sent.push(newValue(random));
      await out.send(sent.at(-1));
    }
    out.close();
  };
  const receive = async () => {
    for await (const value of back) {
      if (checked(value).sum !== sent.shift().sum) throw new Error("a value was replaced");
      await countUnder(mutex, count, 5);
    }
  };
  await Promise.all([echoing, send(), receive()]);
  if (sent.length > 0) throw new Error("values were lost");
}

async function stress(cancellations) {
  const states = ["starting", ...Object.keys(STATES)];
  const [running, mutex, count, recyclings] = [
    { isOver: false },
    new SharedMutex(),
    newWords(),
    [],
  ];
  const lane = async (_, first) => {
    const random = seeded(SEED + first);
    for (let n = 0; n * LANES < cancellations; n++) {
      const state = states[(n + 2 * first) % states.length];
      if (state === "starting") recyclings.push((await endStarting(random)).recycled);
      else await cancelOne(state, random);
    }
  };
  const exchanges = Promise.all(
    [1, 2].map((n) => exchange(running, mutex, count, seeded(SEED - n))),
  );
  await Promise.race([exchanges, Promise.all(Array.from({ length: LANES }, lane))]);
  running.isOver = true;
  await within("the exchange of values", exchanges);
  await within("the shutdown", shutdown());
  for (const recycled of recyclings) await within("a recycling", recycled);
}

/** Makes the package's shared memory. Returns a function that starts a collection, and returns the bytes in use. */
async function watchMemory() {
  const internal = (path) =>
    import(
      new URL(`../node_modules/goroutine-kit/dist/modules/workers/${path}.js`, import.meta.url).href
    );
  const { Segments } = await internal("memory/segments");
  const { firstRecord } = await internal("memory/thread-records");
  const { collectGarbage } = await internal("platform/collector");
  const Real = SharedArrayBuffer;
  let words = [];
  globalThis.SharedArrayBuffer = new Proxy(Real, {
    construct(_, [bytes]) {
      const buffer = new Real(bytes);
      if (bytes > 4 * words.length) words = new Int32Array(buffer);
      return buffer;
    },
  });
  sharedChan();
  globalThis.SharedArrayBuffer = Real;
  const segments = new Segments(words, firstRecord(words));
  return () => {
    collectGarbage();
    return segments.usage().reduce((bytes, { size, count }) => bytes + 4 * size * count, 0);
  };
}

export async function endings(cancellations) {
  const bytesInUse = await watchMemory();
  GOMAXPROCS(LANES);
  await stress(cancellations);
  for (const endMs = Date.now() + LIMIT_MS; bytesInUse() > MAX_BYTES && Date.now() < endMs;)
    await sleep(200);
  const bytes = bytesInUse();
  return {
    failed: bytes > 0 && bytes <= MAX_BYTES ? 0 : 1,
    lines: [`${bytes} bytes in use, of at most ${MAX_BYTES}`],
  };
}
