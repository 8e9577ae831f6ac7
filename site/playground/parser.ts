/** The parser for preemption. It runs before the worker's script, and only if the reader has asked for preemption. */

import { plainFunctionsIn } from "../../src/tools/explorer/plain-functions.ts";
import { withSwitchPoints } from "../../src/tools/explorer/switch-points.ts";

Object.assign(globalThis, { withSwitchPoints, plainFunctionsIn });
