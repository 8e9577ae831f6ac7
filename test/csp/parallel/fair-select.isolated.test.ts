// Every case of a select on shared channels that can fire is equally likely to, in each pass of the select. The tests take
// no samples: they run a select once for each outcome of its random choices, and add up the probabilities.

import * as fc from "fast-check";
import { type Cases, chan, go, recv, select, send, trySelect } from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import { SharedReceive, SharedSend } from "../../../src/csp/parallel/shared/cases.ts";
import { swapChooser } from "../../../src/runtime/scheduler/random.ts";

/** Runs `trial` for every sequence of random choices, and returns the probability of each result. */
async function oddsOf(trial: () => Promise<string | undefined>): Promise<Record<string, number>> {
  const odds: Record<string, number> = {};
  const untried: number[][] = [[]];
  for (const choices of untried) {
    let [made, probability] = [0, 1];
    swapChooser((count) => {
      if (made === choices.length) {
        for (let other = 1; other < count; other++) untried.push([...choices, other]);
        choices.push(0);
      }
      probability /= count;
      return choices[made++] as number;
    });
    const result = String(await trial().finally(() => swapChooser(null)));
    odds[result] = (odds[result] ?? 0) + probability;
  }
  return odds;
}

function evenAmong(layout: readonly Place[], canFire: (place: Place) => boolean) {
  const names = layout.flatMap((place, name) => (canFire(place) ? [name] : []));
  return Object.fromEntries(names.map((name) => [name, expect.closeTo(1 / names.length, 9)]));
}

/** The forms of select. Each calls `next` once it has fired or begun to wait, and returns the name of the winner. */
const forms: Record<string, (cases: Cases, next?: () => void) => Promise<string | undefined>> = {
  async select(cases, next) {
    const event = select(cases);
    next?.();
    return (await event).case;
  },
  "the select of generators": (cases, next) =>
    new Promise((resolve) => {
      go(function* () {
        if (next !== undefined) go(next);
        resolve((yield* gen.select(cases)).case);
      });
    }),
  trySelect: async (cases) => trySelect(cases)?.case,
};

const place = fc.record({
  isShared: fc.boolean(),
  sends: fc.boolean(),
  state: fc.constantFrom("ready", "ready", "ready", "idle", "nil"),
});
type Place = typeof place extends fc.Arbitrary<infer T> ? T : never;

const isReady = ({ state }: Place) => state === "ready";

/** Up to `most` cases, of which at least two are ready and one is on a shared channel. */
const layouts = (most: number) =>
  fc
    .array(place, { minLength: 2, maxLength: most })
    .filter((all) => all.filter(isReady).length > 1)
    .filter((all) => all.some(({ isShared, state }) => isShared && state !== "nil"));

const newChannel = (isShared: boolean, capacity = 0) =>
  isShared ? sharedChan<number>(capacity) : chan<number>(capacity);

/** Returns a function that puts a channel for each place into its state, and returns their cases. */
function casesOf(layout: readonly Place[]): () => Cases {
  const channels = layout.map(({ isShared }) => newChannel(isShared, 1));
  return () =>
    layout.map(({ sends, state }, n) => {
      const channel = channels[n] as ReturnType<typeof newChannel>;
      if (sends === (state === "ready")) channel.tryRecv();
      else channel.trySend(n);
      if (state === "nil") return null;
      return sends ? send(channel, n) : recv(channel);
    }) as never;
}

describe.each(Object.entries(forms))("%s", (name, form) => {
  it("chooses evenly among the ready cases, shared or local", () =>
    fc.assert(
      fc.property(layouts(5), async (layout) => {
        const cases = casesOf(layout);
        expect(await oddsOf(() => form(cases()))).toEqual(evenAmong(layout, isReady));
      }),
      { numRuns: 60 },
    ));

  it("chooses evenly among shared cases that become ready just after its first look", () => {
    for (const { prototype } of [SharedReceive, SharedSend])
      vi.spyOn(prototype, "attempt").mockReturnValue(false);
    onTestFinished(() => void vi.restoreAllMocks());
    return fc.assert(
      fc.property(layouts(4), async (drawn) => {
        const layout = drawn.map((each) => ({ ...each, isShared: each.isShared || isReady(each) }));
        const cases = casesOf(layout);
        expect(await oddsOf(() => form(cases()))).toEqual(evenAmong(layout, isReady));
      }),
      { numRuns: 15 },
    );
  });

  if (name === "trySelect") return;

  it.each([
    ["receives from a shared", true, false],
    ["sends to a shared", true, true],
    ["receives from a local", false, false],
    ["sends to a local", false, true],
  ])("chooses evenly among its waiting %s channel", async (_what, isShared, sends) => {
    const [channel, idle] = [newChannel(isShared), newChannel(!isShared)];
    const caseOf = (n: number) => (sends ? send(channel, n) : recv(channel));
    const odds = await oddsOf(async () => {
      let sent: number | undefined;
      const partner = () => (sends ? (sent = channel.tryRecv()) : channel.trySend(0));
      const winner = await form(
        { 0: caseOf(0), 1: recv(idle), 2: caseOf(2), 3: caseOf(3) },
        partner,
      );
      return sends && String(sent) !== winner ? "another case's value" : winner;
    });
    const third = expect.closeTo(1 / 3, 9);
    expect(odds).toEqual({ 0: third, 2: third, 3: third });
  });
});
