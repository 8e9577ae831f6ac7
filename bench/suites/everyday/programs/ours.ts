/** goroutine-kit on one thread. */

import * as kit from "goroutine-kit";
import { background, chan, go, Semaphore, WaitGroup, withCancel, withLock } from "goroutine-kit";
import { recv, send } from "goroutine-kit/gen";
import { map, retry } from "goroutine-kit/pipeline";
import type { Program } from "../../../harness/program.ts";
import {
  allAtOnce,
  counting,
  inLanes,
  keyedCalls,
  type ProgramSet,
  priorityOf,
  same,
  sameUnlessAborted,
  sumOf,
} from "../program-set.ts";

const [server] = withCancel(background());
// The other rows also run with a baseline that lacks the class.
const accounts = kit.KeyedSemaphore && new kit.KeyedSemaphore<string>(1);
const places = new Semaphore(8);

const spawn: Program = async (size) => {
  const group = new WaitGroup();
  let sum = 0;
  // oxlint-disable-next-line require-yield -- the cost of starting a generator is what is measured.
  function* add(n: number) {
    sum += n;
    group.done();
  }
  group.add(size);
  for (let n = 0; n < size; n++) go(add, n);
  await group.wait();
  return sum;
};

const pingPong: Program = async (size) => {
  const [pings, pongs, group] = [chan<number>(1), chan<number>(1), new WaitGroup()];
  let sum = 0;
  group.go(function* () {
    for (let n = 0; n < size; n++) yield* send(pongs, (yield* recv(pings)) as number);
  });
  group.go(function* () {
    for (let n = 0; n < size; n++) {
      yield* send(pings, n);
      sum += (yield* recv(pongs)) as number;
    }
  });
  await group.wait();
  return sum;
};

export const programSet: ProgramSet = {
  "map-source": (size) => sumOf(map(counting(size), same, { limit: 8 })),
  "map-small": inLanes(1, async (n) => {
    const [first] = await map([n, 1, 2, 3], (each, _ctx) => same(each), { limit: 2 }, server);
    return first as number;
  }),
  "map-signals": inLanes(1, async (n) => {
    const [first] = await map(
      [n, 1, 2, 3],
      (each, ctx) => sameUnlessAborted(each, ctx.signal),
      { limit: 2 },
      server,
    );
    return first as number;
  }),
  retry: inLanes(1, (n) => retry(() => same(n), { attempts: 3 })),
  "retry-context": inLanes(1, (n) => retry(() => same(n), { attempts: 3 }, server)),
  "retry-signals": inLanes(1, (n) =>
    retry((_, ctx) => sameUnlessAborted(n, ctx.signal), { attempts: 3 }, server),
  ),
  limit: allAtOnce((n) => withLock(places, () => same(n))),
  priorities: allAtOnce((n) => withLock(places, () => same(n), { priority: priorityOf(n) })),
  ...keyedCalls(async (key, n) => {
    using _ = await accounts.acquire(key);
    return await same(n);
  }),
  spawn,
  "ping-pong": pingPong,
};
