// The deadlocks that `explore` finds although `main` reports none, and the correct programs that resemble them.

import { expect, it } from "vitest";
import { sampled } from "../../sample.ts";
import { outcomesOf, projectWith } from "./run.ts";

const outcomesFor = (source: string, args: readonly string[] = []) =>
  outcomesOf(projectWith({ "p.js": source }), "--runs", "8", ...args);

const GO = `import { background, chan, go, main, Mutex, RWMutex, Semaphore, sleep, withTimeout } from "goroutine-kit";
const [a, b] = [new Mutex(), new Mutex()], wait = (ms) => new Promise((done) => setTimeout(done, ms));\n`;
const PY = `import { Lock, main, sleep, Thread } from "goroutine-kit/threading";\nconst [a, b] = [new Lock(), new Lock()];\n`;
const TICKER = "go(async () => { for (;;) await sleep(1); });";
const FOR = ["--for", "2s"];
const crossing = (
  second: string,
) => `${GO}async function both(x, y) { using _ = await x.lock(); await sleep(1); try { using __ = await ${second}; } catch {} }
  main(async () => { go(both, a, b); go(both, b, a); ${TICKER} await sleep(100); });`;
const LEAD = "async function lead(m) { using _ = await m.lock(); for (;;) await wait(100); }";

type Program = readonly [name: string, source: string, args?: readonly string[]];

const CORRECT: readonly Program[] = [
  [
    "a leader and a standby",
    `${GO}${LEAD} main(async () => { go(lead, a); go(lead, a); await sleep(1e6); });`,
    FOR,
  ],
  [
    "a leader and a standby, until main returns",
    `${GO}${LEAD} main(async () => { go(lead, a); go(lead, a); await sleep(1000); });`,
  ],
  [
    "a leader and a standby as calls of one goroutine",
    `${GO}${LEAD} main(() => Promise.all([lead(a), lead(a)]));`,
    FOR,
  ],
  [
    "two leaders and two standbys as plain functions",
    `${GO}${LEAD} await Promise.all([a, b, a, b].map(lead));`,
    FOR,
  ],
  [
    "idle workers that share a lock",
    `${GO}const jobs = chan();
    main(async () => { for (const _ of [1, 2]) go(async () => { for (;;) { using _ = await a.lock(); await jobs.recv(); } }); await jobs.send(1); for (;;) await sleep(100); });`,
    FOR,
  ],
  [
    "a long sleep under a lock",
    `${GO}main(async () => { for (const _ of [1, 2]) go(async () => { using _ = await a.lock(); await sleep(3.6e6); }); for (;;) await sleep(100); });`,
    FOR,
  ],
  [
    "a mutex as a late signal",
    `${GO}main(async () => { await a.lock(); go(async () => { await sleep(5000); a.unlock(); }); await a.lock(); });`,
    FOR,
  ],
  [
    "a mutex as the signal to shut down",
    `${GO}main(async () => { await a.lock(); process.once("SIGTERM", () => a.unlock()); setInterval(() => {}, 100); await a.lock(); });`,
    FOR,
  ],
  [
    "a generator behind a gate that main opens",
    `import { lock } from "goroutine-kit/gen"; ${GO}main(async () => { go(function* () { for (;;) yield* lock(a); }); await sleep(10); a.unlock(); await sleep(1000); });`,
  ],
  [
    "a cycle that a context breaks after main",
    crossing("y.lock(withTimeout(background(), 60_000)[0])"),
  ],
  ["a cycle that a signal breaks after main", crossing("y.lock(AbortSignal.timeout(60_000))")],
  [
    "a cycle that a timeout breaks after main",
    `${PY}async function both(x, y) { using _ = await x.acquire(); await sleep(1); using __ = (await y.acquire(3000)) || null; }
    main(async () => { for (const args of [[a, b], [b, a]]) new Thread({ target: both, args, daemon: true }).start(); await sleep(1000); });`,
  ],
  [
    "a lock that was handed on, and then an error that Node never reaches",
    `${GO}main(async () => {
    go(async () => { await a.lock(); go(async () => { await sleep(5000); a.unlock(); console.log("unseen"); throw new Error("late"); }); await sleep(2); using _ = await b.lock(); });
    go(async () => { using _ = await b.lock(); await sleep(2); using __ = await a.lock(); });
    await sleep(1000); });`,
  ],
  [
    "two reads of one goroutine around a writer, until main returns",
    `${GO}const rw = new RWMutex();
    async function read(after, ms) { await wait(after); using _ = await rw.rLock(); await wait(ms); }
    main(async () => { go(() => Promise.all([read(0, 5000), read(10, 1)])); go(async () => { await sleep(5); using _ = await rw.lock(); }); await sleep(1000); });`,
  ],
  [
    "two reads around a writer, and main returns soon after --for",
    `${GO}const rw = new RWMutex();
    async function read(after, ms) { await wait(after); using _ = await rw.rLock(); await wait(ms); }
    main(async () => { go(() => Promise.all([read(0, 5000), read(10, 1)])); go(async () => { await sleep(5); using _ = await rw.lock(); }); await sleep(2500); });`,
    FOR,
  ],
  [
    "a timeout breaks a cycle, but main returns soon after --for",
    `${PY}async function both(x, y) { using _ = await x.acquire(); await sleep(1); using __ = (await y.acquire(3000)) || null; }
    main(async () => { for (const args of [[a, b], [b, a]]) new Thread({ target: both, args, daemon: true }).start(); await sleep(2500); });`,
    FOR,
  ],
  [
    "philosophers who are cut off by main",
    `${GO}const forks = [a, b, new Mutex()];
    async function dine(n) { const [x, y] = [n, (n + 1) % 3].sort(); for (;;) { using _ = await forks[x].lock(); await sleep(5); using __ = await forks[y].lock(); await sleep(5); } }
    main(async () => { for (const n of [0, 1, 2]) go(dine, n); await sleep(500); });`,
  ],
  [
    "a busy wait for a late timer",
    `${GO}let isReady = false; main(async () => { go(async () => { await sleep(5000); isReady = true; }); while (!isReady); });`,
    ["--preempt", "--for", "200ms"],
  ],
  [
    "Peterson's lock for ever",
    `${GO}const wants = [false, false]; let turn = 0;
    async function work(me) { for (;;) { await sleep(3); wants[me] = true; turn = 1 - me; while (wants[1 - me] && turn !== me); await sleep(10); wants[me] = false; } }
    main(async () => { go(work, 0); go(work, 1); await sleep(60_000); });`,
    ["--preempt", "--for", "200ms"],
  ],
];

it.for(sampled(CORRECT, 3))("passes %s", async ([, source, args]) => {
  const outcomes = await outcomesFor(source, args);
  expect(outcomes.flatMap(({ failure }) => failure ?? [])).toEqual([]);
  expect(outcomes.flatMap(({ output }) => output)).not.toContain("unseen");
});

const table = (fork: string, take: string) => `${GO}const forks = [${fork}, ${fork}];
  for (const seat of [0, 1]) go(async () => { await forks[seat].${take}; await sleep(10); await forks[1 - seat].${take}; });`;
const BOTH = `${GO}async function both(x, y) { using _ = await x.lock(); await sleep(1); using __ = await y.lock(); }\n`;
const LEFT = /^deadlock: the program has ended.*form a cycle.*p\.js:3/s;

it.for<readonly [...Required<Program>, RegExp]>([
  ["philosophers on channels", table("chan(1)", "send(1)"), FOR, /everything is blocked/],
  ["philosophers on semaphores", table("new Semaphore(1)", "acquire()"), FOR, /leave out --for/],
  [
    "a cycle that main leaves",
    `${BOTH}main(async () => { go(both, a, b); go(both, b, a); await sleep(1000); });`,
    [],
    LEFT,
  ],
  [
    "a cycle that main leaves before the time is up",
    `${BOTH}main(async () => { go(both, a, b); go(both, b, a); await sleep(1000); });`,
    FOR,
    LEFT,
  ],
  [
    "a cycle that an exit leaves beside a ticker",
    `${BOTH}go(both, a, b); go(both, b, a); ${TICKER} await sleep(100); process.exit(0);`,
    ["--max-steps", "2000"],
    LEFT,
  ],
  [
    "a second read lock behind a writer",
    `${GO}const rw = new RWMutex(); main(async () => {
      go(async () => { await rw.rLock(); await sleep(10); await rw.rLock(); });
      go(async () => { await sleep(5); await rw.lock(); });
      for (;;) await sleep(500); });`,
    [...FOR, "--max-steps", "2000"],
    /cycle of locks lasts.*behind goroutine/s,
  ],
])("fails %s", async ([, source, args, failure]) => {
  expect(await outcomesFor(source, args)).toMatchObject([
    { verdict: "failed", failure: expect.stringMatching(failure) },
  ]);
});

it("names the line of busy waits that wait for each other", async () => {
  const source = `${GO}const wants = [true, true];
    async function work(me) { while (wants[1 - me]); }
    main(async () => { go(work, 0); go(work, 1); await sleep(60_000); });`;
  expect(await outcomesFor(source, ["--preempt", "--for", "200ms"])).toMatchObject([
    { output: [expect.stringContaining("blocked for most of the run at p.js:4")] },
  ]);
});

it("advises a --step-ms that lets the time run out, if the program has no timer", async () => {
  const source = `${GO}const c = chan(3); main(async () => { go(async () => { for (;;) await c.send(1); }); for (;;) await c.recv(); });`;
  const args = [...FOR, "--max-steps", "3000"];
  const { failure } = (await outcomesFor(source, args))[0]!;
  expect(failure).not.toContain("A timer is pending");
  const advice = /--step-ms [\d.]*\d/.exec(failure!)![0].split(" ");
  const verdicts = (await outcomesFor(source, [...args, ...advice])).map((each) => each.verdict);
  expect(new Set(verdicts)).toEqual(new Set(["passed"]));
});
