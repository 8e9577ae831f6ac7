// The first module of a WebWorker: gives the thread the host's changes and a worker's globals, and runs its script.

import type { Blob } from "node:buffer";
import process from "node:process";
import { parentPort, workerData } from "node:worker_threads";
import { hosts } from "./hosts.ts";

const { host, script } = workerData as { host: string; script: string | Blob };
const scope = Object.assign(globalThis, {
  onmessage: null as ((event: { data: unknown }) => void) | null,
  postMessage: (message: unknown) => parentPort?.postMessage(message),
  close: () => process.exit(),
});
const url =
  typeof script === "string"
    ? script
    : `data:text/javascript,${encodeURIComponent(await script.text())}`;
hosts[host]?.prepare?.();
await import(url);
parentPort?.on("message", (data) => scope.onmessage?.({ data }));
