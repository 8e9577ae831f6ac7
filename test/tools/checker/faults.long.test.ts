// The faults that the checker injects, and its allowance for a busy machine.

import { describe, expect, it } from "vitest";
import type { Clock } from "../../../src/tools/checker/faults/harness.ts";
import { Network } from "../../../src/tools/checker/faults/network.ts";
import { Random } from "../../../src/tools/checker/faults/random.ts";
import { STAGES } from "../../../src/tools/checker/properties/stages.ts";
import { Stall, Violation } from "../../../src/tools/checker/properties/violation.ts";
import { allowForLag } from "../../../src/tools/checker/remote/runner.ts";
import { search } from "../../../src/tools/checker/search.ts";
import { Program } from "../../../src/tools/checker/typescript/program.ts";
import { runnerOf } from "../../../src/tools/checker/typescript/runner.ts";
import { SPINNING } from "../../../src/tools/supervisor/watchdog.ts";
import { runSync } from "../../run-program.ts";
import { copyOf } from "./programs.ts";

describe("the network", () => {
  const instant: Clock = {
    isVirtual: true,
    now: () => 0,
    sleep: async () => {},
    after(_delayMs, fire) {
      fire();
      return { stop() {} };
    },
  };

  /** Returns a function that sends a message, and counts the copies that arrive. */
  function sender(faults: Partial<Network>): (from: number, to: number) => number {
    let copies = 0;
    const network = Object.assign(
      new Network(instant, new Random(1, "network"), 250, () => copies++),
      faults,
    );
    return (from, to) => {
      copies = 0;
      network.carry({ from, to, term: 1, body: { kind: "AppendEntries" } });
      return copies;
    };
  }

  it("loses and duplicates messages at its fault rate", () => {
    const send = sender({ faultRate: 0.25 });
    const copies = Array.from({ length: 2000 }, () => send(0, 1));
    const share = (count: number) => copies.filter((each) => each === count).length / copies.length;
    expect(share(0)).toBeCloseTo(0.25, 1);
    expect(share(2)).toBeCloseTo(0.75 * 0.25, 1);
  });

  it.each([
    [undefined, 0, 0],
    ["incoming", 1, 0],
    ["outgoing", 0, 1],
  ] as const)("partitions in the direction %s", (only, leaving, arriving) => {
    const send = sender({ partition: { cutOff: [0, 1], only } });
    expect([send(0, 2), send(2, 0), send(0, 1), send(2, 3)]).toEqual([leaving, arriving, 1, 1]);
  });
});

it.each(STAGES)(
  "the stage %s has one-way partitions, and nothing of later stages",
  async (stage) => {
    const seen = new Set<unknown>();
    const { passed } = await search(runnerOf(new Program(copyOf("raft.ts"))), {
      from: 1,
      seeds: 28,
      stage,
      onEvent(ms, event) {
        if (ms > 0) seen.add(event.kind === "partition" ? event.only : event.kind);
      },
    });
    expect(passed).toBe(28);
    expect(["incoming", "outgoing", "propose", "start"].map((kind) => seen.has(kind))).toEqual([
      true,
      true,
      stage !== "elections",
      stage === "restarts",
    ]);
  },
);

describe("a busy machine", () => {
  it.each([
    [new Stall("No leader", ""), [5, 100, 5], "No leader"],
    [new Stall("Repeated elections", ""), [100, 200, 100], "Too slow to judge"],
    [new Stall("No commit", ""), [20_000], "Too slow to judge"],
    [new Violation("Deadlock", ""), [100, 200, 100], "Deadlock"],
    [new Violation("Deadlock", ""), [20_000], "Too slow to judge"],
    [new Violation("Double vote", ""), [20_000], "Double vote"],
  ])("casts doubt only on what depends on timing: case %#", (violation, lagsMs, property) => {
    expect(allowForLag(violation, lagsMs, 2.5).property).toBe(property);
  });

  it("does not look like an endless loop, since only CPU time counts", () => {
    const code = `
      const { startWatchdog } = await import("${new URL("../../../src/tools/supervisor/watchdog.ts", import.meta.url)}");
      startWatchdog(500);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
      (await import("node:fs")).writeSync(1, "waited");
      for (;;);`;
    const args = ["--import", "tsx", "--input-type=module", "-e", code];
    expect(runSync(process.execPath, args, { timeout: 120_000 })).toMatchObject({
      stdout: "waited",
      stderr: expect.stringContaining(SPINNING),
    });
  });
});
