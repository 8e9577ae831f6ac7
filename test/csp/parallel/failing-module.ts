// A module whose top level throws on every worker.

import { isMainThread, parallel } from "../../../src/csp/parallel/index.ts";

if (!isMainThread) throw Object.assign(new RangeError("port in use"), { code: "EADDRINUSE" });

export const unimportable = parallel(import.meta.url, () => 1);
