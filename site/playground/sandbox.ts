/**
 * The sandbox of a program: a worker inside a hidden frame.
 *
 * Invariants:
 * - The frame has no origin, so the site's storage is closed to it, and its policy forbids all requests. The worker
 *   inherits both.
 * - The program runs only in the worker. The frame could still send a request by navigating itself.
 * - Each run has its own sandbox, so neither an endless loop nor a changed global affects the next.
 */

import { html } from "../browser/dom.ts";
import type { Answer, WorkerRequest } from "./worker.ts";

/** Defined by the build: the worker's code. */
declare const PLAYGROUND_WORKER: string;

/** Defined by its own script: the code of parser.ts. */
declare const PLAYGROUND_PARSER: string;

const PARSER_URL = new URL(
  "playground-parser.js",
  (document.currentScript as HTMLScriptElement).src,
);
let parser: Promise<string> | undefined;

function loadParser(): Promise<string> {
  return (parser ??= new Promise((resolve, reject) => {
    const script = html("script", { src: PARSER_URL.href });
    script.onload = () => resolve(PLAYGROUND_PARSER);
    script.onerror = () => {
      parser = undefined;
      reject(new Error("The parser for preemption could not be loaded. Press Run to try again."));
    };
    document.head.append(script);
  }));
}

const FRAME = `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:">
<script>
onmessage = ({ source, data: { code, order }, ports: [port] }) => {
  if (source !== parent) return;
  const worker = new Worker(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
  worker.onmessage = ({ data }) => port.postMessage(data);
  worker.onerror = ({ message }) => port.postMessage({ kind: "refused", reason: message || "This browser could not start the program." });
  worker.postMessage(order);
};
</script>`;

/** The time after which a silent worker counts as stuck. */
const SILENCE_MS = 5000;
const STUCK = `The program was stopped after ${SILENCE_MS / 1000} seconds: it probably has a loop that never waits, so that no timer and no other goroutine can run. Awaiting a promise that is already settled does not wait, and the clock stands still during such a loop.`;

/** Runs `order` and passes on its answers. The returned function ends the run; no answer follows it. */
export function runInSandbox(order: WorkerRequest, take: (answer: Answer) => void): () => void {
  const frame = html("iframe", { sandbox: "allow-scripts", srcdoc: FRAME, hidden: "" });
  const { port1, port2 } = new MessageChannel();
  let guard = 0;
  const stop = (): void => {
    clearTimeout(guard);
    port1.onmessage = null;
    port1.close();
    frame.remove();
  };
  const hear = (answer: Answer): void => {
    clearTimeout(guard);
    if (answer.kind === "outcomes" || answer.kind === "refused") stop();
    take(answer);
    // The time that the page has taken to show the answer is no silence of the worker.
    if (frame.isConnected)
      guard = window.setTimeout(() => hear({ kind: "refused", reason: STUCK }), SILENCE_MS);
  };
  port1.onmessage = ({ data }: MessageEvent<Answer>) => hear(data);
  // After `stop`, the frame has no window.
  frame.onload = () =>
    (order.preempts ? loadParser() : Promise.resolve("")).then(
      (code) =>
        frame.contentWindow?.postMessage({ code: code + PLAYGROUND_WORKER, order }, "*", [port2]),
      (error: Error) => frame.isConnected && hear({ kind: "refused", reason: error.message }),
    );
  document.body.append(frame);
  return stop;
}
