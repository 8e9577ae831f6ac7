// What surrounds a measurement: environment variables, a program's own output, signals and pauses.

import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { speedVariables } from "../../../src/tools/benchmark/processes/environment.ts";
import { explainExit, runInterleaved } from "../../../src/tools/benchmark/processes/group.ts";
import { runningMs } from "../../../src/tools/benchmark/processes/pauses.ts";
import { renderWarnings } from "../../../src/tools/benchmark/report/summary.ts";
import type { Outcome } from "../../../src/tools/benchmark/row.ts";
import { toJson } from "../../../src/tools/benchmark/saved-names.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { oneSample } from "../../../src/tools/benchmark/work.ts";
import { goEnvironment } from "../../../src/tools/go.ts";
import { folderWith } from "../../temporary-folder.ts";
import { runSuites, suitesOf } from "./suites.ts";

afterEach(() => void vi.unstubAllEnvs().restoreAllMocks());

const { signal } = new AbortController();

function setVariables(variables: Record<string, string>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** Runs processes that evaluate these scripts, and returns how they ended. */
function ending(...scripts: string[]) {
  const starts = scripts.map((script) => ({ command: [process.execPath, "-e", script], env: {} }));
  return runInterleaved(starts, 60_000, signal);
}

/** Measures three rounds of one program. */
function measuring(round: (signal: AbortSignal) => Outcome | Promise<Outcome>) {
  const [suite] = suitesOf({ "a/a": { mine: [1] } }) as [Suite];
  return runSuites({ runLength: "brief", rounds: 3, lanes: 1, signal }, [
    { ...suite, measure: () => async (_row, _programs, own) => [await round(own)] },
  ]);
}

describe("environment variables", () => {
  it("reach a measured program, except for tracing and coverage", async () => {
    const off = ["GOROUTINE_KIT_TRACE", "NODE_V8_COVERAGE", "COVERAGE_PROCESS_START"];
    for (const name of [...off, "GOGC"]) vi.stubEnv(name, "1");
    const [ended] = await ending("console.log(JSON.stringify(process.env))");
    const seen = Object.keys(ended?.lines[0] as object);
    expect([...off, "GOGC"].filter((name) => seen.includes(name))).toEqual(["GOGC"]);
  });

  it("are named in the report and the saved run, without their values", async () => {
    setVariables({ NODE_OPTIONS: "--title=hunter2", NODE_AUTH_TOKEN: "hunter2" });
    const results = await measuring(() => oneSample(1));
    expect(results.variables).toContain("NODE_OPTIONS");
    expect(renderWarnings(results).at(-1)).toMatch(/NODE_OPTIONS.* can change the speed/);
    expect(toJson(results)).not.toMatch(/hunter2|NODE_AUTH_TOKEN/);
  });

  it("are named only for the languages of a run, also if `go env -w` has saved them", () => {
    const file = join(folderWith({ env: "GOEXPERIMENT=arenas\n" }), "env");
    setVariables({ GOGC: "off", PYTHONDEVMODE: "1", GOENV: file, GOEXPERIMENT: "" });
    const named = (versions: Record<string, string>) =>
      speedVariables(versions).filter((name) => /GOGC|GOEXP|DEVMODE/.test(name));
    expect(named({ Node: "20" })).toEqual([]);
    expect(named({ Go: "1.19" })).toEqual(["GOEXPERIMENT", "GOGC"]);
    expect(named({ Python: "3.9" })).toEqual(["PYTHONDEVMODE"]);
  });

  it("of another project or machine do not reach Go, but its other settings do", () => {
    const saved =
      "GOOS=plan9\r\nGOFLAGS=-mod=vendor -race -covermode=set\r\nGOPROXY=a\r\nGOPRIVATE=b\r\n";
    const GOENV = join(folderWith({ env: saved }), "env");
    setVariables({ GOENV, GOFLAGS: "", GOPRIVATE: "", GOPROXY: "off" });
    setVariables({ GO111MODULE: "off", GOWORK: "/course/go.work", GOARCH: "wasm" });
    expect(goEnvironment()).toMatchObject({
      ...{ GOENV: "off", GO111MODULE: "on", GOWORK: "off", GOOS: undefined, GOARCH: undefined },
      ...{ GOFLAGS: "-race", GOPROXY: "off", GOPRIVATE: "b" },
    });
  });
});

describe("a program's own output", () => {
  it("counts only during its slices, and does not fail it", async () => {
    const program = (before: string, during: string) => `
      ${before};
      console.log("turn");
      process.stdin.once("data", () => { ${during}; console.log('{"done":1}'); process.stdin.destroy(); });`;
    const ended = await ending(
      program("console.log('hello'); console.error('hello')", ""),
      program("", "console.error('sending')"),
      program("", "console.log({ term: 1 })"),
    );
    const done = { lines: [{ done: 1 }], error: "" };
    expect(ended).toEqual([done, { ...done, hasPrinted: true }, { ...done, hasPrinted: true }]);
  });

  it.each([0, 2, 3])("in round %i of 0 to 2 decides the note", async (noisy) => {
    let round = 0;
    const { notices } = await measuring(() => ({
      ...oneSample(1),
      ...(round++ === noisy && { hasPrinted: true }),
    }));
    expect(notices.some((text) => text.startsWith("“mine” printed"))).toBe(noisy < 3);
  });
});

it.each([
  ["SIGKILL", "started", "was killed by SIGKILL, which can mean that memory ran out"],
  [
    "SIGABRT",
    "FATAL ERROR: out of memory\n1: node",
    "was killed by SIGABRT: FATAL ERROR: out of memory",
  ],
  ["SIGSEGV", "", "was killed by SIGSEGV"],
] as const)("a program that dies of %s names it", (name, stderr, reason) => {
  expect(explainExit(null, name, stderr)).toBe(reason);
});

describe("a pause", () => {
  const { now } = Date;
  /** Until it is restored, the wall clock is ahead of the last beat, as it is just after a laptop's sleep. */
  const stepClock = (ms: number) => vi.spyOn(Date, "now").mockImplementation(() => now() + ms);
  const sleepAnHour = () => stepClock(3_600_000);

  beforeAll(async () => {
    // The watching thread has started once the clock can stand still.
    const asleep = sleepAnHour();
    await vi.waitUntil(() => runningMs() === runningMs(), { timeout: 60_000 });
    asleep.mockRestore();
  }, 60_000);

  it("is not a wall clock that is corrected by seconds", async () => {
    let calls = 0;
    const { notices } = await measuring(() => {
      stepClock(5_000 * ++calls);
      return oneSample(1);
    });
    expect([calls, notices.join()]).toEqual([3, expect.not.stringContaining("paused")]);
  });

  it("in every attempt keeps the last one, with a warning", async () => {
    // The clock is ahead whenever an attempt ends, and right when the next one begins.
    let steps = 0;
    const { suites, notices } = await measuring(() => {
      vi.spyOn(Date, "now").mockImplementationOnce(() => now() + 3_600_000);
      return oneSample(++steps);
    });
    expect(suites[0]?.rows[0]?.programs[0]?.outcome).toMatchObject({ samples: [10, 20, 30] });
    expect(notices.filter((text) => text.includes("The last one was kept"))).toHaveLength(1);
  });

  it("repeats its round, and keeps the finished ones", async () => {
    let calls = 0;
    const results = await measuring((own) => {
      if (++calls !== 2) return oneSample(calls);
      sleepAnHour();
      expect(own.aborted).toBe(false);
      return { kind: "failed", reason: "timed out" };
    });
    expect(results.suites[0]?.rows[0]?.programs[0]?.outcome).toMatchObject({ samples: [1, 3, 4] });
    expect(results.notices).toContain("The run was paused, so one round was repeated.");
  });
});
