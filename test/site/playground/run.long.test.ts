// Outcomes, failures and recordings of programs in the playground.

import { Console } from "node:console";
import { readFileSync } from "node:fs";
import { PassThrough } from "node:stream";
import { format } from "node:util";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { compile } from "../../../site/playground/program.ts";
import { starters } from "../../../site/playground/programs.ts";
import { record, run } from "../../../site/playground/run.ts";
import { HEADINGS } from "../../../src/tools/explorer/deadlocks.ts";

const programs = starters((path) => readFileSync(path, "utf8"));

/** A program whose `main` has this body. */
function main(body: string): ReturnType<typeof compile> {
  return compile(
    `import { chan, go, main, sleep } from "goroutine-kit";\nmain(async () => {${body}});`,
  );
}

describe("a program of the playground", () => {
  it.for(programs)(
    "has several outcomes, but always the same one for a seed: $title",
    async ({ source }) => {
      const program = compile(source);
      const outcomes = new Set<string>();
      for (let seed = 0; seed < 40; seed++) {
        const outcome = await run(program, seed);
        const { lines, failure } = await record(program, seed);
        // Only a recording knows where the goroutines of a deadlock wait.
        expect([lines, failure.replace(/\n\s+at line \d+/g, "")]).toEqual([
          outcome.lines,
          outcome.failure,
        ]);
        outcomes.add(JSON.stringify(outcome));
      }
      expect(outcomes.size).toBeGreaterThan(1);
    },
  );

  it("prints what it logs", async () => {
    const program = main(
      `console.log("a", 1, { b: [2] }, new Error("c")); console.error(undefined);`,
    );
    expect((await run(program, 0)).lines).toEqual(["a 1 { b: [ 2 ] } Error: c", "undefined"]);
  });

  it.for([
    [`"%d items, %s", 3, "all", "done"`],
    [`"%i%% of %f, %j and %s", 7.9, "1.5 s", { a: 1 }`],
    [`"100%% %d"`],
    [`1, "%d", 2`],
  ])("formats %s as Node does", async ([values]) => {
    const expected = format(...runInNewContext(`[${values}]`));
    expect((await run(main(`console.log(${values});`), 0)).lines).toEqual([expected]);
  });

  it.for([
    "console.assert(true); console.assert(false); console.assert(0, 'is %d', 1);",
    "console.count(); console.count('a'); console.count(); console.countReset(); console.count();",
    "console.group('a'); console.log('b\\nc'); console.groupEnd(); console.dir(1); console.clear();",
    "console.table([1, 22]); console.table(3); console.table({ x: { a: 1 }, y: { b: 2 }, z: 3 });",
    "console.table([{ a: 1, b: 2 }], ['b']); console.table(new Map([[1, 2]]));",
  ])("prints what Node does for %s", async (body) => {
    const stdout = new PassThrough({ encoding: "utf8" });
    runInNewContext(body, { console: new Console({ stdout }) });
    expect(`${(await run(main(body), 0)).lines.join("\n")}\n`).toBe(stdout.read());
  });

  it("has every method of Node's console", async () => {
    const names = Object.keys(new Console({ stdout: new PassThrough() }));
    const program = main(`console.log(${JSON.stringify(names)}.filter((name) => !console[name]));`);
    expect(names).toContain("table");
    expect((await run(program, 0)).lines).toEqual(["[]"]);
  });

  it("measures virtual time with console.time", async () => {
    const program = main(`console.time("nap"); await sleep(250); console.timeEnd("nap");`);
    expect((await run(program, 0)).lines).toEqual(["nap: 250ms"]);
  });

  it("shows the exception that ends a thread, and goes on", async () => {
    const program = compile(`import { main, Thread } from "goroutine-kit/threading";
      main(async () => {
        const thread = new Thread({ name: "adder", target: () => cuont++ });
        thread.start();
        await thread.join();
        console.log("joined");
      });`);
    expect(await run(program, 0)).toMatchObject({
      lines: [
        "Exception in thread adder, at line 3:",
        "ReferenceError: cuont is not defined",
        "joined",
      ],
      failure: "",
      failedAt: [3],
      isFaithful: true,
    });
  });

  it("waits for its threads and executors after main, but not for daemons", async () => {
    const program = compile(`import * as threading from "goroutine-kit/threading";
      const { main, sleep, Thread, ThreadPoolExecutor } = threading;
      const say = async (ms) => { await sleep(ms); console.log(ms); };
      main(() => {
        new Thread({ target: say, args: [1] }).start();
        new ThreadPoolExecutor().submit(say, 2);
        new Thread({ target: say, args: [3], daemon: true }).start();
      });`);
    for (const seed of [0, 1, 2])
      expect(await run(program, seed)).toMatchObject({ lines: ["1", "2"], failure: "" });
  });

  it("is not disturbed by an executor that an earlier run has left open", async () => {
    const withPool = (rest: string) =>
      compile(`import { Event, main, ThreadPoolExecutor } from "goroutine-kit/threading";
        main(async () => { await new ThreadPoolExecutor().submit(() => 1).result(); ${rest} });`);
    expect((await run(withPool("await new Event().wait();"), 0)).failure).toContain("deadlock");
    expect(await run(withPool("console.log(1);"), 0)).toMatchObject({
      lines: ["1"],
      failure: "",
      failedAt: [],
      isFaithful: true,
    });
  });

  it.for(["// using a channel", "using held = null;"])(
    "has its own mistake named after %s",
    (line) => {
      expect(() => main(`${line}\nlet a = 1; let a = 2;`)).toThrow(/already been declared/);
    },
  );

  it("may declare a fetch of its own", async () => {
    const source = `import { main } from "goroutine-kit"; const fetch = 1; main(() => console.log(fetch));`;
    expect((await run(compile(source), 0)).lines).toEqual(["1"]);
  });

  it("draws Math.random from the seed", async () => {
    const program = main("console.log(Math.floor(Math.random() * 1e9));");
    expect(await run(program, 1)).toEqual(await run(program, 1));
    expect(await run(program, 1)).not.toEqual(await run(program, 2));
  });

  it.for([
    ["await chan().recv();", /^fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 /],
    [`throw new RangeError("too far");`, /^RangeError: too far$/],
    [`Promise.reject(new Error("lost")); await sleep(1);`, /^Error: lost$/],
    ["setTimeout(() => {}, 5);", /^ProgramError: setTimeout: .* use sleep\(ms\)/],
    [`await fetch("/");`, /^ProgramError: fetch: .* simulate the response/],
    ["console.log(process.argv);", /^ProgramError: process: /],
    ["for (;;) await sleep(1);", /^The playground stopped the program after 20,000 steps\./],
  ] as const)("reports how it failed: %s", async ([body, failure]) => {
    expect((await run(main(body), 0)).failure).toMatch(failure);
  });

  it("leaves Node's process as it was", async () => {
    const state = () => [
      process.exitCode,
      process.eventNames().map((name) => process.listenerCount(name)),
    ];
    const before = state();
    await run(main("await chan().recv();"), 0);
    expect(state()).toEqual(before);
  });

  it("is refused if it imports a module that the playground lacks", () => {
    expect(() => compile(`import { x } from "left-pad"; x();`)).toThrow(
      /no module left-pad in the playground/,
    );
  });
});

describe("a cycle of locks that Node does not report", () => {
  /** The goroutines wait for each other at line 4. */
  const withCycle = (rest: string) =>
    compile(`import { go, main, Mutex, sleep } from "goroutine-kit";
      const [a, b] = [new Mutex(), new Mutex()];
      for (const [x, y] of [[a, b], [b, a]]) go(async () => { await x.lock(); await sleep(1);
        await y.lock(); });
      ${rest}`);
  const late = "go(async () => { for (;;) { await sleep(200); console.log('late'); } });";

  it.for([
    ["", HEADINGS.withoutMain],
    ["main(() => sleep(100));", HEADINGS.leftCycle],
    [`${late} main(() => sleep(100));`, HEADINGS.leftCycle],
    ["main(async () => { for (;;) await sleep(1); });", HEADINGS.lastingCycle],
  ] as const)("is found as by the command: %s", async ([rest, heading]) => {
    const { deadlock, lines, failedAt } = await record(withCycle(rest), 0);
    expect([deadlock?.heading, lines, failedAt[0]]).toEqual([heading, [], 4]);
  });

  it("is none if another goroutine would still unlock, and nothing after the end shows", async () => {
    const program = withCycle(`main(() => sleep(100));
      go(async () => { await sleep(200); a.unlock(); console.log("late"); throw new Error("late"); });`);
    const { times, ...rest } = await record(program, 0);
    expect(rest).toMatchObject({ deadlock: undefined, lines: [], failure: "" });
    expect(times.at(-1)).toBe(100);
  });
});

describe("the recording of a run", () => {
  it.for([
    "await chan().send(1);",
    "for await (const _ of chan());",
    "await kit.select({ one: kit.recv(chan()), other: kit.recv(chan()) });",
    "await mutex.lock(); await mutex.lock();",
    "await new Queue().get();",
  ])("has the line at which each goroutine of a deadlock waits: %s", async (wait) => {
    const program = compile(`import * as kit from "goroutine-kit";
      import { Queue } from "goroutine-kit/threading";
      const [chan, group, mutex] = [kit.chan, new kit.WaitGroup(), new kit.Mutex()];
      kit.main(async () => {
        group.go(async () => {
          await kit.sleep(1);
          ${wait}
        });
        await group.wait();
      });`);
    const { failure, failedAt } = await record(program, 1);
    const holders = wait.includes("mutex") ? ["took it at line 7"] : [];
    expect(failure.match(/(took it )?at line \d+/g)).toEqual([
      "at line 9",
      "at line 7",
      ...holders,
    ]);
    expect(failedAt).toEqual([9, 7]);
  });

  it("contains the steps, waits and end of each goroutine, and the values they pass", async () => {
    const program = main(`
      const numbers = chan<number>();
      go(async function sender() {
        await sleep(5);
        await numbers.send(7);
      });
      console.log(await numbers.recv());
    `);
    const { goroutines, ran, times, ended, passes, stretches, lines } = await record(program, 3);
    expect(lines).toEqual(["7"]);
    expect(goroutines).toEqual(["main", "sender"]);
    expect(new Set(times)).toEqual(new Set([0, 5]));
    expect(ran.filter((row) => row === 0).length).toBeGreaterThan(1);
    expect(ended[0]).toBe(times.length);
    expect(passes).toEqual([expect.objectContaining({ from: 1, to: 0, text: "7" })]);
    const waits = stretches.filter(({ doing }) => doing !== "ready");
    expect(new Set(waits.map(({ row, doing }) => `${row} ${doing}`))).toEqual(
      new Set(["0 channel", "1 sleep"]),
    );
  });

  it("has a row for the top level of a program without main", async () => {
    const program = compile(`import { chan, go, sleep } from "goroutine-kit";
      const numbers = chan();
      go(async function sender() { await sleep(5); await numbers.send(7); await sleep(5); });
      await numbers.recv();`);
    const { goroutines, ran, ended, passes, stretches } = await record(program, 0);
    expect(goroutines).toEqual(["main", "sender"]);
    expect(passes).toEqual([expect.objectContaining({ from: 1, to: 0, text: "7" })]);
    expect(stretches).toContainEqual(expect.objectContaining({ row: 0, doing: "channel" }));
    expect([ran[0], ended[0]]).toEqual([0, ran.lastIndexOf(0) + 1]);
  });

  it("ends the main thread's row after the threads that it waits for", async () => {
    const program = compile(`import { main, sleep, Thread } from "goroutine-kit/threading";
      main(() => new Thread({ target: () => sleep(5) }).start());`);
    const { ended, times, stretches } = await record(program, 0);
    expect(stretches).toContainEqual(expect.objectContaining({ row: 0, reason: "Thread.join" }));
    expect(ended[0]).toBe(times.length);
  });

  it("does not end the main thread's row while it waits for a stuck thread", async () => {
    const program = compile(`import { Event, main, Thread } from "goroutine-kit/threading";
      main(() => new Thread({ target: () => new Event().wait() }).start());`);
    expect((await record(program, 0)).ended).toEqual([0, 0]);
  });

  it("connects a buffered value's sender with its receiver", async () => {
    const program = main(`
      const numbers = chan<number>(2);
      go(async function sender() {
        await numbers.send(1);
        await numbers.send(2);
        numbers.close();
      });
      await sleep(1);
      for await (const _ of numbers);
    `);
    const { passes } = await record(program, 1);
    expect(passes.map(({ from, to, text }) => [from, to, text])).toEqual([
      [1, 0, "1"],
      [1, 0, "2"],
    ]);
    for (const { sentAt, receivedAt } of passes) expect(receivedAt).toBeGreaterThan(sentAt);
  });
});
