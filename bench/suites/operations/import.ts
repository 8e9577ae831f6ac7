/** Prints the processor time that importing the package takes, in milliseconds. */

import { processorMs } from "../../../src/tools/cpu-time.ts";

const beforeMs = processorMs();
await import("goroutine-kit");
const spentMs = processorMs() - beforeMs;
console.log(String(spentMs));
