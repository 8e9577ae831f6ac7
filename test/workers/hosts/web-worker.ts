// A Web Worker made of one of Node's. Like a real one, it has no `unref` and no event for its end, and it runs on for a
// while after `terminate`. The Web Locks that it holds are released when it has stopped.

import { resolveObjectURL } from "node:buffer";
import { once } from "node:events";
import process from "node:process";
import { setTimeout } from "node:timers";
import { isMainThread, MessageChannel, Worker, workerData } from "node:worker_threads";
import { note } from "./events.ts";

type ErrorListener = (event: { error?: unknown; preventDefault(): void }) => void;

const LINGER_MS = 150;
const held = new Set<string>();

/** The part of `navigator.locks` with which a worker takes a lock for life, and a page looks whether it is free. */
export const locks = {
  async request(name: string, ...rest: unknown[]): Promise<unknown> {
    const granted = rest.at(-1) as (lock: object | null) => unknown;
    if (isMainThread) return granted(held.has(name) ? null : { name });
    workerData.lockPort.postMessage(name);
    await once(workerData.lockPort, "message");
    return granted({ name });
  },
};

export class WebWorker {
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onerror: ErrorListener | null = null;
  readonly #worker: Worker;

  constructor(url: string | URL) {
    const script = resolveObjectURL(String(url)) ?? String(url);
    const { port1: requests, port2: lockPort } = new MessageChannel();
    this.#worker = new Worker(new URL("./web-worker-boot.js", import.meta.url), {
      workerData: { host: process.argv[2], script, lockPort },
      transferList: [lockPort],
    });
    requests.on("message", (name) => {
      held.add(name);
      this.#worker.on("exit", () => held.delete(name));
      requests.postMessage(null);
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
    setTimeout(() => void this.#worker.terminate().catch(console.error), LINGER_MS);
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
