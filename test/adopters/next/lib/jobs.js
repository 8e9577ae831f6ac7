// The function that the routes run on worker threads.

import { parallel } from "goroutine-kit/parallel";

export const square = parallel("#square", (n) => n * n);
