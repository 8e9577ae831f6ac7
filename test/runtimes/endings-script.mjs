// The worker script of run-endings.mjs.

import { serve } from "goroutine-kit/worker";

serve(() => import("./endings.mjs"));
