/** ts-chan 0.6 with its defaults: each operation may take an iteration of the event loop. */

import { tsChanPeer } from "../ts-chan-programs.ts";

export const peer = tsChanPeer("as it comes");
