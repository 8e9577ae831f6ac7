// Forces garbage collection, for tests that check what can be collected.

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");
setFlagsFromString("--allow-natives-syntax");
// V8 optimizes functions on another thread, and keeps a closure alive with all its variables until that is done.
const finishCompilingAndCollect = runInNewContext(
  "() => { %FinalizeOptimization(); gc(); }",
) as () => void;

/** Collects garbage in a new macrotask. In the current one, the stack and dereferenced WeakRefs keep objects alive. */
export async function collectGarbage(): Promise<void> {
  await new Promise<void>((resolve) => setImmediate(resolve));
  finishCompilingAndCollect();
}
