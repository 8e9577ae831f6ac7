/**
 * Forces a full garbage collection on this thread, so that unused handles release their shared memory
 * (memory/pacer.ts). JavaScript has no standard function for that, but every engine counts the bytes of ArrayBuffers,
 * and collects when they grow. So this allocates large buffers, the ballast, until a marker object has been
 * collected. The buffers are never written, so they cost address space but no physical memory.
 *
 * The engines need different amounts:
 * - Node starts to collect at two buffers, and goes on without them, so they are freed at once.
 *   More would exhaust a limited address space, and under a heap limit they would make V8 stop the
 *   thread for the whole collection.
 * - Browsers and Deno wait for growth in proportion to their heap, so there the buffers pile up.
 */

import { attempt, node } from "../../runtime/platform/host.ts";
import { laterIfAlive } from "./keep-alive.ts";

/** The growth at which V8 starts a collection. */
const BALLAST_BYTES = 2 ** 26;
const PULSE_BUFFERS = 2;
const PULSE_INTERVAL_MS = 100;
const PILE_BUFFERS = 32;
const PILE_INTERVAL_MS = 1;
/** The time after which the ballast is dropped even if no collection has happened. */
const GIVE_UP_MS = 5000;

/** The ballast of the collection in progress; null if there is none. */
let current: ArrayBuffer[] | null = null;
let isAnotherDue = false;
let registry: FinalizationRegistry<ArrayBuffer[]> | undefined;
/** The next markers. They are made well in advance, because a minor collection would take a young one. */
const markers: object[] = [{}, {}, {}];

/**
 * Starts a collection, which ends later, while the event loop runs. One that is already in progress
 * would miss the newest garbage, so another follows it.
 */
export function collectGarbage(): void {
  const bun = (globalThis as { Bun?: { gc(isFull: boolean): void } }).Bun;
  if (bun !== undefined) return bun.gc(true);
  isAnotherDue = current !== null;
  if (isAnotherDue) return;
  const ballast: ArrayBuffer[] = [];
  current = ballast;
  registry ??= new FinalizationRegistry(end);
  registry.register(markers.shift() as object, ballast);
  markers.push({});
  laterIfAlive(GIVE_UP_MS, () => end(ballast));
  if (node === undefined || "Deno" in globalThis) pileUp(ballast);
  else pulse(ballast);
}

function pulse(ballast: ArrayBuffer[]): void {
  if (ballast !== current) return;
  while (ballast.length < PULSE_BUFFERS) if (!grow(ballast)) return free(ballast);
  free(ballast);
  laterIfAlive(PULSE_INTERVAL_MS, () => pulse(ballast));
}

function pileUp(ballast: ArrayBuffer[]): void {
  if (ballast === current && ballast.length < PILE_BUFFERS && grow(ballast))
    laterIfAlive(PILE_INTERVAL_MS, () => pileUp(ballast));
}

/** Adds a buffer, and returns whether there was room for it. An engine collects before it refuses. */
function grow(ballast: ArrayBuffer[]): boolean {
  return attempt(() => ballast.push(new ArrayBuffer(BALLAST_BYTES))) !== undefined;
}

/** Frees the buffers now. If they were only dropped, they would keep their address space until the next collection. */
function free(ballast: ArrayBuffer[]): void {
  for (const buffer of ballast.splice(0)) buffer.transfer(0);
}

function end(ballast: ArrayBuffer[]): void {
  if (ballast !== current) return;
  current = null;
  // Dropped, not freed: Firefox has raised its threshold by the size of this pile, so it must count
  // towards the next one.
  ballast.length = 0;
  if (isAnotherDue) collectGarbage();
}
