/** `npm run bench:threading`: compares Lock with Mutex, Queue with a channel, and 10,000 threads with Python's. */

import { runSuiteCommand } from "../../report/suite-command.ts";
import { threadingSuite } from "./suite.ts";

await runSuiteCommand({
  suite: threadingSuite,
  aims: [
    ...["lock", "queue"].map((row) => ({
      row,
      ours: "ours-thread",
      beside: "ours-async",
      most: 1.5,
    })),
    ...["start", "memory"].map((row) => ({ row, ours: "ours-thread", beside: "python", most: 1 })),
  ],
});
