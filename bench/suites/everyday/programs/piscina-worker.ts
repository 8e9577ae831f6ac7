/** piscina with a worker on a second core. */

import { pool, worker } from "../piscina-worker.ts";
import { echoes, inLanes, type ProgramSet, smallCalls } from "../program-set.ts";

const { signal } = new AbortController();

export const programSet: ProgramSet = {
  ...echoes(worker),
  "small-calls-context": smallCalls((user) => pool.run(user, { signal })),
  "worker-generator": inLanes(1, async (id) => (await pool.run(id, { name: "userOf", signal })).id),
};
