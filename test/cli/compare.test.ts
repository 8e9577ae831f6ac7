// `goroutine-kit compare`: its arguments, and the check of a cluster's answers.

import { describe, expect, it } from "vitest";
import { compare } from "../../src/cli/compare.ts";
import { commandOf, Ledger, settled } from "../../src/measure/raft/ledger.ts";
import { runCaptured } from "../run-captured.ts";

function run(args: readonly string[], interrupted = new AbortController().signal) {
  return runCaptured((output) =>
    compare(args, { ...output, isTerminal: false, width: 80, interrupted }),
  );
}

describe("compare", () => {
  it.each([
    [["--nodes", "0"], '--nodes is "0"; it must be a whole number from 1 to 101'],
    [["--nodes", "102"], '--nodes is "102"'],
    [["--clients", "many"], '--clients is "many"; it must be a whole number from 1 to 10000'],
    [["--rounds", "1.5"], '--rounds is "1.5"'],
    [["--quick", "--full"], "--quick and --full cannot be combined"],
    [["--out", import.meta.filename], "--out: cannot write to"],
  ])("refuses %j", async (args, says) => {
    const { status, out, err } = await run(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(`compare: ${says}`);
  });

  it("says why a cluster of two has no failover", async () => {
    const { status, out } = await run(["--nodes", "2", "--only", "raft/failover"]);
    expect(status).toBe(0);
    expect(out).toMatch(/2 nodes run.*a failover needs 3 nodes/s);
  });

  it("prints its JSON and names what is missing after an interruption", async () => {
    const { status, out, err } = await run(["--json"], AbortSignal.abort());
    expect([status, JSON.parse(out).ended]).toEqual([130, "early"]);
    expect(err).toContain("Not measured: raft/commit-throughput,");
  });
});

describe("the ledgers of a cluster", () => {
  const [a1, a2, b1] = [commandOf(0, 1), commandOf(0, 2), commandOf(1, 1)];
  const check = (...logs: Uint8Array[][]) =>
    settled(
      async () =>
        logs.map((log) => {
          const ledger = new Ledger(2);
          for (const command of log) ledger.apply(command);
          return ledger.tally;
        }),
      3,
    );

  it("pass only with the same commands, once each and in the same order", async () => {
    await check([a1, b1, a2], [a1, b1, a2]);
    await expect(check([a1, b1, a2], [b1, a1, a2])).rejects.toThrow("a ledger of 3");
    await expect(check([a2, a1, b1])).rejects.toThrow("2 out of order");
    await expect(check([a1, b1, a2, a2])).rejects.toThrow("a ledger of 4");
  });
});
