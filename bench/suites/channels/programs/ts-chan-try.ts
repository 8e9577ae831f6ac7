/** ts-chan 0.6 in unsafe mode, trying each operation before awaiting it: the fastest way to use it. */

import { lacking, type ProgramSet } from "../program-set.ts";
import { type Chan, makeChan } from "../ts-chan-programs.ts";

async function stream(size: number, capacity: number): Promise<number> {
  const numbers = makeChan(capacity, "unsafe");
  const producing = sendEvery(numbers, 0, 1, size);
  let sum = 0;
  for (let i = 0; i < size; i++) sum += (numbers.tryRecv() ?? (await numbers.recv())).value;
  await producing;
  return sum;
}

async function sendEvery(channel: Chan, first: number, step: number, end: number): Promise<void> {
  for (let i = first; i < end; i += step) {
    if (!channel.trySend(i)) await channel.send(i);
  }
}

export const programSet: ProgramSet = { ...lacking("has no program that tries first"), stream };
