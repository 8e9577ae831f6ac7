// The playground finds the outcome of a real run, and runs programs in every form that the guides use.

import { expect, it } from "vitest";
import { compile } from "../../../site/playground/program.ts";
import { tutorialPrograms } from "../../../site/playground/programs.ts";
import { record } from "../../../site/playground/run.ts";
import { search } from "../../../site/playground/search.ts";
import { readText } from "../../../src/tools/root.ts";
import { BANK_RACE } from "./bank-race.ts";

async function outcomesOf(source: string) {
  return (await search(compile(source), 10, Infinity)).outcomes;
}

it("finds a race across a plain await, with a seed that replays it", async () => {
  const outcomes = await outcomesOf(BANK_RACE);
  expect(outcomes).toMatchObject([
    { text: "20", isReal: false },
    { text: "-60", isReal: true },
  ]);
  for (const { seed, text } of outcomes)
    expect((await record(compile(BANK_RACE), seed)).lines).toEqual([text]);
});

it.each([
  ["go(async () => { await sleep(5); log(2); }); log(1);", /^1\n2$/],
  ["go(() => chan().recv()); log(1);", /^1$/],
  ["go(async () => { await sleep(5); throw new Error('late'); });", /^Error: late$/],
  ["await (sleep(5)); log(1);", /^1$/],
  ["await sleep(5); throw new Error('late');", /^Error: late$/],
  ["await chan().recv();", /unsettled top-level await$/],
  ["await sleep(5); main(function* () { log(1); go(() => sleep(5).then(() => log(2))); });", /^1$/],
  ["await sleep(5); main(() => chan().recv());", /deadlock!$/],
  ["sleep(5).then(() => main(() => chan().recv()));", /deadlock!$/],
  ["const c = chan(); main(async () => log(await c.recv())); await c.send(1);", /^1$/],
])("runs the module %s", async (body, text) => {
  const header = 'import { chan, go, main, sleep } from "goroutine-kit"; const { log } = console;';
  expect(await outcomesOf(header + body)).toMatchObject([{ text: expect.stringMatching(text) }]);
});

it.each([
  ["log(1);", true],
  ["log(Math.random() < 0.5);", false],
  ["log(Date.now());", false],
  ["for (;;) await sleep(100);", false],
])("knows whether Node always prints the same for %s", async (body, isNodeCertain) => {
  const header = 'import { sleep } from "goroutine-kit"; const { log } = console;';
  expect(await search(compile(header + body), 40, Infinity)).toMatchObject({ isNodeCertain });
});

const tutorial = readText("docs/tutorial.md");
const programs = tutorialPrograms(() => tutorial);

it.each(programs)("$id prints what the tutorial shows", async ({ source }) => {
  const rest = tutorial.slice(tutorial.indexOf(source));
  const shown = /```text.*\n([^]*?)\n(?:\n|```)/.exec(rest)?.[1];
  expect(await outcomesOf(source)).toMatchObject([{ text: shown }]);
});

it("offers every step of the tutorial except those with worker threads or a server", () => {
  const steps = [1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 14];
  expect(programs.map(({ id }) => id)).toEqual(steps.map((step) => `tutorial-${step}`));
});

it("says that the tutorial's parallel program needs worker threads", () => {
  const source = tutorial
    .split(/^```.*\n/m)
    .find((block) => block.includes('"goroutine-kit/parallel"'));
  expect(() => compile(source ?? "")).toThrow("needs worker threads");
});
