/** The published rows of the micro suite. Every case is a row, which takes its name from its title (cases.ts). */

import type { Records, RowRecord } from "../../harness/record.ts";

/** The rows with the same label share a line: first the async function's, then the generator's. */
function basic(label: string): RowRecord {
  return { published: { rounds: 4, tables: { basics: { label } } } };
}

const BLOCKED = basic("A request and its reply, each sent with `trySend` to a waiting receiver");
const SELECT = basic("`trySend`, then `select` with two cases");
const LOCK = basic("Lock and unlock a free mutex");

export const RECORDS: Records = {
  "synchronous/trysend-tryrecv-buffered": basic("`trySend` and `tryRecv` through a buffer"),
  "async/await-send-await-recv-ready": { published: { rounds: 4 } },
  "generator/yield-send-yield-recv-ready": { published: { rounds: 4 } },
  "async/await-recv-that-parks-woken-by-trysend": BLOCKED,
  "generator/yield-recv-that-parks-woken-by-trysend": BLOCKED,
  "async/trysend-await-select-over-2-one-ready": SELECT,
  "generator/trysend-yield-select-over-2-one-ready": SELECT,
  "async/await-lock-unlock": LOCK,
  "generator/yield-lock-unlock": LOCK,
};
