// Every exercise of the manual has the documented answer, in every language.

import { extname } from "node:path";
import { expect, it } from "vitest";
import { renderFailure, renderStages } from "../../../src/tools/checker/report/screen.ts";
import { copyOf, EXERCISES, MANUAL, siteOf, useToolchain, verdictOf } from "./programs.ts";

it("shows eleven exercises in three languages", () => {
  const expected = Array.from({ length: 11 }, (_, at) =>
    [".ts", ".go", ".py"].map((end) => `${at + 1}${end}`),
  );
  expect(EXERCISES.map(({ number, file }) => number + extname(file))).toEqual(expected.flat());
});

it("shows a report that the checker prints", async (context) => {
  const path = copyOf("raft.ts", { "free && upToDate": "upToDate" });
  const from = Number(/^Replay: .* --seed (\d+)/m.exec(MANUAL)?.[1]);
  const verdict = await verdictOf(context, path, { from, seeds: 1, stage: "elections" });
  const report = verdict.failure ? renderFailure("my-raft.ts", verdict.failure) : [];
  expect(MANUAL).toContain(["```text", ...report, "", ...renderStages(verdict)].join("\n"));
});

it.for(EXERCISES)(
  "exercise $number has the right answer in $file",
  async ({ number, text, file, edits, lastLine }, context) => {
    await useToolchain(context, file, number);
    if (file === "raft.ts" && number < 9)
      expect(() => copyOf("raft.threads.ts", edits)).not.toThrow();
    const path = copyOf(file, edits);
    // The search for a shorter run and for the stage is the same in all languages, so Go and Python end before it.
    const isWhole = file.endsWith(".ts");
    const controller = new AbortController();
    const { failure, clock, stages } = await verdictOf(
      controller,
      path,
      { seeds: number === 11 ? 600 : 100 },
      ({ verdict }) => {
        if (verdict?.failure && !isWhole) controller.abort();
      },
    );
    expect(text).toContain(`**${failure?.property}**`);
    if (failure?.property === "Exception") expect(failure.message).toContain("out of range");
    expect(clock).toBe("virtual");
    const passed = Object.values(stages).filter((result) => result === "passed");
    if (isWhole)
      expect(passed).toHaveLength([2, 0, 1, 1, 1, 1, 0, 0, 0, 0, 0][number - 1] as number);
    if (failure?.property !== "Deadlock") return;
    expect(failure.message).toMatch(
      number === 9
        ? /^Node \d .* in (chan send|Queue.put):/
        : /^Node \d .*Lock.*The lock was taken at/s,
    );
    expect(failure.message).toContain(siteOf(path, lastLine));
  },
);
