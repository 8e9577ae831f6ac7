/** Types for libraries without type declarations, limited to what the programs use. */

declare module "comlink/dist/esm/node-adapter.mjs" {
  import type { MessagePort, Worker } from "node:worker_threads";
  import type { Endpoint } from "comlink";
  /** Adapts a Node port or worker for comlink. */
  export default function nodeEndpoint(port: MessagePort | Worker): Endpoint;
}
