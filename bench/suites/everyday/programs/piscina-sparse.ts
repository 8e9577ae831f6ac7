/** piscina with a worker that is mostly idle, so that processor time counts. */

import { worker } from "../piscina-worker.ts";
import { type ProgramSet, sparseCalls } from "../program-set.ts";

export const programSet: ProgramSet = sparseCalls(worker);
