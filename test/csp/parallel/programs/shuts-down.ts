// Shuts the workers down twice at the same time.

import { isMainThread, parallel, shutdown } from "../../../../src/csp/parallel/index.ts";

const square = parallel(import.meta.url, (n: number) => n * n);

if (isMainThread) {
  await square(7);
  await Promise.all([shutdown(), shutdown()]);
  console.log("ended");
}
