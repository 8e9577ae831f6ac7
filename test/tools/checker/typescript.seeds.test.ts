// The checker of `simulate FILE` accepts the small Raft and correct variations of it, and catches mistakes.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type Style, sourceOf } from "../../../bench/suites/small-raft/program.ts";
import type { Runner } from "../../../src/tools/checker/faults/harness.ts";
import { measureTimeout, runSeed } from "../../../src/tools/checker/faults/run.ts";
import { SCENARIO_COUNT } from "../../../src/tools/checker/faults/scenarios.ts";
import { failureOf } from "../../../src/tools/checker/report/failure.ts";
import { renderFailure } from "../../../src/tools/checker/report/screen.ts";
import { search } from "../../../src/tools/checker/search.ts";
import { Program } from "../../../src/tools/checker/typescript/program.ts";
import { runnerOf } from "../../../src/tools/checker/typescript/runner.ts";
import { type Edits, edited, MISTAKES, VARIATIONS } from "../../examples/raft/edits.ts";
import { sampled } from "../../sample.ts";

const root = join(import.meta.dirname, "../../..");
const STYLES = ["csp", "threads"] as const;
/** Few enough that the command reaches them all on a slow machine. */
const SEEDS = 240;

function programOf(idiom: Style, edits: Edits = {}, leaks?: "fail"): Runner {
  return runnerOf(new Program(join(root, "my-raft.ts"), edited(sourceOf(idiom, root), edits)), {
    leaks,
  });
}

/** Both programs have the same rules, so the variations take turns. */
const styleOf = (row: number): Style => (row % 2 === 0 ? "csp" : "threads");

describe.each(STYLES)("the small Raft in the idiom %s", (idiom) => {
  it.each([
    ["as it is", 1000, {}],
    ["with one entry per message", 250, { "peer.nextIndex + MAX_ENTRIES": "peer.nextIndex + 1" }],
  ])(
    "%s is safe, recovers and leaks nothing under its share of %i seeds",
    async (_name, all, edits) => {
      const seeds = all / 2;
      for (const from of sampled([1, 1 + seeds], 2, STYLES.indexOf(idiom))) {
        const result = await search(programOf(idiom, edits, "fail"), { from, seeds });
        expect(result.shortest?.violation).toBeUndefined();
        expect(result.elections / seeds).toBeGreaterThan(3);
        expect(result.commits / seeds).toBeGreaterThan(10);
      }
    },
  );

  it.each([1, 2, 4])("is safe and recovers with %i nodes", async (size) => {
    const program = programOf(idiom, {}, "fail");
    let commits = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const result = await search(program, { from: seed, seeds: 1, size });
      expect(result.shortest?.violation).toBeUndefined();
      expect(result.commits, `seed ${seed}`).toBeGreaterThan(1);
      commits += result.commits;
    }
    expect(commits).toBeGreaterThan(20);
  });

  it("passes with its private members renamed", async () => {
    const program = new Program(
      join(root, "my-raft.ts"),
      sourceOf(idiom, root).replaceAll("#", "_"),
    );
    expect(await search(runnerOf(program), { from: 1, seeds: 3 })).toMatchObject({ passed: 3 });
  });
});

describe("the checker", () => {
  for (const [row, [name, edits]] of VARIATIONS.entries()) {
    it(`accepts ${name}`, async () => {
      const range = { from: row * SCENARIO_COUNT, seeds: SCENARIO_COUNT };
      const { shortest, passed } = await search(programOf(styleOf(row), edits), range);
      expect([shortest?.violation, passed]).toEqual([undefined, SCENARIO_COUNT]);
    });
  }

  for (const [row, [name, property, edits, only]] of MISTAKES.entries()) {
    it.each(only === undefined ? sampled(STYLES, 2, row) : [only])(
      `catches ${name} in %s, and explains it on one screen`,
      async (idiom) => {
        const program = programOf(idiom, edits);
        const timeoutMs = await measureTimeout(program);
        let lines: string[] = [];
        for (let seed = 1; seed <= SEEDS && lines.length === 0; seed++) {
          const { violation, history } = await runSeed(program, timeoutMs, seed);
          if (violation?.property === property)
            lines = renderFailure("x", failureOf(violation, seed, history));
        }
        expect(lines[0]).toContain(property);
        expect(lines.length).toBeLessThanOrEqual(27);
      },
    );
  }

  it("reports the shortest failure, which its seed replays even if the program has global state", async () => {
    const program = programOf("csp", {
      "const NO_OP": "let draws = 0; const NO_OP",
      "1 + Math.random())": "1 + Math.random()) + (draws++ % 7)",
      "free && upToDate": "upToDate",
    });
    const timeoutMs = await measureTimeout(program);
    const failures = [];
    for (let seed = 1; seed <= 24; seed++) {
      const { violation, history } = await runSeed(program, timeoutMs, seed);
      if (violation !== undefined) failures.push(history.events);
    }
    const [best] = failures.toSorted((a, b) => a.length - b.length);
    expect(best).not.toBe(failures[0]);
    expect((await search(program, { from: 1, seeds: 24 })).shortest?.history.events).toEqual(best);
  });
});
