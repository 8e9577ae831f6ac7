// A program without `main`. It must stay alive while it waits for workers.

import { isMainThread } from "node:worker_threads";
import { OsThread, ProcessPoolExecutor, portable } from "goroutine-kit/threading/os";

const nothing = portable(import.meta.url, () => {});

if (isMainThread) {
  const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
  await pool.submit(nothing).result();
  await pool.shutdown();
  const thread = new OsThread({ target: nothing, daemon: true });
  thread.start();
  await thread.join();
  console.log("went on");
}
