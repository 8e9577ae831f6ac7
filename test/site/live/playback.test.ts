// Steps through clusters that are still being computed.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { History } from "../../../site/live/history.ts";
import { Playback } from "../../../site/live/playback.ts";
import type { Beat, Style } from "../../../site/live/recording.ts";

const NODE = 1;

function beat(t: number): Beat {
  return {
    t,
    step: t,
    node: NODE,
    name: "owner",
    waited: "",
    fired: "",
    message: null,
    next: "select",
    cases: null,
    locked: false,
    ran: true,
  };
}

/** Both sides; `compute` reports the steps that a side's worker has computed. */
function twoSides() {
  const sides = (["go", "threads"] satisfies Style[]).map((style) => {
    const worker = { postMessage: () => {} } as unknown as Worker;
    const history = new History({
      style,
      worker,
      nowMs: () => 0,
      changed: () => {},
      failed: (message) => {
        throw new Error(message);
      },
    });
    history.start(1, [], 2_500);
    const compute = (untilMs: number, ...times: number[]) => {
      const chunk = {
        untilMs,
        beats: times.map(beat),
        moments: [],
        flights: [],
        landings: [],
        unanswered: [],
      };
      worker.onmessage?.(new MessageEvent("message", { data: { run: 1, chunk } }));
    };
    return { history, compute };
  });
  const [go, threads] = sides;
  if (go === undefined || threads === undefined) throw new Error("a side is missing");
  const stops = { node: () => NODE, events: () => [] };
  return { go, threads, playback: new Playback([go.history, threads.history], stops) };
}

describe("a step forward", () => {
  it("goes to the next step of either side", () => {
    const { go, threads, playback } = twoSides();
    go.compute(250, 0, 120);
    threads.compute(250, 0, 80);
    playback.stepOn();
    expect(playback.ms).toBe(80);
    playback.stepOn();
    expect(playback.ms).toBe(120);
  });

  it("waits until both sides are computed that far", () => {
    const { go, threads, playback } = twoSides();
    go.compute(250, 0);
    playback.stepOn();
    go.compute(500, 300);
    playback.pass(16, []);
    expect(playback.ms).toBe(0);
    threads.compute(250, 0);
    threads.compute(500, 280);
    playback.pass(16, []);
    expect(playback.ms).toBe(280);
    playback.pass(16, []);
    expect(playback.ms).toBe(280);
  });

  it("counts each press while it waits", () => {
    const { go, threads, playback } = twoSides();
    playback.stepOn();
    playback.stepOn();
    for (const side of [go, threads]) side.compute(250, 0, 80, 120, 160);
    playback.pass(16, []);
    expect(playback.ms).toBe(120);
  });

  it("moves on although no node has power", () => {
    const { go, threads, playback } = twoSides();
    for (const side of [go, threads]) side.compute(1_500, 0);
    playback.stepOn();
    expect(playback.ms).toBe(1_000);
  });

  it("is cancelled if the reader jumps to another time", () => {
    const { go, threads, playback } = twoSides();
    for (const side of [go, threads]) side.compute(250, 0);
    playback.stepOn();
    playback.moveTo(100);
    for (const side of [go, threads]) side.compute(1_500, 300);
    playback.pass(16, []);
    expect(playback.ms).toBe(100);
  });
});

it("keeps to real time at that speed, even while the clusters are idle", () => {
  const { go, threads, playback } = twoSides();
  for (const side of [go, threads]) side.compute(20_000);
  playback.pace = 1_000;
  playback.play();
  for (let frame = 0; frame < 100; frame++) playback.pass(20, []);
  expect(playback.ms).toBeCloseTo(2_000);
});
