// The plain Worker that shows what postMessage delivers.

import { parentPort } from "node:worker_threads";
import { summaryOf } from "./summary.ts";

const answer = (summary: unknown) => parentPort?.postMessage(summary);

parentPort?.on("message", (value) => {
  summaryOf(value).then(answer, answer);
});
// Node may post some values that it then cannot deliver.
parentPort?.on("messageerror", () => answer(undefined));
