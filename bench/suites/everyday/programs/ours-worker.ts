/** goroutine-kit with a worker on a second core. */

import { worker } from "../our-worker.ts";
import { echoes, type ProgramSet } from "../program-set.ts";

export const programSet: ProgramSet = echoes(worker);
