/** The command lines of the benchmarks, and their error messages. */

import { describe, expect, it } from "vitest";
import { bench as run } from "../../bench/bench.ts";
import { helpOf } from "../../bench/cli/help.ts";
import { alias } from "../../bench/compat/alias.ts";
import { SUITES } from "../../bench/suites.ts";
import { runCaptured } from "../run-captured.ts";

async function bench(...args: string[]): Promise<{ status: number; text: string }> {
  const { status, out, err } = await runCaptured((output) =>
    alias(args, { ...output, isTerminal: false, width: 80, interrupted: AbortSignal.abort() }),
  );
  return { status, text: out + err };
}

describe.each(["channels", "micro", "threading", "raft"])("bench:%s", (name) => {
  it("names an unknown option in one line, and exits with status 2", async () => {
    const { status, text } = await bench(name, "--nope");
    expect(text).toBe(`bench:${name}: unknown option --nope; see --help\n`);
    expect(status).toBe(2);
  });

  it("prints its usage with --help", async () => {
    const { status, text } = await bench(name, "--help");
    expect(text).toMatch(new RegExp(`^usage: npm run bench:${name}`));
    expect(status).toBe(0);
  });
});

it.each(SUITES)("the help of $name and of its alias fits 80 columns", async (suite) => {
  expect(helpOf(suite) + (await bench(suite.name, "--help")).text).not.toMatch(/.{81}/);
});

it("bench:against names its own option if the commit is unknown", async () => {
  const { status, text } = await bench("against", "--commit", "no-such-branch");
  expect(text).toContain('--commit must be a git commit, but got "no-such-branch"');
  expect(status).toBe(2);
});

describe("bench:channels", () => {
  it.each([
    [["--rounds", "0"], '--rounds must be a positive integer, but got "0"'],
    [["--only", "pingpong"], '--only: unknown name "pingpong"; did you mean ping-pong?'],
    [["--quick", "--only", "seive"], '--only: unknown name "seive"; did you mean sieve?'],
    [["--peers", "rust"], '--peers: unknown name "rust"; choose from '],
  ])("refuses %j", async (args, message) => {
    const { status, text } = await bench("channels", ...args);
    expect(text.startsWith(`bench:channels: ${message}`), text).toBe(true);
    expect(status).toBe(2);
  });
});

it.each([
  ["--delay 5 ms", "--delay 5ms"],
  ["mine.go --delay=0,5 ms --quick", "--delay 0,5ms"],
  ["--delay 1 ms,2 ms", "--delay 1ms,2ms"],
  ["--loss 5 %", "--loss 5%"],
  ["--bytes 4 KiB", "--bytes 4KiB"],
])("bench %s is told to write %s", async (line, advice) => {
  const { status, err } = await runCaptured((output) =>
    run(line.split(" "), {
      ...output,
      isTerminal: false,
      width: 80,
      interrupted: AbortSignal.abort(),
    }),
  );
  expect([status, err.split("\n")[0]?.split("; write ")[1]]).toEqual([2, advice]);
  expect(err).not.toContain("PowerShell");
});
