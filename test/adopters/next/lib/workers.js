// The script of the worker threads.

import { serve } from "goroutine-kit/worker";

serve(() => import("./jobs.js"));
