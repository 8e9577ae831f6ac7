// Shared memory that threads leave behind. Agents on one thread stand for them.

import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { SharedRWMutex, SharedSemaphore } from "../../src/csp/parallel/index.ts";
import { SharedQueue } from "../../src/threading/os/index.ts";
import { listen, Outbox } from "../../src/workers/calls/mailbox.ts";
import { MESSAGE_SLOTS, message, PING } from "../../src/workers/calls/message.ts";
import { close } from "../../src/workers/channel/channel.ts";
import { makeChannel } from "../../src/workers/channel/shared-channel.ts";
import {
  Agent,
  currentAgent,
  locationOf,
  SharedLocation,
  type SharedObject,
} from "../../src/workers/index.ts";
import { REFERENCES_WORD } from "../../src/workers/memory/object-head.ts";
import { Segments } from "../../src/workers/memory/segments.ts";
import { firstRecord } from "../../src/workers/memory/thread-records.ts";
import { tryStep } from "../../src/workers/sync/monitor.ts";
import { isHeld, recoverFromDeath } from "../../src/workers/threads/recovery.ts";
import { collectGarbage } from "../runtime/garbage.ts";

const here = currentAgent();
const { words } = here.heap;

function newThread(): Agent {
  const agent = new Agent(words.buffer as SharedArrayBuffer);
  agent.handles.isHeld = (address) => isHeld(agent, address);
  return agent;
}

/** The handles of dead threads must not be collected, since a real thread's finalizers die with it. */
const ofDeadThreads: object[] = [];

function handleOf<T extends SharedObject>(agent: Agent, object: T): T {
  const { address } = locationOf(object);
  agent.handles.refer(address);
  const revive = object.constructor as new (at: SharedLocation) => T;
  return agent.handles.hold(new revive(new SharedLocation(agent, address)), address);
}

/** Returns the bytes that remain for each of many threads that call `use` and die. */
function growthPerThread(use: (agent: Agent) => object): number {
  const threads = 500;
  const usage = () => new Segments(words, firstRecord(words)).usage();
  const bytes = () => usage().reduce((sum, { size, count }) => sum + 4 * size * count, 0);
  const before = bytes();
  for (let n = 0; n < threads; n++) {
    const there = newThread();
    ofDeadThreads.push(use(there));
    recoverFromDeath(here, there.heap.threadNumber);
    here.thread.poll();
  }
  return (bytes() - before) / threads;
}

/** The smallest block. This thread's free lists may grow too, but by less than one block for each thread. */
const BLOCK_BYTES = 64;

it.each([new SharedSemaphore(1), new SharedRWMutex()])(
  "%o does not grow with the threads that have used it",
  (lock) => {
    expect(growthPerThread((there) => handleOf(there, lock))).toBeLessThan(BLOCK_BYTES);
  },
);

it("frees the buffer of a closed queue of calls whose last message a dead thread had taken", () => {
  const ignore = (): void => {};
  const takeLast = (there: Agent): object => {
    const calls = makeChannel(there, 64, MESSAGE_SLOTS);
    const handle = there.handles.hold({}, calls);
    new Outbox(there, calls).post(message(PING, 0, null));
    tryStep(there.thread, calls, close, 0);
    // The thread never gets to the task in which it would handle the message.
    listen(there, calls, ignore, ignore, ignore);
    return handle;
  };
  expect(growthPerThread(takeLast)).toBeLessThan(BLOCK_BYTES);
});

it("frees the values that a dead thread was putting into a queue, or had been given", () => {
  const [full, empty] = [new SharedQueue<string>(1), new SharedQueue<string>()];
  const text = "a value that needs a block of its own";
  full.putNowait(text);
  const growth = growthPerThread((there) => {
    const [to, from] = [handleOf(there, full), handleOf(there, empty)];
    there.loop.await = () => {}; // it dies before its event loop runs again
    Promise.all([to.put(text), from.get()]).catch(() => {});
    empty.putNowait(text);
    return [to, from];
  });
  expect(growth).toBeLessThan(BLOCK_BYTES);
});

async function collect(): Promise<void> {
  for (let round = 0; round < 4; round++) {
    await collectGarbage();
    await turn();
  }
}

const referencesOf = (address: number) => words[address + REFERENCES_WORD];

it("stops keeping a lock whose handle it has collected, once another thread has released it", async () => {
  const [there, lock] = [newThread(), new SharedRWMutex()];
  handleOf(there, lock).lockSync();
  await collect();
  expect(referencesOf(locationOf(lock).address)).toBeGreaterThan(1);
  lock.unlock();
  await collect();
  expect([referencesOf(locationOf(lock).address), there.thread.blockedIn]).toEqual([1, null]);
});

it("frees a lock that several threads hold, once none has a handle of it", async () => {
  const threads = [newThread(), newThread()];
  const address = ((lock) => {
    for (const there of threads) handleOf(there, lock).rLockSync();
    return locationOf(lock).address;
  })(new SharedRWMutex());
  await collect();
  expect([referencesOf(address), threads.length]).toEqual([0, 2]);
});
