import { describe, expect, it } from "vitest";
import { missesTarget } from "../../bench/suites/nats/suite.ts";
import type { Row } from "../../src/tools/benchmark/row.ts";
import { ONE_OPERATION } from "../../src/tools/benchmark/work.ts";

describe("the target of the NATS suite", () => {
  const row = (name: string, samples: Readonly<Record<string, readonly number[]>>): Row => ({
    name,
    title: name,
    operation: "",
    unit: "ns",
    better: "lower",
    programs: Object.entries(samples).map(([program, values]) => ({
      name: program,
      title: program,
      side: "library",
      outcome: { kind: "measured", samples: values, work: ONE_OPERATION },
    })),
  });

  it("is compared with the ratio over all rounds", () => {
    expect(missesTarget([row("send", { ours: [2, 4, 1], plain: [2, 2, 1] })])).toBe(false);
    expect(missesTarget([row("send", { ours: [2, 5, 1], plain: [2, 2, 1] })])).toBe(true);
  });

  it("is not missed if one of the two was not measured", () => {
    expect(missesTarget([row("send", { ours: [9, 9] })])).toBe(false);
  });
});
