/** The summary of a run, for results in which we win, tie and lose, and the page of figures that repeats it. */

import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { objectionsTo, withFigures } from "../../bench/report/figures.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { resultsOf } from "../measure/results.ts";

const against = (ours: readonly number[], go: number) => ({ "ours-generator": ours, "go-1": [go] });

describe("the headlines", () => {
  it("name every win, loss, tie and open question", async () => {
    const { headlines } = await resultsOf({
      "channels/spawn": against([10], 30),
      "channels/ping-pong": against([30], 20),
      "channels/stream": against([40], 10),
      "channels/select": against([10], 10),
      "channels/sieve": against([9, 10, 11], 10),
    });
    expect(headlines).toEqual([
      "Generators against Go on one core. Faster: spawn (3 x). Slower: ping-pong (1.5 x); stream (4 x). " +
        "No difference: select (1.00 to 1.00). Undecided: sieve (0.64 to 1.6).",
    ]);
  });

  it.each([
    [1, "Less memory: parked (4 x)."],
    [8, "More memory: parked (2 x)."],
  ])("never count memory as speed: %i bytes against 4", async (bytes, says) => {
    const { headlines } = await resultsOf(
      { "channels/parked": against([bytes], 4) },
      { unit: "B" },
    );
    expect(headlines).toEqual([`Generators against Go on one core. ${says}`]);
  });

  it("compare with the best library of each row", async () => {
    const { headlines } = await resultsOf({
      "channels/a": { "lib-1": [90], "lib-2": [5], "ours-async": [10] },
      "channels/b": { "lib-1": [30], "lib-2": [50], "ours-async": [10] },
    });
    expect(headlines).toEqual([
      "Async functions against the best other library. Faster: b (lib-1, 3 x). Slower: a (lib-2, 2 x).",
    ]);
  });

  it("give the win to the better figure, in whichever order the question was asked", () =>
    fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 2, max: 50 }),
        fc.boolean(),
        fc.boolean(),
        fc.boolean(),
        async (factor, isLarger, isRate, isFirst) => {
          const entries = Object.entries({
            "csp-event-loop": [isLarger ? factor : 1],
            "threads-event-loop": [isLarger ? 1 : factor],
          });
          const row = Object.fromEntries(isFirst ? entries : entries.toReversed());
          const { headlines } = await resultsOf(
            { "raft/a": row },
            isRate ? { unit: "1/s", better: "higher" } : {},
          );
          expect(headlines[0]).toContain(
            `${isLarger === isRate ? "Faster" : "Slower"}: a (${factor} x).`,
          );
        },
      ),
      { seed: 1, numRuns: 30 },
    ));
});

describe("the page of figures", () => {
  const read = (path: string) =>
    readFileSync(new URL(`../../${path}`, import.meta.url), "utf8").replaceAll("\r\n", "\n");

  it("shows the reference run", () => {
    const page = read("docs/benchmarks.md");
    expect(page).toBe(withFigures(page, JSON.parse(read("site/reference-run.json")) as ResultSet));
  });

  it("keeps its text and replaces its figures", async () => {
    const won = withFigures("# Text\n", await resultsOf({ "channels/a": against([1], 2) }));
    const lost = withFigures(
      won.replaceAll("\n", "\r\n"),
      await resultsOf({ "channels/a": against([6], 2) }),
    );
    expect(lost).toMatch(
      /^# Text\n\n## Reference run\n\n- Command: `npm start`.*\n- Hardware: .*\n- Versions: Node/,
    );
    expect(lost).toContain("| a | ours-generator | 6 ns | 3 | 3 x as slow as go-1 (3 to 3) |");
    expect(lost).not.toMatch(/fast/i);
  });

  it("takes no run that is incomplete or has a failure", async () => {
    const sound = await resultsOf({ "channels/a": against([1], 2) });
    expect(objectionsTo(sound, ["channels/a"])).toEqual([]);
    expect(objectionsTo({ ...sound, ended: "early" }, ["raft/b"])).toEqual([
      "it ended early",
      "raft/b is missing",
    ]);
    const failed = await resultsOf({ "channels/a": { ours: { kind: "failed", reason: "wrong" } } });
    expect(objectionsTo(failed, [])).toEqual(["channels/a has a failure or fewer than 3 rounds"]);
  });
});
