// Cancels a worker that counts under a mutex in WebAssembly, which Bun cannot interrupt. The mutex must not pass on while it counts.

import { main, sleep } from "goroutine-kit";
import { parallel, SharedMutex } from "goroutine-kit/parallel";

/** Longer than the delay that stands in for a host's report of a stop. */
const COUNTING_MS = 4000;

// The export `f` adds to word 0 of the shared memory `e.m` until word 1 is set.
const MODULE =
  "AGFzbQEAAAABBAFgAAACCQEBZQFtAgMBAQMCAQAHBQEBZgAAChkBFwADQEEAQQH+HgIAGkEE/hACAEUNAAsL";

const count = parallel(import.meta.url, (mutex, m) => {
  const bytes = Uint8Array.from(atob(MODULE), (letter) => letter.charCodeAt(0));
  const { f } = new WebAssembly.Instance(new WebAssembly.Module(bytes), { e: { m } }).exports;
  mutex.lockSync();
  f();
});

main(async () => {
  const memory = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
  const [words, mutex, stop] = [
    new Int32Array(memory.buffer),
    new SharedMutex(),
    new AbortController(),
  ];
  const call = count.until(stop.signal, mutex, memory).catch(() => {});
  while (Atomics.load(words, 0) === 0) await sleep(5);
  stop.abort();
  await call;
  const timer = setTimeout(() => Atomics.store(words, 1, 1), COUNTING_MS);
  await mutex.lock().catch(async (error) => {
    if (!(await mutex.repair())) throw error;
    return mutex.lock();
  });
  const before = Atomics.load(words, 0);
  await sleep(200);
  if (Atomics.load(words, 0) !== before) throw new Error("two threads held one mutex");
  clearTimeout(timer);
});
