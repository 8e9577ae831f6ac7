// Prints the command line as a worker sees it, and loses an error there. Its start is guarded as in many scripts.

import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { errgroup, main, sleep } from "goroutine-kit";
import { parallel } from "goroutine-kit/parallel";

const atImport = process.argv.slice(2);
const onWorker = parallel(import.meta.url, async () => {
  if (atImport.includes("--lose")) {
    (await import("node:v8")).setFlagsFromString("--expose-gc");
    const gc: () => void = (await import("node:vm")).runInNewContext("gc");
    await new errgroup.Group().go(() => Promise.reject(new Error("lost")));
    for (let n = 0; n < 5; n++) await sleep(1).then(gc);
  }
  return [atImport, process.argv];
});

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  console.log("started");
  main(async () => console.log(isDeepStrictEqual(await onWorker(), [atImport, process.argv])));
}
