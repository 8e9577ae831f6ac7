/** `Canceled` alone, for code that must not bring the rest of this folder into a bundle. */

import { sharedByCopies } from "../../runtime/copies.ts";

/** The class of `Canceled`. */
export class CanceledError extends Error {
  override readonly name = "CanceledError";
  constructor() {
    super("context canceled");
  }
}

/** The result of `err()` after a context was cancelled. */
export const Canceled: CanceledError = sharedByCopies("Canceled", () => new CanceledError());
