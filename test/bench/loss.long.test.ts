// The suite "loss" gives both Rafts and etcd's, if it is installed, the same network and the same work.

import { expect, it } from "vitest";
import { lossSuite } from "../../bench/suites/raft/loss/suite.ts";
import type { Measured, RowPlan, Setting } from "../../src/tools/benchmark/row.ts";

async function measured(setting: Setting) {
  const { signal } = new AbortController();
  const rows = lossSuite.plan("brief", "usual", [setting]);
  const row = rows[0] as RowPlan;
  await lossSuite.prepare(rows, signal);
  const outcomes = await lossSuite.measure("brief", rows)(row, row.programs, signal, 0);
  const installed = outcomes.filter(({ kind }) => kind !== "not installed");
  expect(installed.length).toBeGreaterThanOrEqual(2);
  return installed.map((outcome) => {
    expect(outcome).toMatchObject({ kind: "measured" });
    const { samples, work, beside } = outcome as Measured;
    const [sent = 0, lost = 0] = beside?.flatMap((figure) => figure.samples) ?? [];
    return { ms: samples[0], messages: work[0]?.samples[0], lost: lost / sent };
  });
}

it("without loss, a batch takes one round trip to each follower", {
  timeout: 300_000,
}, async () => {
  // Eight messages serve two clients, and heartbeats add 4%.
  for (const each of await measured({ nodes: 5, clients: 2, loss: 0 }))
    expect(each).toEqual({ ms: expect.closeTo(2, 1), messages: expect.closeTo(4.16, 1), lost: 0 });
});

it("every program loses the given share of its messages, and is slowed by it", {
  timeout: 300_000,
}, async () => {
  for (const { ms, lost } of await measured({ nodes: 3, clients: 1, loss: 0.1 })) {
    expect(Math.abs(lost - 0.1)).toBeLessThan(0.02);
    expect(ms).toBeGreaterThan(3);
  }
});
