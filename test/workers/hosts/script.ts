// The program's own worker script.

import { serve } from "goroutine-kit/worker";

serve(() => import("./jobs.ts"));
