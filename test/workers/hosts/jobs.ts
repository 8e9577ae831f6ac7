// The functions that the checks run on worker threads.

import process from "node:process";
import { type AtomicInt32, parallel, type SharedMutex } from "goroutine-kit/parallel";

export const square = parallel(import.meta.url, (n: number) => {
  // A message of the program's own is not the end of its worker.
  (globalThis as { postMessage?(message: string): void }).postMessage?.("progress");
  return new Promise((resolve) => setTimeout(resolve, 20, n * n));
});

export const mark = parallel(import.meta.url, (words: Int32Array) => {
  words[0] = 7;
});

export const grow = parallel(import.meta.url, (buffer: ArrayBuffer) => buffer.byteLength + 1);

export const crash = parallel(import.meta.url, () => {
  setTimeout(() => {
    throw new Error("crashed");
  });
  return new Promise(() => {});
});

export const exit = parallel(import.meta.url, (): void => process.exit(5));

export const countForever = parallel(import.meta.url, (mutex: SharedMutex, count: AtomicInt32) => {
  mutex.lockSync();
  for (const nap = new Int32Array(new SharedArrayBuffer(4)); ; Atomics.wait(nap, 0, 0, 1))
    count.add(1);
});
