// A round is repeated for a program that is stuck or has lost its leader, but never for one that has crashed.

import { expect, it } from "vitest";
import { measureClusters } from "../../../src/tools/benchmark/raft/round.ts";
import { failover, rowOf } from "../../../src/tools/benchmark/raft/rows.ts";

const printing = (line: object): string => `console.log('${JSON.stringify(line)}')`;
const FINE = printing({ electMs: 1, failoverMs: 1 });
const CRASH = 'throw new RangeError("a rare race")';
const DEADLOCK = "fatal error: all goroutines are asleep - deadlock!";

/** Runs a round of programs that run these scripts at first, and work on any later attempt. */
async function round(scripts: readonly string[], timeoutMs = 60_000) {
  const programs = scripts.map((name) => ({ name, title: name, side: "ours" as const }));
  const row = rowOf(failover(""), programs, []);
  const [untried, reasons] = [new Set(scripts), [] as string[]];
  const outcomes = await measureClusters([row], {
    runLength: "brief",
    scratch: "",
    timeoutMs,
    startOf: ({ name }) =>
      untried.delete(name)
        ? {
            command: [process.execPath, "-e", name],
            env: {},
            fallBack: (reason) => reasons.push(reason),
          }
        : { command: [process.execPath, "-e", FINE], env: {} },
  })(row, programs, new AbortController().signal, 0);
  return { outcomes, reasons };
}

it.each([
  ["works", FINE, []],
  ["loses its leader", printing({ interrupted: "the leader changed" }), []],
  [
    "deadlocks",
    `console.error("${DEADLOCK}"); process.exitCode = 2`,
    [`exited with status 2: ${DEADLOCK}`],
  ],
])("a crash is a failure beside a program that %s", async (_, script, reasons) => {
  expect(await round([CRASH, script])).toMatchObject({
    outcomes: [
      { kind: "failed", reason: "exited with status 1: RangeError: a rare race" },
      { kind: "measured" },
    ],
    reasons,
  });
});

it("a program that hangs gets its fallback, with the reason", async () => {
  const { reasons } = await round(["setInterval(() => {}, 1000)"], 50);
  expect(reasons).toEqual(["timed out after 50 ms"]);
});
