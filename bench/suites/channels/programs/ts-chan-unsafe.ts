/** ts-chan 0.6 with `unsafe` set on every channel and select. */

import { tsChanPrograms } from "../ts-chan-programs.ts";

export const programSet = tsChanPrograms("unsafe");
