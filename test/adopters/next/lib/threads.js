// The worker threads of the server. Turbopack bundles their script only if Worker is imported from Node.

import { Worker } from "node:worker_threads";
import { workersFrom } from "goroutine-kit/worker";

workersFrom(({ name }) => new Worker(new URL("./workers.js", import.meta.url), { name }));

export { square } from "./jobs.js";
