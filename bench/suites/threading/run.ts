/**
 * `npm run bench:threading`: checks that threads are not too slow. Compares Lock with Mutex, Queue with a
 * channel, and starting and joining 10,000 threads with Python.
 */

import { medianRatio } from "../../../src/measure/statistics.ts";
import type { Row } from "../../../src/measure/suite.ts";
import { columns } from "../../report/columns.ts";
import { runSuiteCommand } from "../../report/suite-command.ts";
import { samplesOf } from "../../report/table.ts";
import { threadingSuite } from "./suite.ts";

/** Upper limits for the ratio to the other figure. */
const LIMITS: Readonly<Record<string, number>> = { lock: 1.5, queue: 1.5, start: 1, memory: 1 };

function limitsTable(rows: readonly Row[]): string {
  const lines = rows.flatMap(({ name, title, subjects }) => {
    const limit = LIMITS[name];
    const [ours = [], other = []] = subjects.map((subject) => samplesOf(rows, name, subject.name));
    const ratio = medianRatio(ours, other);
    if (limit === undefined || ratio === undefined) return [];
    return [[title, ratio.toFixed(3), `${limit}`, ratio <= limit ? "" : "missed"]];
  });
  return columns(["threads relative to the others", "ratio", "at most", ""], lines).join("\n");
}

await runSuiteCommand({ suite: threadingSuite, reference: null, conclusion: limitsTable });
