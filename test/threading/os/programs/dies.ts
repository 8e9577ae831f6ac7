// Blocks the main thread until a thread has ended that dies before its target returns.

import { main } from "goroutine-kit/threading";
import { OsThread, portable, SharedLock } from "goroutine-kit/threading/os";

const die = portable(import.meta.url, (lock: SharedLock) => {
  lock.acquireSync();
  process.exit(3);
});

main(() => {
  const lock = new SharedLock();
  const thread = new OsThread({ target: die, args: [lock], name: "short-lived" });
  thread.start();
  thread.joinSync();
  lock.repair(undefined, { sync: true });
  lock.acquireSync();
  console.log(`alive: ${thread.isAlive()}`);
});
