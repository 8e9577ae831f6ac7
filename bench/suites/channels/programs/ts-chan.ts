/** ts-chan 0.6 with its defaults: each operation may take an iteration of the event loop. */

import { tsChanPrograms } from "../ts-chan-programs.ts";

export const programSet = tsChanPrograms("as it comes");
