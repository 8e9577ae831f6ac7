// A reader's functions get the warning about a busy machine from the probe, and never from their own waits.

import { beforeEach, expect, it, vi } from "vitest";
import { CPU_ROW, WALL_ROW } from "../../bench/harness/function-report.ts";
import { measureFunctions } from "../../bench/harness/function-rounds.ts";
import { runInterleaved } from "../../src/tools/benchmark/processes/group.ts";
import { probeCores } from "../../src/tools/benchmark/processes/probe.ts";
import type { RunLength } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { runSuites, suitesOf } from "../tools/benchmark/suites.ts";

vi.mock("../../src/tools/benchmark/processes/group.ts");
vi.mock("../../src/tools/benchmark/processes/probe.ts");
beforeEach(() => void vi.resetAllMocks());

/** The CPU time of calls that take 100 ns of wall time. */
const FUNCTIONS = {
  compute: { processorValue: 100, hasChildren: false },
  "sleep or wait for I/O": { processorValue: 1, hasChildren: false },
  "wait for their workers": { processorValue: 60, hasChildren: false },
  "wait for their child processes": { processorValue: 1, hasChildren: true },
};

async function noticesOf(
  readings: object,
  share: number | undefined,
  row = WALL_ROW,
  runLength: RunLength = "brief",
) {
  const result = { size: 80, value: 100, answers: { 80: "1" }, versions: {}, ...readings };
  vi.mocked(runInterleaved).mockImplementation(async (starts) =>
    starts.map(() => ({ lines: [result], error: "" })),
  );
  vi.mocked(probeCores).mockResolvedValue(share);
  const [planned] = suitesOf({ [`mine/${row}`]: { a: [], b: [] } }) as [Suite];
  const measure = measureFunctions(() => ({ flags: [], rightAnswers: async () => undefined }), {});
  const { signal } = new AbortController();
  const { notices, suites } = await runSuites({ runLength, signal, rounds: 3 }, [
    { ...planned, measure },
  ]);
  expect(suites[0]?.rows[0]?.programs[0]?.outcome.kind).toBe("measured");
  return notices;
}

const BUSY = [expect.stringMatching(/machine was busy.*only 33% of the time/)];

it.each(Object.entries(FUNCTIONS))(
  "functions that %s get the warning only if others take their core",
  async (_, readings) => {
    expect(await noticesOf(readings, 0.33)).toEqual(BUSY);
    expect(await noticesOf(readings, 0.98)).toEqual([]);
    expect(await noticesOf(readings, undefined)).toEqual([]);
  },
);

it("a run of CPU time alone gets it too", async () => {
  expect(await noticesOf(FUNCTIONS.compute, 0.33, CPU_ROW)).toEqual(BUSY);
});

it("a quick run does not probe", async () => {
  await noticesOf(FUNCTIONS.compute, 0.33, WALL_ROW, "quick");
  expect(probeCores).not.toHaveBeenCalled();
});
