// The parts of the operations suite that decide what is measured, and whether a figure counts.

import { describe, expect, it } from "vitest";
import { heap, summing, timed, waking } from "../../bench/suites/operations/row.ts";
import { operationsSuite } from "../../bench/suites/operations/suite.ts";
import { selectRows } from "../../src/tools/cli/compare/selection.ts";

describe("--only", () => {
  const rows = ["await/ping-pong", "await/ping-pong-signal", "map", "parallel/await/call"];
  const plan = () => operationsSuite.plan("full", "all").filter(({ name }) => rows.includes(name));
  const select = (only: string) =>
    selectRows({ ...operationsSuite, plan }, { runLength: "full", only }).map(({ name }) => name);

  it.each([
    ["await/ping-pong", ["await/ping-pong"]],
    ["await", ["await/ping-pong", "await/ping-pong-signal"]],
    ["parallel/await,map", ["map", "parallel/await/call"]],
    ["parallel,parallel/await/call", ["parallel/await/call"]],
  ])("%s selects its rows once, in their order", (list, selected) => {
    expect(select(list)).toEqual(selected);
  });

  it("selects every row with all, and only rows that exist by default", () => {
    const named = (only?: string) =>
      selectRows(operationsSuite, { runLength: "brief", only }).map(({ name }) => name);
    expect(named("all")).toEqual(operationsSuite.plan("full", "all").map(({ name }) => name));
    expect(named().toSorted()).toEqual(operationsSuite.defaultRows?.("brief")?.toSorted());
  });

  it("refuses the start of a name", () => {
    expect(() => select("await/ping")).toThrow('--only: unknown name "await/ping";');
  });
});

describe("a row", () => {
  const wrong = async () => 1;
  const parksWrong = async () => wrong;

  it.each([
    ["time", summing(wrong, 4)],
    ["waking", waking(parksWrong, 4)],
    ["memory", heap(parksWrong, 4)],
  ])("of %s gives no figure for a wrong answer", async (_kind, row) => {
    await expect(row.measure(0)).rejects.toThrow("the answer is 1 instead of 6");
  });

  it("without a duration runs its program once, as the first call of a process must", async () => {
    let runs = 0;
    await timed(async () => ++runs, { size: 1, operations: null, expected: 1 }).measure(0);
    expect(runs).toBe(1);
  });
});
