/** The names that earlier releases exported. */

import { WaitTimeoutError } from "../waiting.ts";

/** @deprecated Use `WaitTimeoutError`. */
export const PatienceError: typeof WaitTimeoutError = WaitTimeoutError;
/** @deprecated Use `WaitTimeoutError`. */
export type PatienceError = WaitTimeoutError;
