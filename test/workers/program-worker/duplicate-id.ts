// A worker script that declares two functions with the same id.

import { serve } from "../../../src/worker.ts";

serve(async () => {
  const { parallel } = await import("../../../src/csp/parallel/index.ts");
  parallel("#duplicate", () => 1);
  parallel("#duplicate", () => 2);
});
