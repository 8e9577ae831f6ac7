// The test cases of MIT's 6.5840 labs under their original names, for each implementation and in virtual time. They
// keep the original limits: a leader within 5 s, agreement within 10 s, and the numbers of messages and bytes.

import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/testing/index.ts";
import { sampled } from "../../sample.ts";
import { bothRafts } from "../both-rafts.ts";
import { agreement } from "./agreement.ts";
import { elections } from "./elections.ts";
import { Lab } from "./lab.ts";
import { persistence } from "./persistence.ts";
import { snapshots } from "./snapshots.ts";

const cases = [...elections, ...agreement, ...persistence, ...snapshots].map(
  (each, row) => [each.name, each.title, each, sampled([1, 2, 3], 3, row)] as const,
);
const limits = { leaks: "fail", maxSteps: 50_000_000, maxTimeMs: 3_600_000 } as const;

describe.each(bothRafts)("servers in %s", (_name, makeNode) => {
  it.each(cases)("%s: %s", async (_case, _title, { servers, options, run }, seeds) => {
    const program = async () => {
      const lab = new Lab(makeNode, servers, options);
      await lab.cluster.startAll();
      await run(lab);
      await lab.cluster.stopAll();
      return "done";
    };
    for (const seed of seeds) expect(await simulate(seed, program, limits)).toBe("done");
  });
});
