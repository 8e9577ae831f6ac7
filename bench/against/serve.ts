/** The measured side of `bench:against`. Measures its row for as long as each message says, and answers with the figure. */

import { stayOnOneCore } from "../../src/measure/processes/cores.ts";
import { warmUp } from "../../src/measure/processes/warm-up.ts";
import type { Row, Rows } from "./row.ts";

/** A duration in milliseconds, or the request to run until V8 has compiled the program. */
export type Request = number | "warm up";

const WARM_UP_PART_MS = 150;

async function answer(row: Row, request: Request): Promise<number> {
  if (request !== "warm up") return row.measure(request);
  await warmUp(() => row.measure(WARM_UP_PART_MS));
  stayOnOneCore();
  return 0;
}

/** Serves the row that the command line names. Its first message tells that it has loaded. */
export function serve(rows: Rows): void {
  const [name = ""] = process.argv.slice(2);
  const row = rows.get(name) as Row;
  process.on("disconnect", () => process.exit());
  process.on("message", (request: Request) => {
    answer(row, request).then(
      (figure) => process.send?.(figure),
      (error: unknown) => {
        console.error(`${name}: ${String(error)}`);
        process.exit(1);
      },
    );
  });
  process.send?.(0);
}
