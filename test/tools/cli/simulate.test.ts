// The command `simulate`.

import { describe, expect, it } from "vitest";
import { nothingReached } from "../../../src/raft/simulation/rare-states.ts";
import {
  addSeed,
  newSeedRun,
  renderProgress,
  renderSeedRun,
} from "../../../src/tools/cli/simulate/summary.ts";
import { simulate } from "../../../src/tools/cli/simulate.ts";
import { runCaptured } from "../../run-captured.ts";

function run(args: readonly string[], interrupted = new AbortController()) {
  return runCaptured((output) =>
    simulate(args, { ...output, isTerminal: false, interrupted: interrupted.signal }),
  );
}

describe("simulate", () => {
  it("runs seeds of both Rafts, and prints a summary of each", { tags: "slow" }, async () => {
    const { status, out, err } = await run(["--seeds", "3"]);
    // Slow runs also print their progress.
    const other = err.replace(/^\w+: \d of 3 seeds \(\d+%\), .* a second\n/gm, "");
    expect({ status, other }).toEqual({ status: 0, other: "" });
    expect(out).toMatch(/^Testing the library's full Raft/);
    expect(out).toMatch(/^channels: 3 of 3 seeds kept every property$/m);
    expect(out).toMatch(/^locks: 3 of 3 seeds kept every property$/m);
    expect(out).toMatch(/virtual seconds and [\d.]+ steps a second/);
  });

  it("runs one Raft from a given seed, and prints JSON", { tags: "slow" }, async () => {
    const { status, out } = await run([
      "--seeds",
      "2",
      "--from",
      "7",
      "--style",
      "channels",
      "--json",
    ]);
    expect(status).toBe(0);
    const [seedRun, ...more] = JSON.parse(out) as [{ total: { answered: number } }];
    expect(more).toEqual([]);
    expect(seedRun).toMatchObject({ style: "channels", asked: 2, passed: 2, failure: null });
    expect(seedRun.total.answered).toBeGreaterThan(0);
  });

  it("runs the Raft that --style names", async () => {
    const { out } = await run(["--seeds", "1", "--style", "locks", "--json"]);
    expect(JSON.parse(out)).toMatchObject([{ style: "locks", passed: 1 }]);
  });

  it("prints a readable transcript, the same one for the same seed", { tags: "slow" }, async () => {
    const args = ["--seed", "4", "--style", "locks", "--transcript"];
    const [one, other] = [await run(args), await run(args)];
    expect(other).toEqual(one);
    expect(one.status).toBe(0);
    expect(one.out).toMatch(/^0\.000 ms {2}node 1 starts$/m);
    expect(one.out).toMatch(/ms {2}node \d is a leader of term \d+$/m);
    expect(one.out).toMatch(/ms {2}client \d asks node \d to (get|set|swap) /);
    expect(one.out).toMatch(/seed 4 kept every property/);
  });

  it("prints partial results when it is interrupted", { tags: "slow" }, async () => {
    const interruption = new AbortController();
    interruption.abort();
    const none = await run(["--seeds", "1000"], interruption);
    expect(none.status).toBe(130);
    const later = new AbortController();
    const running = run(["--seeds", "1000", "--style", "channels"], later);
    setTimeout(() => later.abort(), 0);
    const { status, out } = await running;
    expect(status).toBe(130);
    expect(out).toMatch(/^channels: \d+ of 1000 seeds kept every property$/m);
  });

  it("prints its usage with --help", async () => {
    const { status, out } = await run(["--help"]);
    expect(status).toBe(0);
    expect(out).toMatch(/^usage: goroutine-kit simulate /);
  });

  it.each([
    [["--seeds", "0"], /--seeds must be an integer .*, but got "0"/],
    [["--seeds", "many"], /--seeds must be an integer .*, but got "many"/],
    [["--from", "4294967295", "--seeds", "2"], /the largest is 4294967295/],
    [["--style", "python"], /--style: unknown name "python"; choose from channels, locks/],
    [["--transcript"], /--transcript needs --seed/],
    [["--seed", "1", "--seeds", "2"], /--seed cannot be combined/],
    [["--bugs", "--seed", "1"], /--bugs chooses its own seeds/],
    [["--sed", "1"], /--sed/],
  ])("says what is wrong with %j", async (args, message) => {
    const { status, out, err } = await run(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toMatch(message);
    expect(err).toMatch(err.includes("unknown") ? /^.*\n$/ : "usage: goroutine-kit simulate ");
  });

  it("says how to replay a failed seed", () => {
    const seedRun = newSeedRun("csp", 10);
    const counts = { answered: 1, unknown: 2, refused: 3, term: 4, committed: 5 };
    const report = {
      ...counts,
      crashes: 6,
      restores: 7,
      changes: 8,
      transfers: 9,
      removals: 10,
      oldCopies: 0,
      strays: 0,
      wipes: 11,
      stranded: 0,
      reached: nothingReached(),
    };
    addSeed(seedRun, { seed: 1, report, steps: 10, virtualMs: 11 });
    seedRun.failure = { seed: 2, text: "SafetyViolation: two leaders", replay: "npm run x" };
    expect(renderProgress(seedRun)).toMatch(/^csp: 1 of 10 seeds \(10%\)/);
    expect(renderSeedRun(seedRun)).toMatch(
      /FAILED: SafetyViolation: two leaders\n {2}replay: npm run x/,
    );
  });
});
