/** Interleaved measurement: the order of rows and subjects, and the number of rounds. */

import { describe, expect, it } from "vitest";
import {
  type Progress,
  type RunRequest,
  runInterleaved,
} from "../../src/cli/compare/rounds/interleaved.ts";
import type {
  Measured,
  Outcome,
  RowPlan,
  SubjectPlan,
} from "../../src/cli/compare/rounds/suite.ts";
import { ONE_OPERATION, workOf } from "../../src/cli/compare/rounds/work.ts";
import { type MeasureOne, oneByOne } from "./suites.ts";

const ours: SubjectPlan = { name: "ours", title: "ours", side: "ours" };
const other: SubjectPlan = { name: "other", title: "the other", side: "library" };
const third: SubjectPlan = { name: "third", title: "the third", side: "library" };

function row(name: string, ...subjects: readonly SubjectPlan[]): RowPlan {
  return {
    name,
    title: name,
    operation: "a number is sent",
    unit: "ns",
    better: "lower",
    subjects,
    pairs: [],
  };
}

/** A row that compares its first two subjects. */
function question(name: string, ...subjects: readonly SubjectPlan[]): RowPlan {
  return { ...row(name, ...subjects), pairs: [{ one: "ours", other: "other" }] };
}

function request(changes: Partial<RunRequest> = {}): RunRequest {
  return {
    rounds: { shown: 3, first: 6, most: 20 },
    deadlineMs: Number.POSITIVE_INFINITY,
    signal: new AbortController().signal,
    onProgress: () => {},
    ...changes,
  };
}

const measured = (...samples: number[]): Measured => ({
  kind: "measured",
  samples,
  work: ONE_OPERATION,
});

const run = (
  plan: readonly RowPlan[],
  changes: Partial<RunRequest>,
  measure: MeasureOne,
  clock = () => 0,
) => runInterleaved(plan, request(changes), oneByOne(measure), clock);

/** The number of samples of each subject, by row. */
async function samplesOf(
  plan: readonly RowPlan[],
  changes: Partial<RunRequest>,
  measure: MeasureOne,
  clock = () => 0,
) {
  const rows = await run(plan, changes, measure, clock);
  return rows.map(({ subjects }) =>
    subjects.map(({ outcome }) => (outcome.kind === "measured" ? outcome.samples.length : 0)),
  );
}

describe("a run of rows", () => {
  it("measures all rows in each round, and starts each round with another row and subject", async () => {
    const turns: string[] = [];
    await run(
      [row("a", ours, other), row("b", ours)],
      { rounds: { shown: 2, first: 2, most: 2 } },
      async (at, who) => {
        turns.push(`${at.name} ${who.name}`);
        return measured(1);
      },
    );
    expect(turns).toEqual(["a ours", "a other", "b ours", "b ours", "a other", "a ours"]);
  });

  it("collects a sample per round, and the additional figures", async () => {
    let next = 0;
    const [found] = await run([row("a", ours)], {}, async () => {
      next++;
      return {
        kind: "measured",
        samples: [next],
        work: [workOf("messages", 10 * next)],
        beside: [{ what: "latency", unit: "us", samples: [100 * next] }],
      };
    });
    expect(found?.subjects[0]?.outcome).toEqual({
      kind: "measured",
      samples: [1, 2, 3],
      work: [{ what: "messages", unit: "", samples: [10, 20, 30] }],
      beside: [{ what: "latency", unit: "us", samples: [100, 200, 300] }],
    });
  });

  it.each<Outcome>([
    { kind: "cannot", reason: "it has no select" },
    { kind: "not installed", what: "Go", debian: "golang" },
    { kind: "failed", reason: "wrong answer" },
  ])("does not measure a subject again if the outcome is $kind", async (outcome) => {
    let calls = 0;
    const [found] = await run([row("a", ours)], {}, async () => {
      calls++;
      return outcome;
    });
    expect(calls).toBe(1);
    expect(found?.subjects[0]?.outcome).toEqual(outcome);
  });

  it("reports a subject as failed if it fails in any round", async () => {
    let calls = 0;
    const wrong: Outcome = { kind: "failed", reason: "wrong answer" };
    const [found] = await run([row("a", ours)], {}, async () =>
      ++calls === 2 ? wrong : measured(1),
    );
    expect(found?.subjects[0]?.outcome).toEqual(wrong);
  });

  it("measures a subject once if two rows share its results", async () => {
    const first = row("a", ours, other);
    const again: RowPlan = { ...row("b", other), sameAs: first };
    let turns = 0;
    const [, found] = await run([first, again], {}, async (_, { name }) => {
      turns++;
      return measured(name === "other" ? 7 : 1);
    });
    expect(turns).toBe(6);
    expect(found?.subjects[0]?.outcome).toMatchObject({ samples: [7, 7, 7] });
  });
});

describe("the rounds of a question", () => {
  /** The two subjects differ by `factor`, with different noise in each round. */
  const noisy = (factor: number): MeasureOne => {
    let turn = 0;
    return async (_, { name }) => {
      const noise = [1, 1.4, 0.7, 1.2, 0.8][turn++ % 5] as number;
      return measured((name === "ours" ? 100 : 100 * factor) * noise);
    };
  };

  it("end with the first answer; subjects that are not compared have fewer", async () => {
    const plan = [question("a", ours, other, third)];
    expect(await samplesOf(plan, {}, async () => measured(1))).toEqual([[6, 6, 3]]);
  });

  it("end after three if the difference is large, and after six if it is smaller", async () => {
    const rounds = { shown: 1, first: 3, most: 20 };
    const plan = [question("a", ours, other)];
    expect(await samplesOf(plan, { rounds }, noisy(20))).toEqual([[3, 3]]);
    expect(await samplesOf(plan, { rounds }, noisy(3))).toEqual([[6, 6]]);
  });

  it("continue only for questions without an answer", async () => {
    const plan = [question("a", ours, other, third), question("b", ours, other)];
    const measure = noisy(1);
    const [undecided, decided] = await samplesOf(plan, {}, (at, who, signal) =>
      at.name === "a" ? measure(at, who, signal) : Promise.resolve(measured(1)),
    );
    expect(undecided).toEqual([20, 20, 3]);
    expect(decided).toEqual([6, 6]);
  });

  it("end if the two subjects do different work, since more rounds would not help", async () => {
    const measure = noisy(1);
    const different: MeasureOne = async (at, who, signal) => ({
      ...((await measure(at, who, signal)) as Measured),
      work: [workOf("messages", who.name === "ours" ? 2 : 7)],
    });
    expect(await samplesOf([question("a", ours, other)], {}, different)).toEqual([[3, 3]]);
  });

  it("end at the deadline with equally many samples of both, but not before the third round", async () => {
    let nowMs = 0;
    const measure = noisy(1);
    const slow: MeasureOne = (at, who, signal) => {
      nowMs += 10;
      return measure(at, who, signal);
    };
    const within = async (deadlineMs: number) => {
      nowMs = 0;
      return samplesOf([question("a", ours, other)], { deadlineMs }, slow, () => nowMs);
    };
    expect(await within(0)).toEqual([[3, 3]]);
    expect(await within(165)).toEqual([[8, 8]]);
  });
});

describe("progress", () => {
  async function progressOf(plan: readonly RowPlan[], changes: Partial<RunRequest>) {
    let nowMs = 0;
    const reports: Progress[] = [];
    let turn = 0;
    await run(
      plan,
      { ...changes, onProgress: (at) => reports.push(at) },
      async () => {
        nowMs += 10;
        return measured(++turn % 2 === 0 ? 1 : turn);
      },
      () => nowMs,
    );
    return reports;
  }

  it("names the row, and estimates the time left after the first round", async () => {
    const reports = await progressOf([row("a", ours)], {});
    expect(reports).toEqual([
      { row: "a", round: 1, leftMs: null, open: null },
      { row: "a", round: 2, leftMs: 20, open: null },
      { row: "a", round: 3, leftMs: 10, open: null },
    ]);
  });

  it("counts down to the deadline, and reports the number of open questions", async () => {
    const reports = await progressOf([question("a", ours, other)], { deadlineMs: 240 });
    expect(reports[6]).toMatchObject({ round: 7, leftMs: 120, open: 1 });
  });
});

describe("an interrupted run", () => {
  it("returns its results so far, and marks the others as not reached", async () => {
    const controller = new AbortController();
    const found = await run(
      [row("a", ours), row("b", ours)],
      { signal: controller.signal },
      async ({ name }) => {
        if (name === "b") controller.abort();
        return measured(1);
      },
    );
    expect(found.map(({ subjects }) => subjects[0]?.outcome)).toEqual([
      measured(1),
      { kind: "not reached" },
    ]);
  });

  it("ignores the failure of a subject that it stopped", async () => {
    const controller = new AbortController();
    const [found] = await run([row("a", ours)], { signal: controller.signal }, async () => {
      controller.abort();
      throw new Error("the process was killed");
    });
    expect(found?.subjects[0]?.outcome).toEqual({ kind: "not reached" });
  });

  it("rejects if a measurement throws without an interruption", async () => {
    const broken = run([row("a", ours)], {}, async () => {
      throw new Error("no such file");
    });
    await expect(broken).rejects.toThrow("no such file");
  });
});
