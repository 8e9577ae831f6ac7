// `goroutine-kit compare`: its arguments, and the check of a cluster's answers.

import { describe, expect, it } from "vitest";
import {
  AppliedCommands,
  commandOf,
  settled,
} from "../../../src/tools/benchmark/raft/applied-commands.ts";
import { compare } from "../../../src/tools/cli/compare.ts";
import { runCaptured } from "../../run-captured.ts";

function run(args: readonly string[], interrupted = new AbortController().signal) {
  return runCaptured((output) =>
    compare(args, { ...output, isTerminal: false, width: 80, interrupted }),
  );
}

describe("compare", () => {
  it.each([
    [["--nodes", "0"], '--nodes must be an integer from 1 to 101, but got "0"'],
    [["--nodes", "102"], '--nodes must be an integer from 1 to 101, but got "102"'],
    [["--clients", "many"], '--clients must be an integer from 1 to 10000, but got "many"'],
    [["--rounds", "1.5"], '--rounds must be a positive integer, but got "1.5"'],
    [["--quick", "--full"], "--quick and --full cannot be combined"],
    [["--out", import.meta.filename], "--out: cannot write to"],
    [["--nodes", "3,,5"], '--nodes must be an integer from 1 to 101, but got ""'],
    [["--clients", "1,024"], '--clients is "1,024", which is ambiguous'],
    [["--loss", "0.05"], '--loss is "0.05", which is ambiguous (0.05% or 5%?)'],
    [["--loss", "0,51%"], "--loss must be a percentage from 0 to 50%"],
    [["--loss", ""], '--loss must be a percentage from 0 to 50%, with its % sign, but got ""'],
    [["--delay", "5"], '--delay is "5", which is ambiguous (5ms or 5s?)'],
    [
      ["--delay", "1s"],
      "--delay must be 0, or a duration from 1ms (the timer resolution) to 100ms",
    ],
    [
      ["--delay", "100us"],
      '--delay must be 0, or a duration from 1ms (the timer resolution) to 100ms, but got "100us"',
    ],
    [["--bytes", "4k"], '--bytes is "4k", which is ambiguous (4kB or 4KiB?)'],
    [["--bytes", "1MB"], "--bytes must be a size from 8 bytes to 64KiB"],
    [
      ["--bytes", "7"],
      '--bytes must be a size from 8 bytes to 64KiB, such as 128, 4kB or 4KiB, but got "7"',
    ],
    [
      ["--bytes", "64KiB", "--clients", "1024"],
      "--clients 1024 with --bytes 65536 puts 64 MiB in flight; the limit is 32 MiB",
    ],
    [
      ["--nodes", "1,2,3,4,5", "--clients", "1,2,3,4,5", "--bytes", "8,9,10,11,12"],
      "the lists give 125 combinations; the limit is 100",
    ],
    [["--csv", import.meta.dirname], "--csv: cannot write to"],
    [["--csv", "a", "--latex", "./a"], "--csv and --latex both write to ./a"],
    [["--csv", "-", "--json"], "--json and --csv both write to standard output"],
  ])("refuses %j", async (args, says) => {
    const { status, out, err } = await run(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(`compare: ${says}`);
  });

  it("sweeps the product of its lists, in the units that people type", async () => {
    const lists = ["--bytes", "4kB, 4KiB,4000", "--delay", "0.002s", "--loss", "0,7%"];
    const { out, err } = await run(
      [...lists, "--only", "raft/commit-throughput", "--json"],
      AbortSignal.abort(),
    );
    expect(JSON.parse(out).suites[0].rows).toMatchObject(
      [4_000, 4_096].flatMap((bytes) =>
        [0, 0.07].map((loss) => ({ parameters: { bytes, delayMs: 2, loss } })),
      ),
    );
    expect(err).toMatch(/Estimated time: .+ to .+ for 4 settings/);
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
          const ledger = new AppliedCommands(2);
          for (const command of log) ledger.apply(command);
          return ledger.digest;
        }),
      3,
    );

  it("pass only with the same commands, once each and in the same order", async () => {
    await check([a1, b1, a2], [a1, b1, a2]);
    await expect(check([a1, b1, a2], [b1, a1, a2])).rejects.toThrow("3 commands, ");
    await expect(check([a2, a1, b1])).rejects.toThrow("2 out of order");
    await expect(check([a1, b1, a2, a2])).rejects.toThrow("4 commands, ");
  });
});
