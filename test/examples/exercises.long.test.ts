// The edit of each exercise has the outcomes that its answer states, and no others.

import { join } from "node:path";
import { expect, it } from "vitest";
import { needsPreemption, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { exploreFile, USUAL } from "../../src/tools/explorer/explore.ts";
import { sampled } from "../sample.ts";
import { folderWith } from "../temporary-folder.ts";

const examples = readExamples().filter(({ exercise }) => exercise !== undefined);

it.for(sampled(examples, 4))("the exercise of $folder", async ({ exercise, programs }) => {
  const { task, diff, endings } = exercise!;
  const { file, source } = programs.find((program) => task.includes(`\`${program.file}\``))!;
  const [before, after] = [/^\+.*\n/gm, /^-.*\n/gm].map((other) =>
    diff.replace(other, "").replace(/^./gm, ""),
  ) as [string, string];
  expect(source.split(before), "the lines to edit occur once").toHaveLength(2);
  const path = join(folderWith({ [file]: source.replace(before, () => after) }), file);

  const stated = endings.trimEnd().split("\n(or)\n");
  // The runs that go on to the limit or form a cluster are slow, and all alike.
  const runs = /\(stopped\)|all nodes/.test(endings) ? 20 : USUAL.runs;
  const found = await exploreFile({
    path,
    runs,
    maxSteps: USUAL.maxSteps,
    preempts: needsPreemption(exercise!),
  });
  if (found.kind !== "search") throw new Error(JSON.stringify(found));
  const longestFirst = stated.toSorted((a, b) => b.length - a.length);
  const ends = found.outcomes.map(({ lines, failure }) => {
    if (failure?.verdict === "stopped") return "(stopped)";
    const text = [...lines, ...(failure?.text.split("\n", 1) ?? [])].join("\n");
    return longestFirst.find((end) => `\n${text}`.endsWith(`\n${end}`)) ?? text;
  });
  expect(new Set(ends)).toEqual(new Set(stated));
});
