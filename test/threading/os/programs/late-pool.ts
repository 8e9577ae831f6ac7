// A thread first uses an executor when the main function has ended, and nobody shuts it down.

import { main, mainThread, sleep, Thread } from "goroutine-kit/threading";
import { ProcessPoolExecutor, portable } from "goroutine-kit/threading/os";

const printSquare = portable(import.meta.url, (n: number) => {
  // Two writes at once must not keep the worker busy for good.
  process.stdout.write(String(n * n));
  process.stdout.write("\n");
});

main(() => {
  const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
  async function target() {
    await mainThread().join();
    await sleep(1);
    await pool.submit(printSquare, 1).result();
    for (const n of [2, 3]) pool.submit(printSquare, n);
  }
  new Thread({ target }).start();
});
