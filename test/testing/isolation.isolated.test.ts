// Isolation of simulations: a simulation and the program around it do not affect each other, and goroutines that a
// simulation leaves behind never resume.

import { describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  afterFunc,
  type Chan,
  chan,
  dump,
  Gosched,
  go,
  NumGoroutine,
  now,
  recv,
  select,
  sleep,
} from "../../src/index.ts";
import { external, type Program, record, simulate } from "../../src/testing/index.ts";
import { uncaught } from "./uncaught.ts";

/** Lets every runnable goroutine run. */
async function settle(): Promise<void> {
  for (let i = 0; i < 10; i++) await new Promise((resolve) => setImmediate(resolve));
}

describe("the program outside a simulation", () => {
  it.each<[string, Program<unknown>]>([
    ["succeeds", () => 1],
    ["deadlocks", () => chan().recv()],
    ["panics", () => Promise.reject(new Error("oops"))],
    ["passes a limit", () => sleep(2)],
  ])("has its own clock and goroutines after a simulation that %s", async (_, program) => {
    const goroutines = NumGoroutine();
    const before = now();
    await simulate(1, program, { maxTimeMs: 1 }).catch(() => {});
    expect(now() - before).toBeGreaterThanOrEqual(0);
    expect(now() - before).toBeLessThan(3_600_000);
    expect(NumGoroutine()).toBe(goroutines);
    expect(dump()).not.toContain("]: main");
    const ch = chan<number>();
    go(() => ch.send(1));
    await sleep(1);
    expect(await ch.recv()).toBe(1);
  });

  it("has its own panic handler after a simulation", async () => {
    await simulate(1, () => 1);
    const failure = new RangeError("outside");
    const errors = await uncaught(1, () => {
      go(() => {
        throw failure;
      });
    });
    expect(errors).toMatchObject([{ name: "PanicError", cause: failure }]);
  });

  it("has goroutines that the simulation neither counts nor dumps", async () => {
    const ch = chan<number>();
    go(async function outsider() {
      await ch.recv();
    });
    await Gosched();
    const [count, text] = await simulate(1, () => [NumGoroutine(), dump()] as const);
    expect(count).toBe(1);
    expect(text).not.toContain("outsider");
    expect(dump()).toContain("outsider");
    ch.close();
  });

  it("runs its goroutines outside the simulation, even those that were ready before it", async () => {
    const order: string[] = [];
    const ch = chan<string>();
    go(async () => {
      for await (const word of ch) order.push(word);
    });
    go(function* () {
      yield* gen.send(ch, "before");
      yield* gen.send(ch, "before too");
    });
    await record(1, () => order.push("in it")).then(({ transcript }) => {
      expect(transcript).not.toContain("goroutine 2");
    });
    await settle();
    expect(order.sort()).toEqual(["before", "before too", "in it"]);
    ch.close();
  });

  it("still dumps its waits in a queue that a simulation also used", async () => {
    // All selects without a channel wait in the same queue.
    const endless = () => select({ never: null });
    go(async function outside() {
      await endless();
    });
    await settle();
    await simulate(
      1,
      async () => {
        go(endless);
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    expect(dump()).toContain("select (no cases)");
    await simulate(
      2,
      async () => {
        go(endless);
        await sleep(1);
        expect(dump()).toContain("select (no cases)");
      },
      { leaks: "abandon" },
    );
  });

  it("fires timers that came due during a simulation after it", async () => {
    const fired = chan<string>(1);
    afterFunc(1, () => fired.send("fired"));
    const inside = await simulate(
      1,
      async () => {
        await external(() => new Promise((resolve) => setTimeout(resolve, 20)));
        return fired.len;
      },
      { leaks: "abandon" },
    );
    expect(inside).toBe(0);
    expect(await fired.recv()).toBe("fired");
  });
});

describe("a goroutine that a simulation leaves behind", () => {
  it("receives no value that is sent outside", async () => {
    let received = false;
    let leaked: Chan<number> | undefined;
    await simulate(
      1,
      async () => {
        const ch = chan<number>();
        leaked = ch;
        go(async () => {
          await ch.recv();
          received = true;
        });
        go(function* () {
          yield* gen.recv(ch);
          received = true;
        });
        go(async () => {
          await select({ value: recv(ch), never: null });
          received = true;
        });
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    expect(leaked?.trySend(1)).toBe(false);
    leaked?.close();
    await settle();
    expect(received).toBe(false);
  });

  it("receives no value for a wait that it has not awaited", async () => {
    let leaked: Chan<number> | undefined;
    await simulate(
      1,
      async () => {
        const ch = chan<number>();
        leaked = ch;
        // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
        go(() => void ch.recv());
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    expect(leaked?.trySend(1)).toBe(false);
  });

  it("does not affect waits outside on the same channel", async () => {
    const shared = chan<string>();
    const outside = shared.recv();
    await settle();
    await simulate(
      1,
      async () => {
        go(() => shared.recv());
        go(async () => {
          await select({ word: recv(shared) });
        });
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    expect(shared.trySend("to the one outside")).toBe(true);
    expect(shared.trySend("to nobody")).toBe(false);
    expect(await outside).toBe("to the one outside");
  });

  it("is not woken by an abort outside", async () => {
    let woken = false;
    const controller = new AbortController();
    const { signal } = controller;
    await simulate(
      1,
      async () => {
        const ch = chan<number>();
        const wake = () => {
          woken = true;
        };
        go(() => ch.recv(signal).then(wake, wake));
        go(() => sleep(5, signal).then(wake, wake));
        go(() => select({ value: recv(ch) }, signal).then(wake, wake));
        go(function* () {
          try {
            yield* gen.recv(ch, signal);
          } finally {
            wake();
          }
        });
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    controller.abort();
    await settle();
    expect(woken).toBe(false);
  });

  it("is neither counted nor reported outside if a foreign promise resumes it", async () => {
    const before = NumGoroutine();
    let settleForeign = () => {};
    let resumed = false;
    await simulate(
      1,
      async () => {
        const foreign = new Promise<void>((resolve) => {
          settleForeign = resolve;
        });
        go(async () => {
          await foreign;
          resumed = true;
          throw new Error("must not be reported as a panic");
        });
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    const survivor = chan<number>();
    go(async function survives() {
      await survivor.recv();
    });
    await settle();
    settleForeign();
    await settle();
    expect(resumed).toBe(true);
    expect(NumGoroutine()).toBe(before + 1);
    expect(dump()).toContain("survives");
    survivor.close();
  });

  it("does not resume in the next simulation", async () => {
    let steps = 0;
    const endless = async () => {
      go(async () => {
        for (;;) {
          steps++;
          await sleep(1);
        }
      });
      await sleep(3);
    };
    await simulate(1, endless, { leaks: "abandon" });
    const once = steps;
    await simulate(1, endless, { leaks: "abandon" });
    expect(steps).toBe(2 * once);
  });
});

describe("external", () => {
  it("pauses the simulation until its promise settles", async () => {
    const result = await simulate(1, async () => {
      const log: string[] = [];
      go(async () => {
        for (let i = 0; i < 3; i++) {
          await sleep(1);
          log.push("tick");
        }
      });
      const startMs = now();
      const value = await external(() => new Promise((resolve) => setTimeout(resolve, 5, "read")));
      const seen = { value, passedMs: now() - startMs, log: [...log] };
      await sleep(10);
      return seen;
    });
    expect(result).toEqual({ value: "read", passedMs: 0, log: [] });
  });

  it("gives the same schedule in whatever order the promises settle", async () => {
    const program = (slowMs: number, fastMs: number) => async () => {
      const order = chan<string>(2);
      const read = async (name: string, ms: number) => {
        await external(() => new Promise((resolve) => setTimeout(resolve, ms)));
        await order.send(name);
      };
      go(read, "x", slowMs);
      go(read, "y", fastMs);
      return `${await order.recv()}${await order.recv()}`;
    };
    for (let seed = 0; seed < 8; seed++) {
      const first = await record(seed, program(8, 1));
      expect(await record(seed, program(1, 8))).toEqual(first);
    }
  });

  it("settles concurrent calls of one goroutine in the same order, however long they take", async () => {
    const order = (slowMs: number, fastMs: number) => async () => {
      const settled: string[] = [];
      const read = async (name: string, ms: number) => {
        await external(() => new Promise((resolve) => setTimeout(resolve, ms)));
        settled.push(name);
      };
      await Promise.all([read("x", slowMs), read("y", fastMs)]);
      return settled.join("");
    };
    for (let seed = 0; seed < 8; seed++) {
      expect(await simulate(seed, order(1, 8))).toBe(await simulate(seed, order(8, 1)));
    }
  });

  it("rejects if its promise rejects", async () => {
    const caught = await simulate(1, () =>
      Promise.resolve(external(() => Promise.reject(new RangeError("no such file")))).catch(
        (error: Error) => error.message,
      ),
    );
    expect(caught).toBe("no such file");
  });

  it("returns the promise itself outside a simulation", () => {
    const promise = Promise.resolve(1);
    expect(external(() => promise)).toBe(promise);
  });
});
