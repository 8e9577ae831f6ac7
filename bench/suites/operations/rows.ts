/** The rows of the operations suite that have one thread: our programs of two suites, and uses.ts. */

import { programSet as awaits } from "../channels/programs/ours-async.ts";
import { programSet as generators } from "../channels/programs/ours-generator.ts";
import { channelRows } from "./channel-rows.ts";
import { everydayRows } from "./everyday-rows.ts";
import { RAFT_ROWS } from "./raft-rows.ts";
import type { Rows } from "./row.ts";
import { STORE_ROWS } from "./store-rows.ts";
import { USES } from "./uses.ts";

export const ROWS: Rows = new Map([
  ...channelRows("await", awaits),
  ...channelRows("generator", generators),
  ...USES,
  ...everydayRows("everyday", "ours", () => import("../everyday/programs/ours.ts")),
  ...RAFT_ROWS,
  ...STORE_ROWS,
]);
