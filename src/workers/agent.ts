/**
 * An *agent* bundles everything that one thread needs in order to use shared memory: its allocator, its waiters, its
 * serializer and its handles. (ECMA-262 calls a thread that runs JavaScript an agent.)
 *
 * Invariant: there is one agent per thread and memory.
 */

import { LOCK_SPINS } from "./memory/futex.ts";
import { SharedHeap } from "./memory/heap.ts";
import { recordOf } from "./memory/thread-records.ts";
import { EventLoop } from "./waiting/event-loop.ts";
import { Thread } from "./waiting/thread.ts";
import { waiterAllocator } from "./waiting/waiter-list.ts";
import { Handles } from "./wire/handles.ts";
import { Slots } from "./wire/slots.ts";

/** The minimum number of checks for deliveries before a thread sleeps. They take about two microseconds. */
const READY_SPINS = 256;

export class Agent {
  readonly heap: SharedHeap;
  readonly thread: Thread;
  readonly loop: EventLoop;
  readonly slots: Slots;
  /** This thread's handles of shared objects. */
  readonly handles: Handles;
  /** Moves the calls that wait for blocked threads to other threads. Returns whether there were any. */
  reassignBlocked: () => boolean = () => false;

  /**
   * Joins this thread to `buffer`, which was made by `makeHeap`.
   *
   * @param number the number under which the starting thread has enrolled this one. Without it, a new number
   *   is assigned.
   */
  constructor(buffer: SharedArrayBuffer, number?: number) {
    this.heap = new SharedHeap(buffer, number);
    const { heap } = this;
    const spins = { lock: LOCK_SPINS, ready: READY_SPINS };
    const record = recordOf(heap.words, heap.threadNumber);
    const allocate = waiterAllocator(heap, record);
    this.thread = new Thread(heap.words, record, heap.threadNumber, allocate, spins);
    this.loop = new EventLoop(this.thread, (waiter) => heap.freeToSegment(waiter));
    this.handles = new Handles(this);
    this.slots = new Slots(heap, this.handles);
  }
}
