/** The names that earlier releases exported. */

import type { Occurrences } from "../explore.ts";

/** @deprecated Use {@link Occurrences}. */
export type Sightings = Occurrences;
