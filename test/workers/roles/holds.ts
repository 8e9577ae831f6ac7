// Uses a channel whose lock is held by a thread that was just terminated. The main thread has not heard of its end.

import { currentAgent, type SharedChannel, WorkerDiedError } from "../../../src/workers/index.ts";
import { newChannel } from "../new-channel.ts";
import { startHolder } from "./holder.ts";

const [locked, ready] = [0, 1].map(() => newChannel<boolean>(currentAgent(), 1)) as [
  SharedChannel<boolean>,
  SharedChannel<boolean>,
];
const thread = startHolder({ locked: locked.address, ready: ready.address }, "holder", () => {});
await ready.recv();
const ended = thread.terminate();
try {
  locked.trySend(true);
} catch (error) {
  console.log(error instanceof WorkerDiedError);
}
await ended;
