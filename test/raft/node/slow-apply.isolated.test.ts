// A slow state machine must leave time for heartbeats, wherever its slow commands and queries stand in a batch.

import { expect, it, onTestFinished, vi } from "vitest";
import { Application, emptyWork } from "../../../src/raft/node/application.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";

/** Returns a function that carries out a batch within a turn, and counts its slow steps. Only those take time. */
function turnsOf(kind: string) {
  let [nowMs, index, slow, readings] = [performance.now(), 0, 0, 0];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => {
    readings++;
    return nowMs;
  });
  onTestFinished(() => clock.mockRestore());
  const step = (ms = 0) => {
    nowMs += ms;
    slow += Math.sign(ms);
  };
  const application = new Application<void>(
    { apply: ([ms]) => step(ms), capture: () => () => new Uint8Array(), restore() {} },
    new MemoryStorage(new MemoryDisk()),
    { snapshotEveryEntries: 1e9, snapshotEveryBytes: 1e9 },
  );
  const reply = { settled: false, resolve() {}, reject() {} };
  return (quickSteps: number, slowSteps: number) => {
    const stepsMs: number[] = [...Array(quickSteps).fill(0), ...Array(slowSteps).fill(30)];
    const work = emptyWork<void>();
    if (kind === "commands")
      work.entries = stepsMs.map((ms) => ({
        index: ++index,
        term: 1,
        kind: "command",
        data: Uint8Array.of(ms),
      }));
    else
      work.reads = stepsMs.map((ms) => ({
        readIndex: 0,
        read: { query: () => step(ms), consistency: "quorum", reply },
      }));
    [slow, readings] = [0, 0];
    application.carryOutNow(work);
    return { slow, readings };
  };
}

it.each(["commands", "queries"])("a turn ends after the first of its slow %s", (kind) => {
  const turn = turnsOf(kind);
  for (let quick = 0; quick <= 236; quick++) expect(turn(quick, 20).slow, `after ${quick}`).toBe(1);
});

it("a flood of quick commands rarely reads the clock, until a slow one has come", () => {
  const turn = turnsOf("commands");
  turn(256, 0);
  expect(turn(256, 0).readings).toBeLessThanOrEqual(33);
  expect(turn(1, 20).slow).toBeLessThanOrEqual(8);
  expect(turn(1, 20).slow).toBe(1);
});
