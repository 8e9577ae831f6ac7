/** ts-chan 0.6 in unsafe mode, trying each operation before awaiting it: the fastest way to use it. */

import { lacking, type ProgramSet, type Search, type Senders } from "../program-set.ts";
import { type Chan, makeChan, makeSelect, selected } from "../ts-chan-programs.ts";

const make = (capacity: number) => makeChan(capacity, "unsafe");

async function pingPong(size: number): Promise<number> {
  const ping = make(0);
  const pong = make(0);
  const echo = async () => {
    for (let i = 0; i < size; i++) {
      const { value } = ping.tryRecv() ?? (await ping.recv());
      if (!pong.trySend(value + 1)) await pong.send(value + 1);
    }
  };
  const echoing = echo();
  let sum = 0;
  for (let i = 0; i < size; i++) {
    if (!ping.trySend(i)) await ping.send(i);
    sum += (pong.tryRecv() ?? (await pong.recv())).value;
  }
  await echoing;
  return sum;
}

async function stream(size: number, capacity: number): Promise<number> {
  const numbers = make(capacity);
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

async function sendInTurn(channels: readonly Chan[], size: number): Promise<void> {
  for (let i = 0; i < size;) {
    for (const channel of channels) {
      if (!channel.trySend(i)) await channel.send(i);
      i++;
    }
  }
}

async function selecting(size: number, width: number, senders: Senders): Promise<number> {
  const channels = Array.from({ length: width }, () => make(0));
  const sending =
    senders === "each"
      ? Promise.all(channels.map((channel, first) => sendEvery(channel, first, width, size)))
      : sendInTurn(channels, size);
  const select = makeSelect(channels, "unsafe");
  let sum = 0;
  for (let i = 0; i < size; i++) sum += selected(select, select.poll() ?? (await select.wait()));
  await sending;
  return sum;
}

async function count(out: Chan, search: Search): Promise<void> {
  for (let n = 2; !search.ended; n++) {
    if (!out.trySend(n)) await out.send(n);
  }
}

async function filter(numbers: Chan, out: Chan, prime: number, search: Search): Promise<void> {
  while (!search.ended) {
    const { value } = numbers.tryRecv() ?? (await numbers.recv());
    if (value % prime !== 0 && !out.trySend(value)) await out.send(value);
  }
}

async function sieve(size: number): Promise<number> {
  const endless: Promise<void>[] = [];
  const search: Search = { ended: false };
  let numbers = make(0);
  endless.push(count(numbers, search));
  let sum = 0;
  for (let i = 0; i < size; i++) {
    const { value: prime } = numbers.tryRecv() ?? (await numbers.recv());
    sum += prime;
    const passed = make(0);
    endless.push(filter(numbers, passed, prime, search));
    numbers = passed;
  }
  search.ended = true;
  return sum;
}

export const programSet: ProgramSet = {
  ...lacking("has no program that tries first"),
  pingPong,
  stream,
  selecting,
  sieve,
};
