// fast-check with the tests' seed. vitest.config.ts gives this module to every test that imports "fast-check". A setup
// file would do too, but would load the library into the hundreds of processes that do not use it.

import type FastCheck from "fast-check";
import { SEED } from "./seed.ts";

const loaded = (await import(import.meta.resolve("fast-check"))) as { default: typeof FastCheck };
loaded.default.configureGlobal({ seed: SEED });

export default loaded.default;
