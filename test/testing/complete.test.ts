// The law of `complete`: a complete search has the outcome of every seed, and of every real run, whoever calls it.
// @module-tag slow-platform

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Gosched, go, singleflight, sleep, WaitGroup } from "../../src/index.ts";
import { explore, exploreAll, simulate } from "../../src/testing/index.ts";
import { CALLERS, type Plan, plans, programOf, type Script } from "./generated-programs.ts";

const stub = async () => {};

/** Reads a plan such as `"async: send stub, call: tick"`. */
function planOf(text: string): Plan {
  const scripts = text.split(", ").map((script) => {
    const [kind, ...actions] = script.split(/:? /);
    return { kind, actions } as Script;
  });
  return { scripts, isCancellable: false };
}

/** Returns whether the search was complete. */
async function checkLaw(plan: Plan, maxSchedules: number, seeds: number): Promise<boolean> {
  const program = programOf(plan);
  const { complete, outcomes } = await exploreAll(program, { leaks: "abandon", maxSchedules });
  if (!complete) return false;
  for (const range of [10, { from: 1e10, to: 1e10 + seeds }]) {
    const seeded = await explore(range, program, { leaks: "abandon" });
    expect([...seeded.outcomes].filter(([text]) => !outcomes.has(text))).toEqual([]);
  }
  const hasTimers = /sleep|timeout/.test(JSON.stringify(plan));
  for (const [caller, call] of Object.entries(CALLERS)) {
    let real = await call(program);
    // The law does not cover a machine that stalls until a timer is due.
    for (let n = 0; hasTimers && n < 20 && !outcomes.has(real); n++) real = await call(program);
    expect([...outcomes.keys()], `called from ${caller}`).toContain(real);
  }
  return true;
}

describe("a complete search has the outcomes of all seeds and real runs", () => {
  it("for generated programs", { tags: "slow-platform" }, async () => {
    let complete = 0;
    const law = fc.property(plans, async (plan) => {
      if (await checkLaw(plan, 400, 40)) complete++;
    });
    await fc.assert(law, { numRuns: 40, endOnFailure: true });
    expect(complete).toBeGreaterThan(25);
  });

  it.each<[string, Plan]>([
    ["ticks of the caller", planOf("call: laterTick, call: job")],
    ["jobs between generators", planOf("generator: abort, generator: once onceValue")],
    ["the number of goroutines", planOf("generator: count, async: laterImmediate")],
    ["a start that overtakes a resumption", planOf("async: send, generator: job yield")],
  ])("for %s", async (_, plan) => {
    expect(await checkLaw(plan, 5000, 400)).toBe(true);
  });
});

it("a goroutine that starts between two plain calls is seen between their jobs", async () => {
  async function program() {
    let [isOpen, seen] = [false, false];
    const watchers = new WaitGroup();
    const opened = stub().then(() => (isOpen = true));
    watchers.go(() => (seen = isOpen));
    await Promise.all([opened, stub().then(() => (isOpen = false)), watchers.wait()]);
    return seen;
  }
  const { outcomes } = await explore(1, program);
  expect(await simulate(outcomes.get("true")?.seed ?? -1, program)).toBe(true);
  expect((await exploreAll(program)).outcomes.has("true")).toBe(true);
});

it("a turn that ends between two operations is among the runs, and replays", async () => {
  async function program() {
    let events = "";
    const log = (name: string) => () => void (events += name);
    await Promise.all([
      Gosched().then(log("a")),
      stub().then(log("b")),
      Gosched().then(log("d")),
      stub().then(log("c")),
    ]);
    return events;
  }
  const from = (await exploreAll(program)).outcomes.get("abcd")?.schedule;
  const again = await exploreAll(program, { from, maxSchedules: 1 });
  expect([...again.outcomes.keys()][0]).toBe("abcd");
});

it("a resumption that awaits another's promise is tried with that one queued behind it", async () => {
  async function program() {
    let events = "";
    const log = (name: string) => () => void (events += name);
    Gosched().then(log("c"), expect.unreachable);
    const b = Gosched();
    b.then(log("b"), expect.unreachable);
    const awaitB = () => void b.then(log("x"), expect.unreachable);
    Gosched().then(() => [log("a")(), awaitB()], expect.unreachable);
    await sleep(1);
    return events;
  }
  expect((await exploreAll(program)).outcomes.has("abcx")).toBe(true);
});

describe("a goroutine may run between the last line of another and", () => {
  it("the end of its shared call", async () => {
    const { outcomes } = await exploreAll(async () => {
      const flights = new singleflight.Group();
      let [hasReturned, isShared] = [false, false];
      go(async () => {
        if (hasReturned) isShared = (await flights.do("key", () => "second")).value === "first";
      });
      flights.doChan("key", async () => {
        hasReturned = true;
        return "first";
      });
      await sleep(1);
      return isShared;
    });
    expect(outcomes.has("true")).toBe(true);
  });

  it("the end of a wait for its group that can be cancelled", async () => {
    const { outcomes } = await exploreAll(async () => {
      const [group, controller] = [new WaitGroup(), new AbortController()];
      let hasReturned = false;
      go(() => hasReturned && controller.abort());
      group.go(async () => (hasReturned = true));
      try {
        await group.wait(controller.signal);
      } catch {
        return "cancelled";
      }
      return "done";
    });
    expect(outcomes.has("cancelled")).toBe(true);
  });
});
