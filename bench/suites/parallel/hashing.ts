/** A small job, of some 10 µs: hashes 16 KiB. */

import { createHash } from "node:crypto";

const data = new Uint8Array(16 * 1024);

/** Returns `n` plus the first byte of the hash. The pools call this on their workers. */
export default function addHash(n: number): number {
  return n + createHash("sha256").update(data).digest().readUInt8();
}
