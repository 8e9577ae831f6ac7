/**
 * The programs of all libraries whose channels have two functions that return promises, so that ts-chan,
 * @thi.ng/csp, medium and csp-ts run identical programs.
 *
 * A process loads only one library, so each call of its functions has one target and V8 inlines it.
 */

import { allStarted, type Cannot, cannot } from "../../harness/program.ts";
import { type ProgramSet, type Search, type Senders } from "./program-set.ts";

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

/**
 * Returns the programs. None of these libraries has a mutex or goroutines. Parked goroutines beyond `waitersAChannel` are
 * spread over several channels.
 */
export function promiseChannelPrograms<Channel, Received>(
  libraryName: string,
  { make, send, recv, value }: PromiseChannels<Channel, Received>,
  select: MakeSelect<Channel> | Cannot,
  waitersAChannel: number = Number.POSITIVE_INFINITY,
): ProgramSet {
  const noMutex = cannot(`${libraryName} has no mutex`);
  return {
    pingPong,
    stream,
    selecting: "cannot" in select ? select : (...args) => selecting(select, ...args),
    spawn: cannot(`${libraryName} has no goroutines`),
    sieve,
    mutexUncontended: noMutex,
    mutexContended: noMutex,
    park,
    pingPongUntil,
  };

  async function pingPong(size: number): Promise<number> {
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
  }

  async function stream(size: number, capacity: number): Promise<number> {
    const numbers = make(capacity);
    const produce = async () => {
      for (let i = 0; i < size; i++) await send(numbers, i);
    };
    const producing = produce();
    let sum = 0;
    for (let i = 0; i < size; i++) sum += value(await recv(numbers));
    await producing;
    return sum;
  }

  function oneSenderEach(channels: readonly Channel[], size: number): Promise<unknown> {
    const produce = async (channel: Channel, first: number) => {
      for (let i = first; i < size; i += channels.length) await send(channel, i);
    };
    return Promise.all(channels.map(produce));
  }

  async function oneSenderInTurn(channels: readonly Channel[], size: number): Promise<void> {
    for (let i = 0; i < size;) {
      for (const channel of channels) await send(channel, i++);
    }
  }

  async function selecting(
    makeSelect: MakeSelect<Channel>,
    size: number,
    width: number,
    senders: Senders,
  ): Promise<number> {
    const channels = Array.from({ length: width }, () => make(0));
    const sending = (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
    const select = makeSelect(channels);
    let sum = 0;
    for (let i = 0; i < size; i++) sum += select.value(await select.wait());
    await sending;
    return sum;
  }

  async function sieve(size: number): Promise<number> {
    const count = async (out: Channel, search: Search): Promise<void> => {
      for (let n = 2; !search.ended; n++) await send(out, n);
    };
    const filter = async (
      numbers: Channel,
      out: Channel,
      prime: number,
      search: Search,
    ): Promise<void> => {
      while (!search.ended) {
        const n = value(await recv(numbers));
        if (n % prime !== 0) await send(out, n);
      }
    };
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
  }

  async function park(size: number): Promise<() => Promise<number>> {
    const channels: Channel[] = [];
    const waiting: Promise<void>[] = [];
    let started = 0;
    let sum = 0;
    const wait = async (channel: Channel) => {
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

  async function pingPongUntil(stop: () => boolean): Promise<number> {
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
}
