// The report of `explore`: its verdict, how it groups failures, what it says of a stopped run, and its options for a course.

import { describe, expect, it } from "vitest";
import { explore, outcomesOf, projectWith } from "./run.ts";

const KIT = `import assert from "node:assert/strict"; import { background, chan, errgroup, go, Gosched, main, Mutex, sleep, Semaphore, WaitGroup } from "goroutine-kit";\n`;
const THREADS = `import { Lock, main, sleep, Thread } from "goroutine-kit/threading";\n`;
const fileWith = (source: string) => projectWith({ "p.ts": source });
const failuresOf = async (source: string, ...args: string[]) =>
  (await outcomesOf(fileWith(source), "--runs", "60", ...args)).flatMap(
    (each) => each.failure ?? [],
  );

describe("the verdict", () => {
  const lottery = `${KIT}const ticket = Math.floor(Math.random() * 40);
    for (let n = 0; n < 30; n++) console.log("ticket", ticket);
    assert(ticket > 1, \`ticket \${ticket} is void\`);`;

  it("comes first and last, with one failure before at most ten other outcomes", async () => {
    const { status, out } = await explore(fileWith(lottery), "--runs", "300");
    const [, failed] = /^p\.ts: \d+ outcomes in 300 runs, of which (\d+) failed\n/.exec(out)!;
    const headings = out.match(/^\d+ runs? \(.*/gm)!;
    expect([status, headings.length]).toEqual([1, 12]);
    expect(headings[0]).toMatch(new RegExp(`^${failed} runs .*, failed:$`));
    expect(headings[11]).toMatch(/passed with \d\d other outcomes/);
    expect(out).toMatch(
      /failed:\n {2}\(20 earlier lines\)\n( {2}ticket [01]\n){10} {2}AssertionError/,
    );
    expect(out).toContain("at p.ts:4  assert(ticket > 1");
    expect(out).toMatch(
      new RegExp(
        `--seed ${/seed (\d+)/.exec(headings[0])![1]}\n\n${failed} of 300 runs failed\\.\n$`,
      ),
    );
  });

  it("is in the JSON, with the whole output of every outcome", async () => {
    const { status, out } = await explore(fileWith(lottery), "--runs", "300", "--json");
    const { runs, failed, stopped, outcomes } = JSON.parse(out);
    expect([status, runs, failed, stopped]).toEqual([1, 300, outcomes[0].runs, 0]);
    expect(outcomes.length).toBeGreaterThan(30);
    expect(outcomes.reduce((sum: number, each: { runs: number }) => sum + each.runs, 0)).toBe(300);
    expect(new Set(outcomes.map((each: { output: [] }) => each.output.length))).toEqual(
      new Set([30]),
    );
  });

  it("shows the whole output of a program that has one outcome", async () => {
    const { out } = await explore(
      fileWith("for (let n = 0; n < 50; n++) console.log(n);"),
      "--runs",
      "3",
    );
    expect(out).toMatch(/seed 0:\n {2}0\n[^]* {2}49\n[^]*\n0 of 3 runs failed\.\n$/);
  });
});

describe("failures", () => {
  const coin = "const coin = Math.random() < 0.5;\n";
  it.for([
    ["two assertions", `${coin}assert.equal(coin, true);\nassert.equal(coin, false);`],
    [
      "two calls of one helper",
      `${coin}function check(ok) { if (!ok) throw new Error("no"); }\ncheck(coin);\ncheck(!coin);`,
    ],
    [
      "two calls of a helper that exits",
      `${coin}function check(ok) { if (!ok) process.exit(1); }\ncheck(coin);\ncheck(!coin);`,
    ],
    [
      "two complaints with a status",
      `${coin}console.error(coin ? "heads" : "tails"); process.exitCode = 1;`,
    ],
    [
      "two deadlocks in one helper",
      `${coin}async function down() { await chan().recv(); }\nmain(async () => { if (coin) await down();\nawait down(); });`,
    ],
    [
      "two errors that the program catches and prints",
      `${coin}async function run() { assert(coin);\nassert(!coin); }\nrun().catch((e) => { console.error(e); process.exit(1); });`,
    ],
    [
      "two causes that one line wraps",
      `${coin}function job() { if (coin) throw new Error("no");\nthrow new Error("no"); }\ntry { job(); } catch (cause) { throw new Error("failed", { cause }); }`,
    ],
    [
      "two errors that one line joins",
      `${coin}throw new AggregateError([coin ? new TypeError("no") : new RangeError("no")]);`,
    ],
    [
      "two checks that are printed before a summary",
      `${coin}console.log("FAIL", coin ? "heads" : "tails"); console.error("1 check failed"); process.exit(1);`,
    ],
    [
      "two deadlocks",
      `${coin}main(async () => { if (coin) await chan().recv();\nawait chan().recv(); });`,
    ],
  ] as const)("are apart for %s", async ([, source]) => {
    expect(await failuresOf(KIT + source)).toHaveLength(2);
  });

  it.for([
    ["other orders", `${KIT}assert.deepEqual([..."abcd"].sort(() => Math.random() - 0.5), []);`],
    [
      "other numbers and orders of the same causes",
      `${KIT}const causes = [new TypeError("a"), new RangeError("b")].sort(() => Math.random() - 0.5);\nthrow new AggregateError(Math.random() < 0.5 ? causes : [...causes, ...causes]);`,
    ],
    [
      "a printed check, after lines that vary in passing runs too",
      `${coin}console.log(Math.random() < 0.5 ? "ann" : "bo"); if (coin) { console.log("FAIL at", Math.random()); process.exitCode = 1; }`,
    ],
    ["other values", `${KIT}assert.equal(Math.floor(Math.random() * 9), -1);`],
    [
      "other callers that await it",
      `${KIT}async function pay() { await Gosched(); throw new Error("no"); }\ngo(async () => { await pay(); });\ngo(async () => { await pay(); });`,
    ],
    [
      "other threads",
      `${THREADS}function work() { throw new Error("no"); }\nmain(() => { for (const name of ["ann", "bo"]) new Thread({ target: work, name }).start(); });`,
    ],
    [
      "other waits beside a cycle",
      `${KIT}const [a, b] = [new Mutex(), new Mutex()];
      async function both(x, y) { await x.lock(); await sleep(1); await y.lock(); }
      main(async () => { go(both, a, b); go(both, b, a); if (Math.random() < 0.5) await chan().recv();
        await chan().recv(); });`,
    ],
  ] as const)("are one with %s", async ([, source]) => {
    expect(await failuresOf(source)).toHaveLength(1);
  });

  it("of one line show their other messages", async () => {
    const { out } = await explore(
      fileWith(`${coin}throw new Error(coin ? "heads" : "tails");`),
      "--runs",
      "30",
    );
    expect(out).toMatch(
      /1 outcome.*Error: (heads|tails)\n.*\(in other runs: Error: (?!\1)(heads|tails)\)/s,
    );
  });

  it("quote the line of each wait, and of each holder", async () => {
    const [failure] = await failuresOf(`${KIT}const [seats, door] = [new Semaphore(1), new Mutex()];
      main(async () => {
        await door.lock(); // held
        go(() => door.lock()); // wanted
        await seats.acquire(1);
        await seats.acquire(1); // none left
      });`);
    expect(failure).toContain("at p.ts:7  await seats.acquire(1); // none left");
    expect(failure).toContain("at p.ts:5  go(() => door.lock()); // wanted");
    expect(failure).toContain("which took it at p.ts:4  await door.lock(); // held");
  });

  it("keep the name of a thread as it is, also in a replay", async () => {
    const file = fileWith(`${THREADS}const lock = new Lock();
      main(async () => { await lock.acquire(); new Thread({ name: "my  goroutine 7", target: () => lock.acquire() }).start(); });`);
    const { out } = await explore(file, "--seed", "0");
    expect(out).toContain("thread 1 (my  goroutine 7) starts");
    expect(out).toContain("thread 1 [Lock.acquire on lock 1]: my  goroutine 7");
  });
});

const CYCLE = `${KIT}const [a, b] = [new Mutex(), new Mutex()];
  async function both(x, y) { await x.lock(); await sleep(1); await y.lock(); }
  go(both, a, b); go(both, b, a);
  for (;;) await sleep(100);`;
const POLL = `${KIT}let isReady = false;
  go(async () => { await sleep(10); isReady = true; });
  while (!isReady) await Gosched();`;

describe("a stopped run", () => {
  it.for([
    [
      "a cycle of locks",
      CYCLE,
      "failed",
      /^deadlock: .*these waits form a cycle.*p\.ts:3 {2}async function both/s,
    ],
    [
      "a loop that polls",
      POLL,
      "stopped",
      /--step-ms 0\.05.*still looping:\n +at p\.ts:4 {2}while.*\[sleep.*p\.ts:3/s,
    ],
    [
      "a loop that sleeps",
      `${KIT}for (;;) await sleep(1);`,
      "stopped",
      /--for 2s.*at p\.ts:2 {2}for/s,
    ],
    [
      "two long calls that share a lock",
      `${KIT}const m = new Mutex();\nasync function job() { using _ = await m.lock(); for (;;) await sleep(1); }\nmain(() => Promise.all([job(), job()]));`,
      "stopped",
      /raise --max-steps/,
    ],
    ["a livelock", `${KIT}for (;;) await Gosched();`, "stopped", /livelock.*at p\.ts:2 {2}for/s],
    [
      "a loop that never waits",
      `${KIT}setTimeout(() => {}, 5);\nwhile (true);`,
      "stopped",
      /never waits.*at p\.ts:3/s,
    ],
    [
      "ticks",
      "const again = () => process.nextTick(again); again();",
      "stopped",
      /nextTick.*at p\.ts:1/s,
    ],
  ] as const)("names its cause: %s", async ([, source, verdict, failure]) => {
    const outcomes = await outcomesOf(fileWith(source), "--runs", "3", "--max-steps", "5000");
    expect(outcomes).toMatchObject([{ verdict, failure: expect.stringMatching(failure) }]);
    expect(outcomes[0]!.failure!.includes("--step-ms")).toBe(source === POLL);
  });

  it("ends with --step-ms if it polls", async () => {
    expect(await failuresOf(POLL, "--step-ms", "0.05")).toEqual([]);
  });

  it("is the last one if it had to be killed", async () => {
    const { status, out } = await explore(
      fileWith("const all = [0]; for (const n of all) all.push(new Array(1e6).fill(n));"),
      "--runs",
      "50",
    );
    expect([status, out]).toEqual([
      1,
      expect.stringMatching(/Stopped .*never ends.*49 runs had to be skipped/s),
    ]);
  });
});

describe("--for", () => {
  it("ends a run at that time, and the replay has all options", async () => {
    const file = fileWith(
      `${KIT}for (let s = 0; ; s++) { console.log(process.argv[2], s); await sleep(900); }`,
    );
    const { status, out } = await explore(
      file,
      "--runs",
      "8",
      "--for",
      "2s",
      "--",
      "a b",
      "--json",
    );
    expect([status, out]).toEqual([
      0,
      expect.stringContaining("seed 0:\n  a b 0\n  a b 1\n  a b 2\n\n"),
    ]);
    expect(out).toContain('--seed 0 --for 2000ms -- "a b" --json\n');
  });

  // Another goroutine may yet send, or unlock.
  it.for([
    "go(() => chan().recv());",
    "go(async () => { const m = new Mutex(); await m.lock(); await m.lock(); });",
    "const m = new Mutex(); for (const _ of [1, 2]) go(() => m.lock());",
  ])("lists a wait that has lasted, since it may be a deadlock: %s", async (line) => {
    const file = fileWith(`${KIT}${line}\nmain(() => sleep(60_000));`);
    expect(await outcomesOf(file, "--runs", "8", "--for", "2s")).toMatchObject([
      { verdict: "passed", output: [`(blocked for most of the run at p.ts:2  ${line})`] },
    ]);
  });

  it("passes a cycle of locks that a timeout breaks later", async () => {
    const source = `${THREADS}const [a, b] = [new Lock(), new Lock()];
      async function both(x, y) { for (;;) { using _ = await x.acquire(); await sleep(1); using __ = (await y.acquire(3000)) || null; } }
      main(() => { for (const args of [[a, b], [b, a]]) new Thread({ target: both, args }).start(); });`;
    expect(await failuresOf(source, "--for", "2s")).toEqual([]);
  });

  it.for([
    ["a cycle of locks", CYCLE, "deadlock"],
    [
      "a cycle that lasts until main returns",
      CYCLE.replace("for (;;) await sleep(100)", "main(() => sleep(5000))"),
      "deadlock",
    ],
    [
      "a deadlock before that time",
      `${KIT}main(() => chan().recv());`,
      "all goroutines are asleep",
    ],
    [
      "a failure that nobody has read",
      `${KIT}new errgroup.Group().go(() => null.x); for (;;) await sleep(100);`,
      "TypeError",
    ],
  ] as const)("fails %s", async ([, source, text]) => {
    const outcomes = await outcomesOf(
      fileWith(source),
      "--runs",
      "8",
      "--for",
      "2s",
      "--max-steps",
      "5000",
    );
    expect(outcomes).toMatchObject([{ verdict: "failed", failure: expect.stringContaining(text) }]);
  });
});

describe("state that outlasts a run", () => {
  it.for([
    [
      "a subscriber",
      'import { channel, subscribe } from "node:diagnostics_channel"; subscribe("a", () => console.log("once")); channel("a").publish();',
    ],
    [
      "state that makes later runs fail",
      'import util from "node:util"; if (util.isUsed) throw new Error("used"); util.isUsed = true; console.log("once");',
    ],
  ] as const)("gives no false outcome: %s", async ([, source]) => {
    const { status, out } = await explore(fileWith(source), "--runs", "3");
    expect([status, out]).toEqual([
      0,
      expect.stringMatching(/1 outcome in 3 runs\n\n.*\n {2}once\n\nState outlasted a run/),
    ]);
  });

  it("does not hide a failure of the first run", async () => {
    const source = `import util from "node:util"; const isFirst = !util.isUsed; util.isUsed = true;
      throw isFirst ? new RangeError("real") : new TypeError("false");`;
    expect(await outcomesOf(fileWith(source), "--runs", "2")).toMatchObject([
      { failure: expect.stringContaining("RangeError: real") },
    ]);
  });
});

it("replays each seed of a search, in a new process", async () => {
  const file = fileWith(`${KIT}const { sleep: nap } = await import("goroutine-kit/time");
    for (const name of "abc") go(async () => { await null; await nap(1); console.log(name); });`);
  for (const { seed, output } of await outcomesOf(file, "--runs", "40"))
    expect(JSON.parse((await explore(file, "--seed", `${seed}`, "--json")).out).output).toEqual(
      output,
    );
});

describe("what a search might hide", () => {
  const reportOn = async (source: string, ...args: string[]) =>
    (await explore(fileWith(source), "--runs", "12", ...args)).out;

  it("finds a failure that a subscriber of the first run prevents", async () => {
    const source = `${KIT}import dc from "node:diagnostics_channel";
      const jobs = dc.channel("jobs");
      main(async () => {
        go(async () => assert(jobs.hasSubscribers));
        go(async () => dc.subscribe("jobs", () => {}));
        await sleep(1);
      });`;
    const { failed, isolated } = JSON.parse(await reportOn(source, "--json"));
    expect(failed).toBeGreaterThan(0);
    expect(isolated).toBe(true);
  });

  it.for([
    'console.log(`check ${n} failed`); console.log("done"); process.exitCode = 1;',
    'throw new Error("job", { cause: new Error(`check ${n} failed`) });',
  ])("shows each message of %s", async (failing) => {
    const out = await reportOn(`const n = Math.random() < 0.5 ? 1 : 2;\n${failing}`);
    expect(out).toContain("check 1 failed");
    expect(out).toContain("check 2 failed");
  });

  it("keeps one failure together whatever the order of a line's words", async () => {
    const source = `console.log(["ann", "bob", "cy"].sort(() => Math.random() - 0.5).join());
      process.exitCode = 1;`;
    expect(await failuresOf(source)).toHaveLength(1);
  });

  it("notes a cycle of locks that a context might still break", async () => {
    const out = await reportOn(`${KIT}const [a, b] = [new Mutex(), new Mutex()];
      async function both(x, y) { await x.lock(); await sleep(1); await y.lock(background()); }
      main(async () => { go(both, a, b); go(both, b, a); await sleep(100); });`);
    expect(out).toContain("(ended with a cycle of locks, which may be a deadlock)");
    expect(out).toContain("0 of 12 runs failed");
  });
});
