// `explore --preempt` finds the races of textbooks, and clears their corrected programs.

import { expect, it } from "vitest";
import { readExamples } from "../../../src/tools/cli/examples/catalogue.ts";
import { sampled } from "../../sample.ts";
import { explore, outcomesOf, projectWith } from "./run.ts";

/** Runs `work` on `count` threads, and then `check`. */
const program = (state: string, work: string, check = "", count = 2) =>
  projectWith({
    "p.ts": `import assert from "node:assert"; import { Lock, main, Semaphore, sleep, Thread } from "goroutine-kit/threading";
    const lock = new Lock(); ${state}
    async function work(me: number) { ${work} }
    main(async () => {
      const threads = Array.from({ length: ${count} }, (_, me) => new Thread({ target: work, args: [me] }));
      for (const each of threads) each.start();
      for (const each of threads) await each.join();
      ${check}
    });`,
  });

const LOCKED = "using _ = await lock.acquire();";
const CRITICAL = "inside++; assert(inside === 1); inside--;";

/** Each takes the part in which the broken and the correct program differ. */
const RACES: Record<string, [(part: string) => string, broken: string, correct: string]> = {
  "a lost update": [
    (part) =>
      program(
        "const seen = new Map([[0, { n: 0 }]]);",
        `${part} seen.get(0).n++;`,
        "assert(seen.get(0).n === 2);",
      ),
    "",
    LOCKED,
  ],
  "a lost update in a Map": [
    (part) =>
      program(
        "const m = new Map([[0, 0]]);",
        `${part} m.set(0, m.get(0) + 1);`,
        "assert(m.get(0) === 2);",
      ),
    "",
    LOCKED,
  ],
  "a check before an act": [
    (part) =>
      program("let seats = 1;", `${part} if (seats > 0) seats -= 1;`, "assert(seats === 0);", 3),
    "",
    LOCKED,
  ],
  "a value that is published too early": [
    (part) =>
      program(
        "let isReady = false, value;",
        `if (me === 0) { ${part} } else if (isReady) assert(value === 7);`,
      ),
    "isReady = true; value = 7;",
    "value = 7; isReady = true;",
  ],
  "a barrier without its mutex": [
    (part) =>
      program(
        "let count = 0; const gate = new Semaphore(0);",
        `{ ${part} count += 1; if (count === 3) gate.release(3); } await gate.acquire();`,
        "",
        3,
      ),
    "",
    LOCKED,
  ],
  "Peterson's lock": [
    (part) =>
      program(
        "const wants = [false, false]; let turn = 0, inside = 0;",
        `${part} while (wants[1 - me] && turn !== me); try { ${CRITICAL} } finally { wants[me] = false; }`,
      ),
    "turn = 1 - me; wants[me] = true;",
    "wants[me] = true; turn = 1 - me;",
  ],
  "a spin lock whose holder sleeps": [
    (part) =>
      program(
        "let inside = 0;",
        `${part} inside++; await sleep(5); assert(inside-- === 1); if (lock.locked()) lock.release();`,
      ),
    "while (lock.locked()); lock.tryAcquire();",
    "while (!lock.tryAcquire()) continue;",
  ],
  "a race after a hot loop": [
    (part) =>
      program(
        "let total = 0;",
        `let sum = 0; for (let n = 0; n < 2000; n++) sum += 1; ${part} total += sum;`,
        "assert(total === 4000);",
      ),
    "",
    LOCKED,
  ],
};

it.for(sampled(Object.entries(RACES), 4))("%s", async ([, [programWith, broken, correct]]) => {
  const verdictsOf = async (part: string) =>
    new Set(
      (await outcomesOf(programWith(part), "--preempt", "--runs", "300")).map(
        (each) => each.verdict,
      ),
    );
  expect(await Promise.all([broken, correct].map(verdictsOf))).toEqual([
    new Set(["failed", "passed"]),
    new Set(["passed"]),
  ]);
});

it("is off by default, says what a failure takes, and marks each preemption in a replay", async () => {
  const file = program("let count = 0;", "count++;", "assert(count > 0 && count === 2);");
  expect((await explore(file, "--runs", "100")).status).toBe(0);
  const { status, out } = await explore(file, "--runs", "100", "--preempt");
  expect([status, out]).toEqual([1, expect.stringContaining("may be impossible in Node")]);
  const args = /npx goroutine-kit explore p\.ts (.*)/.exec(out)![1]!.split(" ");
  const [replay, again] = await Promise.all([explore(file, ...args), explore(file, ...args)]);
  expect(replay).toEqual(again);
  expect(replay.out).toContain(
    "! preempted between a read and a write at p.ts:3  async function work",
  );
  // The message of the assertion quotes the program, without the code of its switch point.
  expect(replay.out).toMatch(/falsy value:\s+assert\(count > 0 && count === 2\)\n/);
});

it("reaches imported files, also those of CommonJS", async () => {
  const file = projectWith({
    "p.js":
      'import { add, state } from "./add.cjs"; await Promise.all([add(), add()]); console.log(state.n);',
    "add.cjs":
      "exports.state = { n: 0 }; exports.add = async () => { await 0; exports.state.n++; }; return;",
  });
  const outcomes = await outcomesOf(file, "--preempt", "--runs", "200");
  expect(outcomes.flatMap(({ output }) => output).sort()).toEqual(["1", "2"]);
});

const UNGUARDED = readExamples()
  .filter(({ number }) => [8, 14, 21, 23].includes(number))
  .flatMap(({ programs }) => programs.filter(({ file }) => file.endsWith(".ts")));

it.for(sampled(UNGUARDED, 4))(
  "loses an update in the example $file, as its notes say",
  async ({ file, source, recorded }) => {
    const path = projectWith({ [file]: source });
    const outputs = (await outcomesOf(path, "--preempt", "--runs", "300")).map(
      ({ output }) => `${output.join("\n")}\n`,
    );
    const withoutNumbers = (text: string) => text.replace(/\d+/g, "");
    expect(outputs.filter((each) => each !== recorded).map(withoutNumbers)).toContain(
      withoutNumbers(recorded),
    );
  },
);

it("leaves a syntax error to Node", async () => {
  expect(
    await outcomesOf(projectWith({ "p.js": "let = = 1;" }), "--preempt", "--runs", "1"),
  ).toMatchObject([{ failure: expect.stringMatching(/^p\.js:1\nlet = = 1;.*SyntaxError/s) }]);
});

it("says that a busy wait in an ordinary function stays atomic", async () => {
  const file = program("function spin() { while (true); }", "spin();");
  const [outcome] = await outcomesOf(file, "--preempt", "--runs", "3", "--max-steps", "500");
  expect(outcome!.failure).toMatch(/Only async functions are preempted.*make it async.*p\.ts:2 /s);
});

it("lists the plain functions of all files, unless a run has failed", async () => {
  const file = projectWith({
    "p.ts": `import { go } from "goroutine-kit"; import { visit } from "./visit.ts";
      go(() => visit());
      if (process.argv[2]) throw new Error("no");`,
    "visit.ts": "let count: number = 0;\nexport function visit(): void {\n  count++;\n}",
  });
  const reportWith = async (...args: string[]) => (await explore(file, "--runs", "2", ...args)).out;
  const listed = /make them async.*:\n {2}visit\.ts:2 {2}export function visit\(\): void \{\n\n/;
  const [passed, timed, failed] = await Promise.all([
    reportWith("--preempt"),
    reportWith("--preempt", "--step-ms", "1"),
    reportWith("--preempt", "--", "fail"),
  ]);
  expect([passed, timed, failed].map((out) => listed.test(out))).toEqual([true, true, false]);
  expect([passed, timed].map((out) => out.includes("A sleep overtakes"))).toEqual([true, false]);
});

it("lets a sleep overtake a goroutine only with --step-ms", async () => {
  const file = program(
    "let half = false;",
    "if (me === 0) { half = true; half = false; } else { await sleep(1); assert(!half); }",
  );
  const statusWith = async (...args: string[]) =>
    (await explore(file, "--preempt", "--runs", "200", ...args)).status;
  expect(await Promise.all([statusWith(), statusWith("--step-ms", "1")])).toEqual([0, 1]);
});

it("stops busy waits that wait for each other, and names their line", async () => {
  const file = program("const wants = [true, true];", "while (wants[1 - me]);");
  expect(await outcomesOf(file, "--preempt", "--runs", "3", "--max-steps", "500")).toMatchObject([
    {
      verdict: "stopped",
      failure: expect.stringMatching(/livelock.*still looping:\n +at p\.ts:3/s),
    },
  ]);
});
