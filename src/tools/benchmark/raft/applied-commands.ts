/**
 * The state machine of all measured clusters. It checks that a Raft is correct, so that a fast but wrong one cannot
 * win. It counts the commands, detects any that arrive out of their client's order, and combines all of them into a
 * checksum. Two nodes with the same checksum have applied the same commands in the same order.
 * bench/suites/raft/go/load.go does the same in Go.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { StateMachine } from "../../../raft/node/index.ts";

/** The usual length of a command. Its first eight bytes are the client and the sequence number. */
export const COMMAND_BYTES = 16;
const FIXED_WORDS = 4;

/** A summary of what a node has applied. `disorder` counts the commands that were out of order. */
export interface Digest {
  readonly count: number;
  readonly disorder: number;
  readonly sum: number;
}

export class AppliedCommands implements StateMachine<number> {
  #count = 0;
  #disorder = 0;
  #sum = 0;
  #last: Uint32Array;
  readonly #skipsRetries: boolean;

  /** With `skipsRetries`, a repeat of a client's latest command is ignored instead of counting as out of order. */
  constructor(clients: number, skipsRetries = false) {
    this.#skipsRetries = skipsRetries;
    this.#last = new Uint32Array(clients);
  }

  get digest(): Digest {
    return { count: this.#count, disorder: this.#disorder, sum: this.#sum >>> 0 };
  }

  /** Applies a command and returns the number of commands applied so far. */
  apply(command: Uint8Array): number {
    return this.enter(wordOf(command, 0), sequenceOf(command));
  }

  protected enter(client: number, sequence: number): number {
    if (sequence !== (this.#last[client] as number) + 1) {
      if (this.#skipsRetries && sequence === this.#last[client]) return this.#count;
      this.#disorder++;
    }
    this.#last[client] = sequence;
    this.#count++;
    this.#sum = (Math.imul(this.#sum, 31) + Math.imul(client, 7_919) + sequence) | 0;
    return this.#count;
  }

  capture(): () => Uint8Array {
    const words = new Uint32Array(FIXED_WORDS + this.#last.length);
    words.set([this.#count, this.#disorder, this.#sum]);
    words.set(this.#last, FIXED_WORDS);
    return () => new Uint8Array(words.buffer);
  }

  restore(state: Uint8Array): void {
    // Copied, since the bytes may not be aligned.
    const words = new Uint32Array(state.slice().buffer);
    const [count = 0, disorder = 0, sum = 0] = words;
    this.#count = count;
    this.#disorder = disorder;
    this.#sum = sum | 0;
    this.#last = words.slice(FIXED_WORDS);
  }
}

/**
 * The allocation of a command: a part of a shared buffer ("slab"), a Buffer from Node's pool ("buffer"), or an array of
 * its own ("plain"). `new Uint8Array` gives each command an ArrayBuffer, and beyond 64 bytes a block outside the heap,
 * which costs almost as much as the rest of its commit. "json" is a text from TextEncoder, which only the clusters of
 * bench/suites/raft/remote-node.ts use.
 */
export type Allocation = "slab" | "buffer" | "plain" | "json";

/** As large as the pool of Node's Buffers. A command keeps its whole slab alive. */
const SLAB_BYTES = 8_192;
let slab = new ArrayBuffer(0);
let slabLeft = 0;

function allocate(bytes: number, allocation: Allocation): Uint8Array {
  if (allocation === "plain") return new Uint8Array(bytes);
  if (allocation === "buffer") return Buffer.allocUnsafe(bytes);
  if (bytes > slabLeft) {
    slabLeft = Math.max(SLAB_BYTES, bytes);
    slab = new ArrayBuffer(slabLeft);
  }
  slabLeft -= bytes;
  return new Uint8Array(slab, slabLeft, bytes);
}

/** Encodes the command number `sequence` of a client. Numbers start at 1. */
export function commandOf(
  client: number,
  sequence: number,
  bytes: number = COMMAND_BYTES,
  allocation: Allocation = "slab",
): Uint8Array {
  const command = allocate(bytes, allocation);
  putWord(command, 0, client);
  putWord(command, 4, sequence);
  return command;
}

/** The sequence number of a command, which is how many its client has proposed. */
export function sequenceOf(command: Uint8Array): number {
  return wordOf(command, 4);
}

function wordOf(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at + 3] as number) << 8) | (bytes[at + 2] as number);
  return ((high << 16) | ((bytes[at + 1] as number) << 8) | (bytes[at] as number)) >>> 0;
}

function putWord(bytes: Uint8Array, at: number, word: number): void {
  bytes[at] = word;
  bytes[at + 1] = word >>> 8;
  bytes[at + 2] = word >>> 16;
  bytes[at + 3] = word >>> 24;
}

const TIMEOUT_MS = 20_000;

/** Waits until all nodes have applied `expected` commands. Throws if their digests differ. */
export async function settled(
  digests: () => Promise<readonly Digest[]>,
  expected: number,
): Promise<void> {
  const endMs = performance.now() + TIMEOUT_MS;
  let found = await digests();
  while (found.some(({ count }) => count < expected) && performance.now() < endMs) {
    await sleep(1);
    found = await digests();
  }
  const [first] = found;
  for (const { count, disorder, sum } of found)
    if (count !== expected || disorder > 0 || sum !== first?.sum)
      throw new Error(
        `a node has applied ${count} commands, ${disorder} out of order, with the sum ${sum}; ` +
          `expected ${expected} commands with the sum ${first?.sum}`,
      );
}
