// A select over an array must not make V8 recompile `select` over and over.

import { expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

it("a select over an array leaves other selects optimised", async () => {
  const program = `
    const { chan, recv, select } = kit;
    const [jobs, quit] = [chan(), chan()];
    async function turn(cases) {
      const event = select(cases);
      jobs.trySend(1);
      await event;
    }
    async function loop() {
      for (let i = 0; i < 300_000; i++) await turn({ job: recv(jobs), quit: recv(quit) });
    }
    await loop();
    await turn([recv(jobs), recv(quit)]);
    await loop();`;
  const flags = ["--trace-deopt", "--no-concurrent-recompilation"];
  const { status, stdout } = await runProgram(program, { flags });
  expect(status).toBe(0);
  expect(stdout.split("bailout").length).toBeLessThan(40);
});
