// An initializer whose module finishes loading later than the module of the calls.

import { setImmediate as turn } from "node:timers/promises";
import { portable } from "../../../src/threading/os/index.ts";
import { initialize } from "./calls.ts";

await turn();

export const initializeLate = portable(import.meta.url, () => initialize("late"));
