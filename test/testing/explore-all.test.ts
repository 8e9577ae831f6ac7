// exploreAll, which runs a program on each of its schedules exactly once.

import { describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import { chan, Gosched, go, Mutex, recv, select, sleep, WaitGroup } from "../../src/index.ts";
import {
  ConcurrentSimulationError,
  DeadlockError,
  exploreAll,
  NotRepeatableError,
  OptionError,
  ProgramError,
  randomBelow,
  ScheduleError,
  simulate,
} from "../../src/testing/index.ts";

/** Returns a program in which `count` generators each append their letter `times` times, and yield in between. */
function letters(count: number, times: number) {
  return function* () {
    let text = "";
    const writers = new WaitGroup();
    for (let i = 0; i < count; i++) {
      writers.go(function* () {
        for (let n = 0; n < times; n++) {
          if (n > 0) yield* gen.Gosched();
          text += "abc"[i];
        }
      });
    }
    yield* gen.wait(writers);
    return text;
  };
}

const factorial = (n: number): number => (n < 2 ? 1 : n * factorial(n - 1));

describe("exploreAll", () => {
  it.each([
    [2, 1],
    [3, 1],
    [2, 2],
    [2, 4],
    [3, 2],
  ])("runs all interleavings of %d goroutines with %d steps, each once", async (count, times) => {
    const interleavings = factorial(count * times) / factorial(times) ** count;
    const { schedules, complete, outcomes } = await exploreAll(letters(count, times));
    expect(complete).toBe(true);
    expect(outcomes.size).toBe(interleavings);
    expect(schedules).toBe(interleavings);
  });

  it("tries every ready case of a select, every value of randomBelow, and every order of timers", {
    tags: "slow",
  }, async () => {
    const ready = await exploreAll(async () => {
      const [a, b, c] = [chan<number>(1), chan<number>(1), chan<number>(1)];
      for (const ch of [a, b, c]) ch.trySend(1);
      return (await select({ a: recv(a), b: recv(b), c: recv(c) })).case;
    });
    expect([...ready.outcomes.keys()].sort()).toEqual(["a", "b", "c"]);
    const dice = await exploreAll(() => randomBelow(6) + randomBelow(6));
    expect([dice.schedules, dice.outcomes.size]).toEqual([36, 11]);
    const timers = await exploreAll(async () => {
      const first = chan<number>(2);
      for (const n of [1, 2]) go(() => sleep(5).then(() => first.send(n)));
      return first.recv();
    });
    expect([...timers.outcomes.keys()].sort()).toEqual(["1", "2"]);
  });

  it("finds a deadlock of two mutexes, and names a schedule that reproduces it", async () => {
    const program = async () => {
      const [a, b] = [new Mutex(), new Mutex()];
      const both = new WaitGroup();
      for (const [first, second] of [
        [a, b],
        [b, a],
      ] as const) {
        both.go(async () => {
          using _ = await first.lock();
          using __ = await second.lock();
        });
      }
      await both.wait();
    };
    const failure = await exploreAll(program).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(ScheduleError);
    const { schedule, cause } = failure as ScheduleError;
    expect(cause).toBeInstanceOf(DeadlockError);
    expect((failure as Error).message).toContain(`{ from: [${schedule.join(", ")}] }`);
    const again = await exploreAll(program, { from: schedule }).catch((error: unknown) => error);
    expect(again).toMatchObject({ passed: 0, schedule });
  });

  it("stops after maxSchedules schedules, and can start from a given schedule", async () => {
    const { schedules, complete } = await exploreAll(letters(3, 2), { maxSchedules: 10 });
    expect([schedules, complete]).toEqual([10, false]);
    const all = await exploreAll(letters(2, 2));
    const [, second] = [...all.outcomes.values()];
    const rest = await exploreAll(letters(2, 2), { from: second?.schedule ?? [] });
    expect(rest.schedules).toBe(all.schedules - 1);
  });

  it("rejects a program that is not repeatable", async () => {
    let runs = 0;
    const program = () => randomBelow(2 + runs++);
    await expect(exploreAll(program)).rejects.toThrow(NotRepeatableError);
  });

  it("rejects invalid programs and options, and a call during a simulation", async () => {
    await expect(exploreAll(7 as never)).rejects.toThrow(ProgramError);
    await expect(exploreAll(() => {}, { maxSchedules: 0 })).rejects.toThrow(OptionError);
    await expect(exploreAll(async () => await Gosched(), { maxSteps: 0 })).rejects.toThrow(
      OptionError,
    );
    await expect(exploreAll(() => {}, { from: [0, -1] })).rejects.toThrow(OptionError);
    const error = await simulate(1, () => exploreAll(() => {}).catch((thrown: unknown) => thrown));
    expect(error).toBeInstanceOf(ConcurrentSimulationError);
  });
});
