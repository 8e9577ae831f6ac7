/** The measured process of `bench:against`. Runs its row as long as each message says, and answers with ns per operation. */

import { stayOnOneCore } from "../../src/cli/compare/processes/one-core.ts";
import { ROWS, type Row } from "./rows.ts";

const [name = ""] = process.argv.slice(2);
const { program, size, operations, expected } = ROWS.get(name) as Row;

async function batch(durationMs: number): Promise<void> {
  const beganMs = performance.now();
  let runs = 0;
  do {
    const answer = await program(size);
    if (answer !== expected) throw new Error(`${name} answered ${answer} instead of ${expected}`);
    runs++;
  } while (performance.now() - beganMs < durationMs);
  const ns = ((performance.now() - beganMs) * 1e6) / runs / operations;
  stayOnOneCore(); // after the first batch, which is the warm-up
  process.send?.(ns);
}

process.on("disconnect", () => process.exit());
process.on("message", (durationMs: number) => {
  batch(durationMs).catch((error: unknown) => {
    console.error(String(error));
    process.exit(1);
  });
});
