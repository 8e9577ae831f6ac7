// A program that waits for a value from another thread. The wait alone must keep the process alive, because the thread
// does not, and only until the value arrives.

import { Worker } from "node:worker_threads";
import { Agent, makeHeap } from "../../../src/workers/index.ts";
import { newChannel } from "../new-channel.ts";

const memory = makeHeap(1 << 20);
const channel = newChannel(new Agent(memory), 0);
const args = [memory, new SharedArrayBuffer(4), channel.address, "blocking", ["arrived"]];
const worker = new Worker(new URL("./worker.js", import.meta.url), {
  workerData: { name: "produce", args },
});
worker.unref();
const { value } = await channel.recvOk();
console.log(value);
