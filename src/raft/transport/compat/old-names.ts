/** The names that earlier releases exported. */

import { type NetworkFaults, reliableNetwork } from "../memory.ts";

/** @deprecated Use `reliableNetwork`. */
export const soundNetwork: NetworkFaults = reliableNetwork;
