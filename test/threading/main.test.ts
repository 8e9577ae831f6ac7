// main: the output and the exit status of programs, each in its own process.

import { describe, expect, it } from "vitest";
import { main, NotCallableError } from "../../src/threading/index.ts";
import { run } from "../run-with-threads.ts";

describe("a program ends", () => {
  it("when its main function and all non-daemon threads have ended", () => {
    const { status, stdout, stderr } = run(`
      t.main(async () => {
        const daemon = new t.Thread({ daemon: true, target: () => t.sleep(1e9) });
        const worker = new t.Thread({ target: async () => {
          await t.mainThread().join();
          console.log("main has ended", t.mainThread().isAlive());
          const last = new t.Thread({ target: () => console.log("and so has the last") });
          last.start();
        } });
        daemon.start();
        worker.start();
        console.log("main ends");
      });
    `);
    expect(stderr).toBe("");
    expect(stdout).toBe("main ends\nmain has ended false\nand so has the last\n");
    expect(status).toBe(0);
  });

  it("after the calls of a pool that was not shut down", () => {
    const { status, stdout, stderr } = run(`
      t.main(async () => {
        const pool = new t.ThreadPoolExecutor({ maxWorkers: 1 });
        pool.submit(console.log, "apple");
        pool.submit(console.log, "pear");
      });
    `);
    expect([status, stdout, stderr]).toEqual([0, "apple\npear\n", ""]);
  });

  describe("after the calls of a pool that is first used when its main function has ended", () => {
    const late = (body: string) =>
      run(`
        const [pool, other] = [new t.ThreadPoolExecutor(), new t.ThreadPoolExecutor()];
        const later = (value) => t.sleep(1).then(() => value);
        async function target() {
          await t.mainThread().join();
          await t.sleep(1);
          ${body}
        }
        t.main(() => new t.Thread({ target }).start());
      `);

    it.each([
      [
        "one after another",
        "for (const n of [1, 2]) console.log(await pool.submit(later, n).result());",
      ],
      [
        "without waiting for them",
        `const printed = new t.Event();
        pool.submit(async () => (await printed.wait(), console.log(await later(2))));
        pool.submit(async () => (console.log(await later(1)), printed.set()));`,
      ],
      [
        "by the calls of another pool",
        `console.log(await pool.submit(later, 1).result());
        other.submit(async () => pool.submit(console.log, await later(2)));`,
      ],
      [
        "by a thread that a call has started",
        `const last = new t.Thread({ target: async () => pool.submit(console.log, await later(2)) });
        pool.submit(async () => (console.log(await later(1)), last.start()));`,
      ],
      [
        "by a daemon that pauses between them",
        `const both = async () => { for (const n of [1, 2]) await pool.submit(console.log, await later(n)).result(); };
        await pool.submit(later).result();
        new t.Thread({ daemon: true, target: both }).start();`,
      ],
    ])("%s", (_how, body) => {
      expect(late(body)).toMatchObject({ status: 0, stdout: "1\n2\n", stderr: "" });
    });

    it("or with a report if one of them is deadlocked", () => {
      const { status, stderr } = late("pool.submit(() => new t.Event().wait());");
      expect([status, stderr]).toEqual([2, expect.stringContaining("all threads are asleep")]);
    });
  });

  it("with process.exitCode", () => {
    expect(run("t.main(() => { process.exitCode = 7; });").status).toBe(7);
  });

  it("with status 1 and a traceback if its main function fails, after its threads", () => {
    const { status, stdout, stderr } = run(`
      t.main(async () => {
        new t.Thread({ target: () => console.log("the thread ran") }).start();
        throw new RangeError("main failed");
      });
    `);
    expect([status, stdout]).toEqual([1, "the thread ran\n"]);
    expect(stderr).toContain("Traceback (most recent call first):");
    expect(stderr.trimEnd().endsWith("RangeError: main failed")).toBe(true);
  });

  it("with the code of a SystemExit, without a report", () => {
    const { status, stderr } = run("t.main(() => { throw new t.SystemExit(3); });");
    expect([status, stderr]).toEqual([3, ""]);
  });

  it("with status 0 if a thread has failed, and reports the error", () => {
    const { status, stderr } = run(`
      t.main(() => {
        new t.Thread({ name: "failing", target: () => { throw new RangeError("oops"); } }).start();
      });
    `);
    expect(status).toBe(0);
    expect(stderr).toMatch(/^Exception in thread failing:\n[^]*\nRangeError: oops\n$/);
  });

  it("with status 2 and a report if its threads wait for each other", () => {
    const { status, stderr } = run(`
      t.main(async () => {
        const [a, b] = [new t.Lock(), new t.Lock()];
        const both = async (first, second) => {
          await first.acquire();
          await t.sleep(1);
          await second.acquire();
        };
        const one = new t.Thread({ target: both, args: [a, b], name: "one" });
        const two = new t.Thread({ target: both, args: [b, a], name: "two" });
        one.start();
        two.start();
        await one.join();
      });
    `);
    expect(status).toBe(2);
    const lines = stderr.split("\n");
    expect(lines[0]).toBe("fatal error: all threads are asleep - deadlock!");
    expect(lines).toContain("thread 0 [Thread.join on <Thread(one, started 1)>]: MainThread");
    expect(lines).toContain("thread 1 [Lock.acquire on lock 2]: one");
    expect(lines).toContain("thread 2 [Lock.acquire on lock 1]: two");
  });

  it("with status 2 if a remaining thread waits forever", () => {
    const { status, stderr } = run(`
      t.main(() => {
        new t.Thread({ target: () => new t.Event().wait(), name: "left" }).start();
      });
    `);
    expect(status).toBe(2);
    expect(stderr).toContain("]: left");
    expect(stderr).toContain("Event.wait on event 1");
  });
});

describe("main", () => {
  it("requires a function", () => {
    expect(() => main("main" as never)).toThrow(NotCallableError);
  });
});
