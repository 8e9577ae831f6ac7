/** The libraries in the channel benchmark. */

import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { PROGRAM_LIST, REFERENCE } from "../../bench/suites/channels/program-list.ts";
import { WORKLOADS } from "../../bench/suites/channels/workload.ts";

const libraries = PROGRAM_LIST.flatMap(({ program: { name }, runtime }) =>
  runtime.kind === "node" ? [{ name, file: `programs/${name}.ts` }] : [],
);

describe("the roster", () => {
  it("names each program once", () => {
    const names = PROGRAM_LIST.map(({ program }) => program.name);
    expect(new Set(names).size).toBe(names.length);
  });

  it.each(libraries)("has the programs of $name", ({ file }) => {
    expect(
      existsSync(new URL(file, new URL("../../bench/suites/channels/", import.meta.url))),
    ).toBe(true);
  });

  it("contains the reference of all ratios", () => {
    expect(PROGRAM_LIST.map(({ program }) => program.name)).toContain(REFERENCE);
  });

  it("has limits only for workloads of a fixed size, and only below that of a full run", () => {
    const limits = PROGRAM_LIST.flatMap((entry) => Object.entries(entry.limits ?? {}));
    expect(limits.length).toBeGreaterThan(0);
    for (const [name, limit] of limits) {
      const { size } = WORKLOADS[name as keyof typeof WORKLOADS];
      expect(size.kind === "fixed" && limit < size.full).toBe(true);
    }
  });

  it("contains our async and our generator programs in their usual style", () => {
    const usual = PROGRAM_LIST.filter(
      ({ program, role }) => program.side === "ours" && role !== "variant",
    );
    expect(usual.map(({ program }) => program.name)).toEqual(["ours-async", "ours-generator"]);
  });
});

it.each(libraries.filter(({ name }) => name.endsWith("-try")))(
  "$name borrows no program that does not try first",
  async ({ name }) => {
    const sourcesOf = async (file: string): Promise<string[]> => {
      const { programSet } = await import(`../../bench/suites/channels/programs/${file}.ts`);
      return Object.values(programSet)
        .filter((each) => typeof each === "function")
        .map(String);
    };
    const [own, plain] = [await sourcesOf(name), await sourcesOf(name.replace("-try", ""))];
    expect(own).not.toEqual([]);
    expect(own.filter((source) => plain.includes(source))).toEqual([]);
  },
);
