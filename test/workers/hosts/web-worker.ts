// A Web Worker made of one of Node's. Like a real one, it has no `unref`, and no event for its end.

import { resolveObjectURL } from "node:buffer";
import process from "node:process";
import { Worker } from "node:worker_threads";
import { note } from "./events.ts";

type ErrorListener = (event: { error?: unknown; preventDefault(): void }) => void;

export class WebWorker {
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onerror: ErrorListener | null = null;
  readonly #worker: Worker;

  constructor(url: string | URL) {
    const script = resolveObjectURL(String(url)) ?? String(url);
    this.#worker = new Worker(new URL("./web-worker-boot.js", import.meta.url), {
      workerData: { host: process.argv[2], script },
    });
    const { threadId } = this.#worker;
    for (const event of ["online", "message", "error", "exit"])
      this.#worker.on(event, (...values) => note(`worker ${threadId}:`, event, ...values));
    this.#worker.on("message", (data) => this.onmessage?.({ data }));
    this.#worker.on("error", (error) => this.onerror?.({ error, preventDefault() {} }));
  }

  postMessage(message: unknown, transfer: never[]): void {
    this.#worker.postMessage(message, transfer);
  }

  terminate(): void {
    this.#worker.terminate().catch(console.error);
  }

  /** Returns a class of workers whose script the browser refuses. It then sends an error event that says nothing. */
  static refused(): unknown {
    return class {
      onerror: ErrorListener | null = null;
      postMessage = () => setTimeout(() => this.onerror?.({ preventDefault() {} }));
      terminate(): void {}
    };
  }
}
