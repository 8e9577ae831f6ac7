// A module that ends every worker that imports it.

import { isMainThread, parallel } from "../../../src/csp/parallel/index.ts";

if (!isMainThread) process.exit(7);

export const unreachable = parallel(import.meta.url, () => 1);
