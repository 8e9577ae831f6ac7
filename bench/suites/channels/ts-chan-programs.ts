/**
 * Programs for ts-chan in its default and `unsafe` modes. The unsafe mode avoids the iteration of the event loop
 * that each operation may otherwise take.
 *
 * ts-chan's type declarations import without file extensions, so they resolve to `any` under `nodenext`. The
 * interfaces here replace the types that the programs use.
 */

import * as tsChan from "ts-chan";
import { cannot } from "../../harness/program.ts";
import type { ProgramSet } from "./program-set.ts";
import { promiseChannelPrograms } from "./promise-channels.ts";

export interface Received<T = number> {
  readonly value: T;
}

export interface Chan<T = number> {
  send(value: T, signal?: AbortSignal): Promise<void>;
  recv(signal?: AbortSignal): Promise<Received<T>>;
  trySend(value: T): boolean;
  tryRecv(): Received<T> | undefined;
  setUnsafe(unsafe: boolean): Chan<T>;
}

interface RecvCase {
  readonly "~recvCase"?: true;
}

export interface Select {
  readonly cases: readonly RecvCase[];
  poll(): number | undefined;
  wait(): Promise<number>;
  recv(ready: RecvCase): Received;
  setUnsafe(unsafe: boolean): Select;
}

interface TsChan {
  readonly Chan: new <T>(capacity: number) => Chan<T>;
  readonly Select: new (cases: readonly RecvCase[]) => Select;
  recv(channel: Chan): RecvCase;
}

const library = tsChan as unknown as TsChan;

export type Safety = "as it comes" | "unsafe";

export function makeChan<T = number>(capacity: number, safety: Safety): Chan<T> {
  return new library.Chan<T>(capacity).setUnsafe(safety === "unsafe");
}

function makeSelect(channels: readonly Chan[], safety: Safety): Select {
  const cases = channels.map((channel) => library.recv(channel));
  return new library.Select(cases).setUnsafe(safety === "unsafe");
}

/** Returns the value of the selected case. */
function selected(select: Select, index: number): number {
  const ready = select.cases[index];
  if (ready === undefined) throw new Error(`ts-chan: no case ${index}`);
  return select.recv(ready).value;
}

export function tsChanPrograms(safety: Safety): ProgramSet {
  const programSet = promiseChannelPrograms(
    "ts-chan",
    {
      make: (capacity) => makeChan(capacity, safety),
      send: (channel, value) => channel.send(value),
      recv: (channel) => channel.recv(),
      value: (received: Received) => received.value,
    },
    (channels) => {
      const select = makeSelect(channels, safety);
      return { wait: () => select.wait(), value: (index: number) => selected(select, index) };
    },
  );
  return {
    ...programSet,
    pingPongWithContext: cannot("ts-chan has no contexts"),
    pingPongWithSignal: (size) => pingPongUnder(new AbortController().signal, size, safety),
    request: (size) => request(size, safety),
    forSelect: (size, width) => forSelect(width, size, safety),
    spawnInGroups: programSet.spawn,
  };
}

async function pingPongUnder(signal: AbortSignal, size: number, safety: Safety): Promise<number> {
  const [ping, pong] = [makeChan(0, safety), makeChan(0, safety)];
  const echo = async (): Promise<void> => {
    for (let i = 0; i < size; i++) await pong.send((await ping.recv(signal)).value + 1, signal);
  };
  const echoing = echo();
  let sum = 0;
  for (let i = 0; i < size; i++) {
    await ping.send(i, signal);
    sum += (await pong.recv(signal)).value;
  }
  await echoing;
  return sum;
}

async function forSelect(width: number, size: number, safety: Safety): Promise<number> {
  const channels = Array.from({ length: width }, () => makeChan(1, safety));
  const requests = channels[width >> 1] as Chan;
  const replies = makeChan(1, safety);
  const select = makeSelect(channels, safety);
  const serve = async (): Promise<void> => {
    for (let i = 0; i < size; i++) replies.trySend(selected(select, await select.wait()));
  };
  const serving = serve();
  let sum = 0;
  for (let i = 0; i < size; i++) {
    requests.trySend(i);
    sum += (await replies.recv()).value;
  }
  await serving;
  return sum;
}

async function request(size: number, safety: Safety): Promise<number> {
  const requests = makeChan<{ n: number; reply: Chan }>(0, safety);
  const serve = async (): Promise<void> => {
    for (let i = 0; i < size; i++) {
      const { n, reply } = (await requests.recv()).value;
      await reply.send(n + 1);
    }
  };
  const serving = serve();
  let sum = 0;
  for (let n = 0; n < size; n++) {
    const reply = makeChan(1, safety);
    await requests.send({ n, reply });
    sum += (await reply.recv()).value;
  }
  await serving;
  return sum;
}
