/** The names that earlier releases exported. */

import * as errors from "../errors.ts";

/** @deprecated The package calls this internal function itself, so you can remove the call. */
export function removeStacksSoon(): void {
  errors.removeStacksSoon();
}
