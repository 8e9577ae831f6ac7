/** The names that earlier releases exported. */

import { MixedSelectError } from "../errors.ts";

/** @deprecated Use {@link MixedSelectError}. */
export const AbroadError: typeof MixedSelectError = MixedSelectError;
/** @deprecated Use {@link MixedSelectError}. */
export type AbroadError = MixedSelectError;
