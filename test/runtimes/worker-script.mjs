// Runs the three files of a bundled program without a bundler. After `shutdown`, the process must end by itself.

import { shutdown } from "goroutine-kit/parallel";
import { threads } from "./threads.js";

const { lines, failed } = await threads();
console.log(lines.join("\n"));
await shutdown();
if (failed === 0) console.log("shut down");
