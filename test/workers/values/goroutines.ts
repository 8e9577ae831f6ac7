// Functions for the workers of the goroutine pool, which inspect the values they receive.

import { parallel, type SharedChan, transfer } from "../../../src/csp/parallel/index.ts";
import { inspect } from "./cases.ts";

export const inspectCall = parallel(import.meta.url, (value: unknown) => inspect(value));

export const inspectReceived = parallel(
  import.meta.url,
  async function inspectReceived(from: SharedChan<unknown>, mode: "blocking" | "async") {
    return await inspect(mode === "blocking" ? from.recvSync() : await from.recv());
  },
);

/** Returns its argument, transferred if possible. */
export const transferBack = parallel(import.meta.url, (value: unknown): unknown =>
  value instanceof ArrayBuffer || value instanceof MessagePort ? transfer(value, [value]) : value,
);
