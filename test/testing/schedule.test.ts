// Schedules of simulations: the seed determines every random choice, and every order is possible.

import { describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  afterFunc,
  chan,
  Gosched,
  go,
  Mutex,
  recv,
  select,
  sleep,
  WaitGroup,
} from "../../src/index.ts";
import {
  explore,
  type Program,
  RandomLimitError,
  randomBelow,
  randomUnit,
  record,
  simulate,
} from "../../src/testing/index.ts";

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed);

/** Returns the distinct results of a program with fifty seeds, sorted. */
async function outcomes(program: Program<string>): Promise<string[]> {
  const seen = new Set<string>();
  for (const seed of SEEDS) seen.add(await simulate(seed, program));
  return [...seen].sort();
}

/** A program with both kinds of goroutines, selects, timers and a mutex. */
async function mixedProgram(): Promise<string> {
  const log: string[] = [];
  const [numbers, done] = [chan<number>(2), chan<string>()];
  const mutex = new Mutex();
  for (const name of ["a", "b", "c"]) {
    go(async function sender() {
      for (let i = 0; i < 3; i++) {
        await sleep(randomBelow(4));
        using _ = await mutex.lock();
        await numbers.send(i);
      }
      await done.send(name);
    });
  }
  go(function* receiver() {
    while (log.length < 12) {
      const event = yield* gen.select({ number: gen.recv(numbers), done: gen.recv(done) });
      log.push(`${event.case} ${event.value}`);
    }
  });
  await sleep(100);
  return log.join(", ");
}

describe("one seed", () => {
  it("always gives the same transcript", async () => {
    for (const seed of SEEDS.slice(0, 10)) {
      const first = await record(seed, mixedProgram);
      expect(await record(seed, mixedProgram)).toEqual(first);
      expect(first.steps).toBeGreaterThan(30);
    }
  });

  it("gives the same transcript whatever ran before", async () => {
    const first = await record(3, mixedProgram);
    await simulate(8, mixedProgram);
    go(async () => {});
    chan();
    await chan(1).send(1);
    expect((await record(3, mixedProgram)).transcript).toBe(first.transcript);
  });
});

describe("different seeds", () => {
  it("give different schedules", async () => {
    const transcripts = new Set<string>();
    for (const seed of SEEDS) transcripts.add((await record(seed, mixedProgram)).transcript);
    expect(transcripts.size).toBe(SEEDS.length);
  });

  it("run two racing assignments in either order", async () => {
    const race = async () => {
      let [a, b] = [1, 2];
      const done = chan<boolean>();
      go(async () => {
        b = a * b;
        await done.send(true);
      });
      await Gosched();
      a = b * b;
      await done.recv();
      return `a = ${a}, b = ${b}`;
    };
    expect(await outcomes(race)).toEqual(["a = 4, b = 2", "a = 4, b = 8"]);
  });

  it("start goroutines in every order", async () => {
    const starts = async () => {
      const order = chan<number>(3);
      for (const n of [1, 2, 3]) go(() => order.send(n));
      return `${await order.recv()}${await order.recv()}${await order.recv()}`;
    };
    expect(await outcomes(starts)).toEqual(["123", "132", "213", "231", "312", "321"]);
  });

  it("wake generator goroutines in every order", async () => {
    const wakes = function* () {
      const [gate, order] = [chan<number>(), chan<number>(3)];
      for (const n of [1, 2, 3]) {
        go(function* () {
          yield* gen.recv(gate);
          yield* gen.send(order, n);
        });
      }
      yield* gen.sleep(1);
      gate.close();
      return `${yield* gen.recv(order)}${yield* gen.recv(order)}${yield* gen.recv(order)}`;
    };
    expect(await outcomes(wakes)).toEqual(["123", "132", "213", "231", "312", "321"]);
  });

  it("choose each ready case of a select", async () => {
    const choice = async () => {
      const [left, right] = [chan<number>(1), chan<number>(1)];
      await left.send(1);
      await right.send(1);
      return (await select({ left: recv(left), right: recv(right) })).case;
    };
    expect(await outcomes(choice)).toEqual(["left", "right"]);
  });

  it("fire timers that are due at the same time in every order", async () => {
    const timers = async () => {
      const order: string[] = [];
      for (const name of ["x", "y"]) afterFunc(10, () => void order.push(name));
      await sleep(11);
      return order.join("");
    };
    expect(await outcomes(timers)).toEqual(["xy", "yx"]);
  });

  it("let a woken goroutine stop a timer that is due at the same time, or stop it too late", async () => {
    const stop = async () => {
      let fired = false;
      const timer = afterFunc(10, () => {
        fired = true;
      });
      await sleep(10);
      const stopped = timer.stop();
      await sleep(1);
      return `stopped: ${stopped}, fired: ${fired}`;
    };
    expect(await outcomes(stop)).toEqual([
      "stopped: false, fired: true",
      "stopped: true, fired: false",
    ]);
  });

  it("switch goroutines between operations that do not block", async () => {
    const between = async () => {
      const ch = chan<string>(4);
      go(async () => {
        await ch.send("a");
        await ch.send("a");
      });
      go(async () => {
        await ch.send("b");
        await ch.send("b");
      });
      return `${await ch.recv()}${await ch.recv()}${await ch.recv()}${await ch.recv()}`;
    };
    expect(await outcomes(between)).toEqual(["aabb", "abab", "abba", "baab", "baba", "bbaa"]);
  });
});

describe("many seeds", { tags: "slow" }, () => {
  it("find a lost update that two goroutines cause within one step of each other", async () => {
    const lostUpdate = async () => {
      let n = 0;
      const wg = new WaitGroup();
      for (let i = 0; i < 2; i++) {
        wg.go(async () => {
          const read = n;
          await Gosched();
          n = read + 1;
        });
      }
      await wg.wait();
      return `${n}`;
    };
    expect((await explore(1000, lostUpdate)).outcomes.get("1")?.count).toBeGreaterThan(100);
  });

  it("find a race in which one goroutine falls thirty steps behind another", async () => {
    const late = async () => {
      let [ready, seen] = [false, false];
      const wg = new WaitGroup();
      wg.go(async () => {
        for (let i = 0; i < 30; i++) await Gosched();
        ready = true;
      });
      wg.go(async () => {
        await Gosched();
        seen = ready;
      });
      await wg.wait();
      return `${seen}`;
    };
    expect((await explore(1000, late)).outcomes.get("true")?.count).toBeGreaterThan(100);
  });

  it("starve no goroutine", async () => {
    // The loop ends only if the other goroutine runs.
    const spin = async () => {
      let release = false;
      go(async () => {
        await Gosched();
        release = true;
      });
      while (!release) await Gosched();
      return "ended";
    };
    expect((await explore(200, spin, { maxSteps: 100_000 })).outcomes.size).toBe(1);
  });

  it("choose any of a hundred runnable goroutines", async () => {
    const many = async () => {
      const first = chan<number>(100);
      for (let i = 0; i < 100; i++) go(() => first.send(i));
      return (await first.recv()) ?? -1;
    };
    expect((await explore(1000, many)).outcomes.size).toBeGreaterThan(90);
  });
});

describe("random numbers", () => {
  it("are determined by the seed", async () => {
    const draw = () => [randomBelow(1000), randomUnit(), randomBelow(1000)];
    expect(await simulate(5, draw)).toEqual(await simulate(5, draw));
    expect(await simulate(5, draw)).not.toEqual(await simulate(6, draw));
  });

  it("are in range", async () => {
    await simulate(5, () => {
      for (let i = 0; i < 1000; i++) {
        expect([0, 1, 2]).toContain(randomBelow(3));
        expect(randomUnit()).toBeGreaterThanOrEqual(0);
        expect(randomUnit()).toBeLessThan(1);
      }
    });
  });

  it.each([0, -1, 1.5, Number.NaN, 2 ** 31 + 1])("cannot have the limit %d", (limit) => {
    expect(() => randomBelow(limit)).toThrow(RandomLimitError);
  });

  it("do not depend on the seed of a simulation that has ended", async () => {
    const draw = () => [randomUnit(), randomUnit(), randomUnit()];
    await simulate(5, draw);
    const first = draw();
    await simulate(5, draw);
    expect(draw()).not.toEqual(first);
  });
});
