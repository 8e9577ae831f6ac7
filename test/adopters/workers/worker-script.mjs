// Runs the three files of a bundled program without a bundler. The process must end by itself, although
// workers are left.

import { shutdown } from "goroutine-kit/parallel";
import { threads } from "./threads.js";

const { lines, failed } = await threads();
console.log(lines.join("\n"));
await shutdown();
const again = await threads();
if (failed + again.failed === 0) console.log("shut down and started again");
