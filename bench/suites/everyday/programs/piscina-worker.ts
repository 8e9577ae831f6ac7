/** piscina with a worker on a second core. */

import { worker } from "../piscina-worker.ts";
import { echoes, type ProgramSet } from "../program-set.ts";

export const programSet: ProgramSet = echoes(worker);
