// Prints the command line as a worker sees it, and loses an error there. Its start is guarded as in many scripts.

import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { errgroup, main, sleep } from "goroutine-kit";
import { parallel } from "goroutine-kit/parallel";

const atImport = process.argv.slice(2);
const onWorker = parallel(import.meta.url, async () => {
  if (atImport.includes("--lose")) await loseError();
  return [atImport, process.argv];
});

/** Resolves once the error has been reported. The engine decides after how many collections that is. */
async function loseError(): Promise<void> {
  (await import("node:v8")).setFlagsFromString("--expose-gc");
  const gc: () => void = (await import("node:vm")).runInNewContext("gc");
  const write = process.stderr.write.bind(process.stderr);
  let isReported = false;
  process.stderr.write = (text: string) => {
    isReported = true;
    return write(text);
  };
  // In a function of its own, since a paused one may keep the group alive.
  const fail = () => new errgroup.Group().go(() => Promise.reject(new Error("lost")));
  await fail();
  // With an argument, even undefined, `gc` collects only young objects.
  while (!isReported) await sleep(1).then(() => gc());
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  console.log("started");
  main(async () => console.log(isDeepStrictEqual(await onWorker(), [atImport, process.argv])));
}
