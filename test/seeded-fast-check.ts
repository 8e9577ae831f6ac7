// fast-check with the tests' seed. vitest.config.ts gives this module to everything that imports "fast-check", so the
// library itself is named by its path. A setup file would load it into the hundreds of processes that do not use it.

import { configureGlobal } from "../node_modules/fast-check/lib/fast-check.js";
import { SEED } from "./seed.ts";

configureGlobal({ seed: SEED });

export * from "../node_modules/fast-check/lib/fast-check.js";
