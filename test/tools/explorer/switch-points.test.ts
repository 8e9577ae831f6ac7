// Switch points change nothing that a program can see, unless another goroutine runs at one.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { compile } from "../../../site/playground/program.ts";
import { record } from "../../../site/playground/run.ts";
import { seedIn } from "../../../src/testing/schedules/schedule.ts";
import { readExamples } from "../../../src/tools/cli/examples/catalogue.ts";
import { withoutTypes } from "../../../src/tools/compiler/sucrase.ts";
import { withSwitchPoints } from "../../../src/tools/explorer/switch-points.ts";
import { type Point, Switcher, withoutInserted } from "../../../src/tools/explorer/switcher.ts";

class Always extends Switcher {
  readonly points: Point[] = [];
  readonly isTaken: boolean;
  constructor(isTaken: boolean) {
    super();
    this.isTaken = isTaken;
  }
  takes = () => this.isTaken;
  pause = async (point: Point) => void this.points.push(point);
}

/** Fills each `%` of one of the templates with a value of the next arbitrary. */
const forms = (parts: fc.Arbitrary<string>[], ...templates: string[]) =>
  fc
    .tuple(fc.constantFrom(...templates), ...parts)
    .map(([form, ...all]) => form.replace(/%/g, () => all.shift()!));

const { statement } = fc.letrec<Record<"expression" | "target" | "statement", string>>((tie) => {
  const [e, t, s] = [tie("expression"), tie("target"), tie("statement")];
  const depth = { maxDepth: 3, depthIdentifier: "code" };
  return {
    target: fc.oneof(
      depth,
      fc.constantFrom("x", "big", "text", "o.n", "this.#n", "super.n", "own().n", "$key", "o\n.n"),
      forms([e], "o[%]"),
    ),
    expression: fc.oneof(
      depth,
      fc.constantFrom(
        "1",
        "0",
        "null",
        "x",
        "o.n",
        "note(x)",
        "/a/",
        "(x = () => {}).name",
        "(y ??= class {}).name",
      ),
      forms([t], "%++", "%--", "++%", "--%"),
      forms([t, e], "(% = %)", "(% += %)", "(% ||= %)", "([% = %] = [])"),
      forms(
        [e, e],
        "(% && %)",
        "(% || %)",
        "(% ?? %)",
        "(%, %)",
        "(%/ %)",
        "(x ? % : %)",
        "`${%}${%}`",
      ),
      forms(
        [e],
        "note(%)",
        "note?.(...[%])",
        "(await %)",
        "typeof %",
        "(await (async (p = x++) => %)())",
        "(() => x++ || 1)(%)",
      ),
    ),
    statement: fc.oneof(
      depth,
      forms(
        [e],
        "note(%);",
        "note(%)\n",
        "x = %\n",
        "{ const z = %\nnote(z) }",
        "if (x > 2) return %;",
        "if (!x) throw %;",
      ),
      forms([t], "{ %++ }", "{ x = 1\n++%\n}"),
      forms([e, s, s], "if (%) % else %", "switch (%) { case 1: % default: % }"),
      forms([s, s], "{ % % }", "try { % } finally { % }", "try { % } catch { % }"),
      forms(
        [s],
        "while (fuel-- > 0) %",
        "do % while (fuel-- > 0);",
        "for (let i = 0; i < 2; i++) %",
        "for await (const n of [1, 2]) %",
        "for (;;) if (fuel-- < 0) break; else %",
        "{ for await (const n of (async function* () { x += yield x++ })()) % }",
      ),
      fc.constant(
        "await (async () => { outer: for (const n of [1, 2]) for (;;) continue outer })();",
      ),
    ),
  };
});

const programs = fc.array(statement, { minLength: 1, maxLength: 4 }).map(
  (all) => `let [x, y, big, text, fuel, $key] = [1, null, 5n, "7", 6, 0];
    const note = (value) => (log.push(typeof value === "function" ? "function" : value), value);
    const o = new Proxy({ n: 2 }, { get: (all, key) => (note("get"), all[key]), set: (all, key, n) => (note("set"), all[key] = n, true) });
    const own = () => (note("own"), o);
    return new (class extends Object {
      #n = 3;
      async run() { "use strict"; try { ${all.join("\n")} } finally { [x, big, text, $key, o.n, this.#n, this.n].map(note) } }
    })().run();`,
);

/** Returns what the code has done, with a mark for each batch of microtasks if it `countsMicrotasks`. */
async function effectsOf(code: string, switcher: Switcher, countsMicrotasks: boolean) {
  const log: unknown[] = [];
  let isRunning = countsMicrotasks;
  // oxlint-disable-next-line typescript/no-implied-eval -- running generated code is the test.
  const ended = new Function("log", "switcher", code)(log, switcher).then(
    String,
    (error: Error) => error?.name,
  );
  void ended.then(() => (isRunning = false));
  while (isRunning) log.push(await Promise.resolve("microtask"));
  return [await ended, log].map((each) => withoutInserted(String(each)));
}

const transformed = (code: string) => withSwitchPoints(code, "switcher");

describe("a program with switch points", () => {
  it.for([
    ["has the same results, order of evaluation and microtasks if none is taken", false],
    ["has the same results and order of evaluation if all are taken, and nothing else runs", true],
  ] as const)("%s", async ([, isTaken]) => {
    const behavesAlike = fc.asyncProperty(programs, async (code) => {
      const switcher = new Always(isTaken);
      const effects = await effectsOf(transformed(code), switcher, !isTaken);
      expect(switcher.points.length > 0).toBe(isTaken);
      expect(effects).toEqual(await effectsOf(code, switcher, !isTaken));
    });
    await fc.assert(behavesAlike, { numRuns: 500 });
  });

  it("keeps each line, and gives its source back", async () => {
    await fc.assert(
      fc.property(programs, (code) => {
        expect(transformed(code).split("\n").map(withoutInserted)).toEqual(code.split("\n"));
      }),
    );
  });

  const examples = readExamples()
    .flatMap((each) => each.programs)
    .filter(
      ({ file, source }) =>
        file.endsWith(".ts") &&
        !/"goroutine-kit\/(parallel|threading\/os|testing)"|"node:/.test(source),
    );
  it.for(examples)("takes the same steps as the example $file", async ({ source }) => {
    const code = withoutTypes(source);
    const withPoints = withSwitchPoints(code, "({ takes: () => false })");
    expect(withPoints.includes(".takes(")).toBe(!source.includes("main(function*"));
    // In this order, the steps depend on the number of microtasks.
    const seed = seedIn("overlap", 1);
    expect(await record(compile(withPoints), seed)).toEqual(await record(compile(code), seed));
  });
});

it.for([
  ["x++", ["statement", "write"]],
  ["x += 1", ["statement", "write"]],
  ["x = x + 1", ["statement", "write"]],
  ["x = 1", ["statement"]],
  ["[{ n: 0 }].at(0).n++", ["statement", "write"]],
  ["Math.abs(Math.abs(x))", ["statement", "write"]],
  ["x && x", ["statement", "statement"]],
  ["while (!x);", ["statement", "spin"]],
  ["while (!x) x = 1", ["statement", "loop"]],
  ["(() => x++)()", ["statement"]],
] as const)("%s has the points %j", async ([body, points]) => {
  const switcher = new Always(true);
  await effectsOf(transformed(`let x = 1; return (async () => { ${body} })()`), switcher, false);
  expect(switcher.points).toEqual(points);
});

it.for([
  ["x++;", false],
  ["x++; await 0", true],
  ["x++; await using y = null", true],
  ["x++; async function f() { await 0 }", false],
] as const)("the top level of the module %j has points: %s", ([code, hasPoints]) => {
  expect(!withSwitchPoints(code, "switcher").startsWith("x++;")).toBe(hasPoints);
});
