// For a deterministic program, `explore FILE` has the output and the verdict of `node FILE`.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readExamples } from "../../../src/tools/cli/examples/catalogue.ts";
import { sampled } from "../../sample.ts";
import { FILES, PROGRAMS, REFUSED } from "./programs.ts";
import { explore, inNode, outcomesOf, projectWith } from "./run.ts";

/** Sucrase words a syntax error in its own way, and a program without an error's text has only a status. */
function causeOf(name: string, { status, err }: { status: number; err: string }): string {
  if (name === "typed-syntax-error.ts") return "at typed-syntax-error.ts:1  const n";
  if (status === 13) return "unsettled top-level await";
  if (err === "") return `exit status ${status}`;
  const message =
    /^(?:\w*(?:Error|Rejection)(?: \[\w+\])?: (?:panic: )?|fatal error: |(?=oops$))([^[\n']*)/m;
  return message.exec(err)![1]!.trim();
}

it.for(sampled(Object.entries(PROGRAMS), 4))("%s", async ([name, source]) => {
  const path = projectWith({ [name]: source, ...FILES });
  // Eight runs have seeds of each order.
  const [real, outcomes] = await Promise.all([inNode(path), outcomesOf(path, "--runs", "8")]);
  expect(outcomes).toHaveLength(1);
  const { verdict, output, failure } = outcomes[0]!;
  const printed = real.out === "" ? [] : real.out.replace(/\n$/, "").split("\n");
  if (real.status === 0) return expect([verdict, output]).toEqual(["passed", printed]);
  // The output has standard error too.
  expect([verdict, output.slice(0, printed.length)]).toEqual(["failed", printed]);
  expect(failure).toContain(causeOf(name, real));
});

it.for(sampled(Object.entries(REFUSED), 4))("refuses %s", async ([name, [source, words]]) => {
  const path = projectWith({ [name]: source, ...FILES });
  const { status, out, err } = await explore(path);
  expect([status, out]).toEqual([2, ""]);
  expect(err).toContain(`${name} cannot be explored: `);
  expect(err).toContain(words);
  expect(existsSync(join(path, "../node_modules/disk/log"))).toBe(false);
});

it.for(["module", "commonjs", undefined])(
  "runs a program for tsx in a package of the type %s",
  async (type) => {
    const path = projectWith({
      "app.ts": `import { background, Context } from "goroutine-kit";
      import { Stats } from "node:fs";
      import { Seat, State } from "./state";
      import { twice } from "./twice.js";
      import prices from "./prices.json";
      const ctx: Context = background();
      let stats: Stats;
      console.log(State[State.Eating], twice(new Seat(await prices.tea++).id), ctx.err(), import.meta.main);`,
      "state/index.ts":
        "// Ported from namespace Shop { State }\ndeclare global { namespace NodeJS { interface Seat {} } }\nexport enum State { Thinking, Eating }\nexport class Seat { constructor(readonly id: number) {} }",
      "twice.ts": "\uFEFFexport const twice = (n: number): number => 2 * n;\r\n",
      "prices.json": '{ "tea": 21 }',
      "package.json": JSON.stringify({ type }),
    });
    expect(await outcomesOf(path, "--runs", "4")).toMatchObject([
      { output: ["Eating 42 undefined true"] },
    ]);
  },
);

const EXAMPLES = readExamples()
  .flatMap(({ programs }) => programs)
  .filter(
    ({ file, source }) =>
      file.endsWith(".ts") && !/"goroutine-kit\/(parallel|threading\/os|testing)"/.test(source),
  );

it.for(sampled(EXAMPLES, 8))(
  "gives Node's verdict on the example $file",
  async ({ file, source }) => {
    const path = projectWith({ [file]: source });
    const [real, outcomes] = await Promise.all([inNode(path), outcomesOf(path, "--runs", "8")]);
    const verdicts = new Set(outcomes.map(({ verdict }) => verdict));
    expect([...verdicts]).toEqual([real.status === 0 ? "passed" : "failed"]);
  },
);
