// The scoring of Go's names, and the consistency of the manifest.

import { describe, expect, it } from "vitest";
import { type Section, sections } from "./manifest.ts";
import { scoreSection, type TestResult } from "./score.ts";

const section: Section = {
  title: "sync",
  folder: "sync",
  kinds: ["async", "generator"],
  names: [{ name: "TestMutex" }],
  notApplicable: {},
};

function result(kind: string, changes: Partial<TestResult> = {}): TestResult {
  const titles = [`Mutex in ${kind} goroutines`, "TestMutex: lets in one at a time"];
  return { file: "sync/mutex.test.ts", titles, passed: true, ...changes };
}

it.each<[boolean, string, TestResult[]]>([
  [true, "it has passed in each required kind", [result("generator")]],
  [false, "a required kind is missing", []],
  [false, "that kind ran in another folder", [result("generator", { file: "time/a.test.ts" })]],
  [false, "it has failed in any kind", [result("generator"), result("mixed", { passed: false })]],
])("a name holds: %s, if %s", (holds, _, others) => {
  expect(scoreSection(section, [result("async"), ...others])[0]?.holds).toBe(holds);
});

describe("the manifest", () => {
  const entries = sections.flatMap(({ folder, names, notApplicable }) =>
    [...names.map(({ name }) => name), ...Object.keys(notApplicable)].map((n) => `${folder}: ${n}`),
  );

  it("lists each name once", () => {
    expect(entries.filter((entry, i) => entries.indexOf(entry) !== i)).toEqual([]);
  });

  it("gives a reason for each name that does not apply or is excepted", () => {
    const reasons = sections.flatMap(({ notApplicable, except = {} }) =>
      [notApplicable, ...Object.values(except)].flatMap((names) => Object.values(names)),
    );
    expect(reasons).not.toContain("");
  });
});
