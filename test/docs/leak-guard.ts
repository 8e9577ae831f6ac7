// A preload that fails a documented program if it leaks a goroutine. Readers copy these programs into others that live on.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Lets the program live on after `main`, and fails it if goroutines remain. */
const GUARD = `import { isMainThread } from "node:worker_threads";
import { dump, NumGoroutine } from "goroutine-kit";

const exit = process.exit.bind(process);
if (isMainThread) {
  process.on("exit", () => {
    if (NumGoroutine() === 0) return;
    console.error("leaked:", dump());
    process.exitCode = 70;
  });
  process.exit = (status) => {
    if (status) exit(status);
    // Goroutines that wait for timers or I/O may still end. The limit is for those that keep the process alive.
    setInterval(() => NumGoroutine() === 0 && exit(), 5).unref();
    setTimeout(exit, 15_000).unref();
  };
}`;

/** Writes the guard into a folder of programs, and returns the options of Node that load it. */
export function writeGuard(folder: string): string[] {
  writeFileSync(join(folder, "guard.mts"), GUARD);
  return ["--import", pathToFileURL(join(folder, "guard.mts")).href];
}
