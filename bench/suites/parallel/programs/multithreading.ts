/**
 * multithreading: threads in the style of Rust, with bounded JSON channels in shared memory. Functions are
 * sent as source text, so each must be self-contained and import what it needs. The asynchronous operations
 * are faster, and the documentation recommends them.
 */

import { channel, initRuntime, move, spawn } from "multithreading";
import { cannot } from "../../../harness/program.ts";
import { type Abilities, callsOf, primesBy, programSetOf, sumOf } from "../program-set.ts";

initRuntime({ maxWorkers: 4 });

const NO_BYTES = cannot("multithreading's channels carry JSON");
// In a stream of 20,000, some objects arrive without their fields, however much memory the channel has.
const ONLY_NUMBERS = cannot("measured only with numbers");

type Comparison<T> = { readonly ok: true; readonly value: T } | { readonly ok: false };

/** Returns the value of a result. @throws {Error} if it is a failure. */
function valueOf<T>(answer: Comparison<T>): T {
  if (!answer.ok) throw new Error("multithreading reported a failure", { cause: answer });
  return answer.value;
}

const pingPong = async (size: number): Promise<number> => {
  // It has no unbuffered channels.
  const [ping, pings] = channel<number>(1);
  const [pong, pongs] = channel<number>(1);
  const echo = spawn(move(pings, pong, size), async (from, to, rounds) => {
    for (let i = 0; i < rounds; i++) {
      const received = await from.recv();
      if (received.ok) await to.send(received.value + 1);
    }
  });
  let sum = 0;
  for (let i = 0; i < size; i++) {
    await ping.send(i);
    sum += valueOf(await pongs.recv());
  }
  await echo.join();
  return sum;
};

const stream: Abilities["stream"] = (capacity, payload) => {
  if (payload !== "int") return payload.startsWith("bytes") ? NO_BYTES : ONLY_NUMBERS;
  return async (size) => {
    const [values, received] = channel<number>(Math.max(1, capacity));
    const producer = spawn(move(values, size), async (to, count) => {
      for (let i = 0; i < count; i++) await to.send(i);
    });
    let sum = 0;
    for (let i = 0; i < size; i++) sum += valueOf(await received.recv());
    await producer.join();
    return sum;
  };
};

const fanOut: Abilities["fanOut"] = (workers) => async (size) => {
  const [values, received] = channel<number>(128);
  const consumers = Array.from({ length: workers }, () =>
    spawn(move(received.clone()), async (from) => {
      let sum = 0;
      for await (const value of from) sum += value;
      return sum;
    }).join(),
  );
  for (let i = 0; i < size; i++) await values.send(i);
  values.close();
  return sumOf((await Promise.all(consumers)).map(valueOf));
};

async function count(limit: number, part: number): Promise<number> {
  const counted = spawn(move(limit, part), async (below, of) => {
    const { countPrimes } = await import("../primes.ts");
    return countPrimes(below, of);
  });
  return valueOf(await counted.join());
}

export const programSet = programSetOf(
  {
    pingPong,
    stream,
    batches: ONLY_NUMBERS,
    fanOut,
    cpu: (workers) => primesBy(count, workers),
    ...callsOf(async (n) => valueOf(await spawn(move(n), (same) => same).join())),
  },
  "multithreading has no select",
);
