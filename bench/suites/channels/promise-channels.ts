/**
 * The programs of all libraries whose channels have two functions that return promises, so that ts-chan,
 * @thi.ng/csp, medium and csp-ts run identical programs.
 *
 * A process loads only one library, so each call through `channels` has one target and V8 inlines it.
 */

import { type Cannot, cannot, type Program } from "../../harness/program.ts";
import { allStarted } from "../../harness/started.ts";
import { type ProgramSet, type Search } from "./program-set.ts";

export interface PromiseChannels<Channel, Received> {
  /** Makes a channel. For capacity 0, it is unbuffered, or as close to it as the library allows. */
  make(capacity: number): Channel;
  send(channel: Channel, value: number): Promise<unknown>;
  recv(channel: Channel): Promise<Received>;
  /** Extracts the number from the result of `recv`. */
  value(received: Received): number;
}

/** A select over some channels. It is in two steps, since an async wrapper would cost the library a promise. */
interface Select {
  wait(): Promise<unknown>;
  /** Extracts the number from the result of `wait`. */
  value(selected: unknown): number;
}

export type MakeSelect<Channel> = (channels: readonly Channel[]) => Select;

/** The maximum number of waiters per channel. More are spread over several channels. */
export interface Limits {
  readonly waitersAChannel: number;
}

const UNLIMITED: Limits = { waitersAChannel: Number.POSITIVE_INFINITY };

/** Returns the programs. None of these libraries has a mutex or goroutines. */
export function promiseChannelPrograms<Channel, Received>(
  libraryName: string,
  channels: PromiseChannels<Channel, Received>,
  select: MakeSelect<Channel> | Cannot,
  limits: Limits = UNLIMITED,
): ProgramSet {
  const noMutex = cannot(`${libraryName} has no mutex`);
  const selecting = (width: number, senders: Senders<Channel, Received>) =>
    typeof select === "function" ? selectProgram(channels, select, width, senders) : select;
  return {
    programs: {
      "ping-pong": pingPong(channels),
      "stream-0": stream(channels, 0),
      "stream-128": stream(channels, 128),
      "select-2": selecting(2, oneSenderEach),
      "select-16": selecting(16, oneSenderEach),
      "select-2-one-sender": selecting(2, oneSenderInTurn),
      "select-16-one-sender": selecting(16, oneSenderInTurn),
      spawn: cannot(`${libraryName} has no goroutines`),
      sieve: sieve(channels),
      mutex: noMutex,
      "mutex-contended": noMutex,
    },
    park: (count) => park(channels, count, limits),
    pingPongUntil: (stop) => pingPongUntil(channels, stop),
  };
}

function pingPong<C, R>({ make, send, recv, value }: PromiseChannels<C, R>): Program {
  return async (size) => {
    const ping = make(0);
    const pong = make(0);
    const echo = async () => {
      for (let i = 0; i < size; i++) await send(pong, value(await recv(ping)) + 1);
    };
    const echoing = echo();
    let sum = 0;
    for (let i = 0; i < size; i++) {
      await send(ping, i);
      sum += value(await recv(pong));
    }
    await echoing;
    return sum;
  };
}

function stream<C, R>(
  { make, send, recv, value }: PromiseChannels<C, R>,
  capacity: number,
): Program {
  return async (size) => {
    const numbers = make(capacity);
    const produce = async () => {
      for (let i = 0; i < size; i++) await send(numbers, i);
    };
    const producing = produce();
    let sum = 0;
    for (let i = 0; i < size; i++) sum += value(await recv(numbers));
    await producing;
    return sum;
  };
}

/** Starts senders of the numbers below `size` over the channels. Resolves once all are sent. */
type Senders<C, R> = (
  library: PromiseChannels<C, R>,
  channels: readonly C[],
  size: number,
) => Promise<unknown>;

function oneSenderEach<C, R>(
  { send }: PromiseChannels<C, R>,
  channels: readonly C[],
  size: number,
): Promise<unknown> {
  const produce = async (channel: C, first: number) => {
    for (let i = first; i < size; i += channels.length) await send(channel, i);
  };
  return Promise.all(channels.map(produce));
}

async function oneSenderInTurn<C, R>(
  { send }: PromiseChannels<C, R>,
  channels: readonly C[],
  size: number,
): Promise<void> {
  for (let i = 0; i < size; ) {
    for (const channel of channels) await send(channel, i++);
  }
}

function selectProgram<C, R>(
  library: PromiseChannels<C, R>,
  makeSelect: MakeSelect<C>,
  width: number,
  senders: Senders<C, R>,
): Program {
  return async (size) => {
    const channels = Array.from({ length: width }, () => library.make(0));
    const sending = senders(library, channels, size);
    const select = makeSelect(channels);
    let sum = 0;
    for (let i = 0; i < size; i++) sum += select.value(await select.wait());
    await sending;
    return sum;
  };
}

function sieve<C, R>({ make, send, recv, value }: PromiseChannels<C, R>): Program {
  const count = async (out: C, search: Search): Promise<void> => {
    for (let n = 2; !search.ended; n++) await send(out, n);
  };
  const filter = async (numbers: C, out: C, prime: number, search: Search): Promise<void> => {
    while (!search.ended) {
      const n = value(await recv(numbers));
      if (n % prime !== 0) await send(out, n);
    }
  };
  return async (size) => {
    const search: Search = { ended: false };
    const endless: Promise<void>[] = [];
    let numbers = make(0);
    endless.push(count(numbers, search));
    let sum = 0;
    for (let i = 0; i < size; i++) {
      const prime = value(await recv(numbers));
      sum += prime;
      const passed = make(0);
      endless.push(filter(numbers, passed, prime, search));
      numbers = passed;
    }
    search.ended = true;
    return sum;
  };
}

async function park<C, R>(
  { make, send, recv, value }: PromiseChannels<C, R>,
  size: number,
  { waitersAChannel }: Limits,
): Promise<() => Promise<number>> {
  const channels: C[] = [];
  const waiting: Promise<void>[] = [];
  let started = 0;
  let sum = 0;
  const wait = async (channel: C) => {
    started++;
    // Not `sum += await`, which would read the sum before waiting.
    const received = value(await recv(channel));
    sum += received;
  };
  let channel = make(0);
  for (let i = 0; i < size; i++) {
    if (i % waitersAChannel === 0) channel = make(0);
    channels.push(channel);
    waiting.push(wait(channel));
  }
  await allStarted(() => started, size);
  return async () => {
    for (const [i, parkedOn] of channels.entries()) await send(parkedOn, i);
    await Promise.all(waiting);
    return sum;
  };
}

async function pingPongUntil<C, R>(
  { make, send, recv, value }: PromiseChannels<C, R>,
  stop: () => boolean,
): Promise<number> {
  const ping = make(0);
  const pong = make(0);
  let wrong = 0;
  const echo = async () => {
    for (let n = value(await recv(ping)); n >= 0; n = value(await recv(ping))) {
      await send(pong, n + 1);
    }
  };
  const echoing = echo();
  for (let i = 0; !stop(); i++) {
    await send(ping, i);
    if (value(await recv(pong)) !== i + 1) wrong++;
  }
  await send(ping, -1);
  await echoing;
  return wrong;
}
