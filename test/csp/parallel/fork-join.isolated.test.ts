// A call begins while the main thread is busy, although only `postMessage` can copy its arguments. The copies that make this
// possible are not kept.

import { createSecretKey } from "node:crypto";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  GOMAXPROCS,
  SharedWaitGroup,
  shutdown,
  transfer,
} from "../../../src/csp/parallel/index.ts";
import { OsThread, ProcessPoolExecutor } from "../../../src/threading/os/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import {
  ANSWER,
  compute,
  countBuffers,
  crash,
  exit,
  hang,
  MAY_END,
  RUNS,
  reportAndYield,
  reportParallel,
  reportPortable,
  stayParallel,
  stayPortable,
} from "./fork-join-functions.ts";

const { signal } = new AbortController();
const executor = new ProcessPoolExecutor({ maxWorkers: 1 });

const newWords = () => new Int32Array(new SharedArrayBuffer(12));

/** Blocks this thread without the library's knowledge, as a computation would. */
function blockForAnswer(words: Int32Array): number {
  Atomics.wait(words, ANSWER, 0, 20_000);
  return Atomics.load(words, ANSWER);
}

function bufferWith(n: number): SharedArrayBuffer {
  return new Uint8Array(new SharedArrayBuffer(1)).fill(n).buffer;
}

/** Occupies a worker, and returns the function that frees it. */
function occupyWorker(): () => Promise<void> {
  const words = newWords();
  const computing = compute(words);
  expect(blockForAnswer(words)).toBe(1);
  const free = () => {
    Atomics.store(words, MAY_END, 1);
    Atomics.notify(words, MAY_END);
    return computing;
  };
  onTestFinished(free);
  return free;
}

type Way = (words: Int32Array, object: unknown) => Promise<unknown>;

const ways: Record<string, Way> = {
  "a plain call": reportParallel,
  until: (...args) => reportParallel.until(signal, ...args),
  "a generator": (...args) => firstOf(reportAndYield(...args)),
  "a generator with until": (...args) => firstOf(reportAndYield.until(signal, ...args)),
  ProcessPoolExecutor: (...args) => executor.submit(reportPortable, ...args).result(),
  OsThread: (...args) => {
    const thread = new OsThread({ target: reportPortable, args });
    thread.start();
    return thread.join();
  },
};

async function firstOf(values: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of values) break;
}

/** Each object holds the number 7. */
const objects: Record<string, () => unknown> = {
  "a SharedArrayBuffer": () => bufferWith(7),
  "a WebAssembly.Memory": () => {
    const memory = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
    new Uint8Array(memory.buffer)[0] = 7;
    return memory;
  },
  "a WebAssembly.Module": () => {
    const sections = Array.from({ length: 7 }, () => "\0\x02\x01n");
    return new WebAssembly.Module(Buffer.from(`\0asm\x01\0\0\0${sections.join("")}`));
  },
  "a Blob": () => new Blob(["7"]),
  "a KeyObject": () => createSecretKey(new Uint8Array(7)),
  "a CryptoKey": () =>
    crypto.subtle.importKey("raw", new Uint8Array(7), { name: "HMAC", hash: "SHA-256" }, false, [
      "sign",
    ]),
  "a small transferred buffer": (buffer = new ArrayBuffer(7)) => transfer(buffer, [buffer]),
};

async function warmTwoWorkers(): Promise<void> {
  GOMAXPROCS(2);
  await Promise.all([compute.warmUp(), compute.warmUp({ until: true })]);
}

beforeAll(warmTwoWorkers);
afterAll(() => Promise.all([shutdown(), executor.shutdown()]));

describe.each(Object.entries(ways))("%s", (_way, call) => {
  it.each(Object.entries(objects))("with %s runs while the main thread blocks", async (_, make) => {
    const words = newWords();
    const ended = call(words, await make());
    expect(blockForAnswer(words)).toBe(7);
    await ended;
    expect(words[RUNS]).toBe(1);
  });
});

it("calls that wait behind others each run with their own buffer while the main thread blocks", async () => {
  const all = Array.from({ length: 100 }, newWords);
  const calls = all.map((words, n) => reportParallel(words, bufferWith(n + 1)));
  expect(all.map(blockForAnswer)).toEqual(all.map((_, n) => n + 1));
  await Promise.all(calls);
});

it.each([0, 1])(
  "a call that has moved to worker %i runs while the main thread blocks",
  async (to) => {
    const frees = [occupyWorker(), occupyWorker()];
    const words = newWords();
    const ended = reportParallel(words, bufferWith(7));
    await frees[to]?.();
    expect(blockForAnswer(words)).toBe(7);
    await ended;
  },
);

it("a shared buffer arrives beside one that has to be moved", async () => {
  const [words, moved] = [newWords(), new ArrayBuffer(100_000)];
  await reportParallel(words, transfer(moved, [moved]));
  expect([words[ANSWER], moved.byteLength]).toEqual([100_000, 0]);
});

it("a call keeps its buffer although the workers that it waits for die in turn", async () => {
  onTestFinished(warmTwoWorkers);
  await shutdown();
  GOMAXPROCS(1);
  const words = newWords();
  await Promise.allSettled([crash(), crash(), reportParallel(words, bufferWith(7))]);
  expect([words[RUNS], words[ANSWER]]).toEqual([1, 7]);
});

describe("no buffer is kept", () => {
  /** Calls `use` with a source of buffers, and returns the number of those that this thread still has afterwards. */
  async function keptAfter(use: (make: () => Int32Array) => Promise<unknown>): Promise<number> {
    const made: WeakRef<object>[] = [];
    await use((words = newWords()) => {
      made.push(new WeakRef(words.buffer));
      return words;
    });
    for (let n = 0; n < 2; n++) await collectGarbage();
    return made.filter((buffer) => buffer.deref() !== undefined).length;
  }

  it.each(Object.entries(ways))("by the main thread after %s", async (_way, call) => {
    expect(await keptAfter((make) => call(make(), bufferWith(7)))).toBe(0);
  });

  it("by the main thread while calls go on", async () => {
    const words = newWords();
    const made: WeakRef<object>[] = [];
    const make = (unused = newWords()) => (made.push(new WeakRef(unused.buffer)), unused);
    const calls: Promise<unknown>[] = Array.from({ length: 6 }, () => stayParallel(words, make()));
    const thread = new OsThread({ target: stayPortable, args: [words, make()] });
    thread.start();
    onTestFinished(async () => {
      Atomics.store(words, MAY_END, 1);
      await Promise.all([...calls, thread.join()]);
    });
    const keptAndBegun = async () => {
      await collectGarbage();
      return [made.filter((buffer) => buffer.deref() !== undefined).length, words[RUNS]];
    };
    await expect.poll(keptAndBegun).toEqual([0, 7]);
  });

  it("by the main thread after a ProcessPoolExecutor has broken", async () => {
    // The initializer of each worker never lets its call begin.
    const broken = new ProcessPoolExecutor({ initializer: exit, initargs: [newWords()] });
    const kept = await keptAfter(async (make) => {
      const futures = [broken.submit(hang, make()), broken.submit(hang, make())];
      await Promise.allSettled(futures.map((future) => future.result()));
      await broken.shutdown();
    });
    expect(kept).toBe(0);
  });

  function countOnWorkers(meeting = new SharedWaitGroup()) {
    meeting.add(2);
    return Promise.all([countBuffers(meeting), countBuffers(meeting)]);
  }

  it("by a busy worker for more than a few of the calls that move away from it", async () => {
    await countOnWorkers();
    const free = occupyWorker();
    for (let round = 0; round < 40; round++)
      await Promise.all([0, 1, 2].map(() => reportParallel(newWords(), new Blob(["7"]))));
    await free();
    const received = (await countOnWorkers()).map((counts) => counts.received);
    expect(Math.min(...received)).toBeLessThanOrEqual(20);
  });

  it("by any thread after calls have moved from a busy worker", async () => {
    await countOnWorkers();
    const kept = await keptAfter(async (make) => {
      const [freeLate, freeEarly] = [occupyWorker(), occupyWorker()];
      const calls = Array.from({ length: 10 }, () => reportParallel(make(), new Blob(["7"])));
      await Promise.all([freeEarly(), ...calls]);
      await freeLate();
    });
    expect(kept).toBe(0);
    const [one, other] = await countOnWorkers();
    expect(one.received + other.received, "some calls were lent twice").toBeGreaterThan(12);
    for (const counts of [one, other]) expect(counts).toMatchObject({ alive: 0, hasUnread: false });
  });
});
