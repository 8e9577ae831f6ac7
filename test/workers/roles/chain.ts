// Uses a channel whose lock is held by a thread that waits for another lock, whose owner was just terminated.

import { currentAgent, type SharedChannel } from "../../../src/workers/index.ts";
import { newChannel } from "../new-channel.ts";
import { startHolder } from "./holder.ts";

const [first, second, ready] = [0, 1, 1].map((capacity) =>
  newChannel<boolean>(currentAgent(), capacity),
) as [SharedChannel<boolean>, SharedChannel<boolean>, SharedChannel<boolean>];
const dying = startHolder({ locked: second.address, ready: ready.address }, "dying", () => {});
await ready.recv();
const waiting = startHolder(
  { locked: first.address, next: second.address, ready: ready.address },
  "waiting",
  () => {},
);
await ready.recv();
const ended = dying.terminate();
console.log(first.trySend(true));
await Promise.all([ended, waiting.terminate()]);
