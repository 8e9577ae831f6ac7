// The commands that compare goroutine-kit with other libraries.

import { expect, it } from "vitest";
import { sessionOf } from "../../bench/cli/options.ts";
import { readText } from "../../src/tools/root.ts";
import { costing, syntheticRun } from "./synthetic-run.ts";

it("prints one line for each row of the README's table, and needs no other language", async () => {
  const session = await sessionOf("libraries", {});
  const costs = costing({
    "ts-chan-unsafe": [3],
    "p-limit": [1.1],
    "p-map": [0.5],
    "piscina-worker": [2],
    piscina: [2],
    "ts-chan": [0.25],
  });
  const { screen, findings } = await syntheticRun(session, costs);
  expect(findings.metrics.map(({ title }) => title)).toEqual(
    readText("README.md").match(/(?<=^\| ).*(?=, against )/gm),
  );
  expect(screen.match(/^ \w.*/gm)?.map((line) => line.split(" ").at(-1))).toEqual([
    "faster",
    "faster",
    "close",
    "slower",
    "slower",
    "faster",
    "faster",
    "larger",
  ]);
  expect(screen.replaceAll("\n", " ")).toContain(
    "goroutine-kit beats ts-chan at ping-pong and select, and piscina at buffer transfers and maps on workers. " +
      "It loses to p-map at short maps and maps with signals, and to ts-chan at bundle size. It is close to p-limit at limiting concurrency.",
  );
  expect(screen.match(/^ \w.*x +[\d.]+(–[\d.]+|x) +\w+$/gm)).toHaveLength(8);
  expect(screen).toMatch(/\n\d of 8 rows lies? within the published ranges\.\n/);
  expect(screen).not.toMatch(/.{81}/);
  for (const { programs } of session.rows)
    expect(programs.map(({ side }) => side)).toEqual(["ours", "library"]);
});

it("ends with three sentences, even if it has all four verdicts", async () => {
  const costs = costing({ "ts-chan-unsafe": [3], "p-limit": [0.5, 2], "p-map": [0.5] });
  const { screen } = await syntheticRun(await sessionOf("libraries", {}), costs);
  expect(screen.trimEnd().split("\n\n").at(-2)?.replaceAll("\n", " ")).toBe(
    "goroutine-kit beats ts-chan at ping-pong and select. It loses to p-map at short maps and maps with signals. " +
      "It is close to piscina at buffer transfers and maps on workers, and to ts-chan at bundle size, and has no clear result against p-limit at limiting concurrency.",
  );
});

it.each([
  ["channels", "ts-chan", ["ts-chan,ours-async"]],
  ["channels", "ts-chan-try", ["ts-chan-try,ours-async-try"]],
  ["everyday", "p-map", ["p-map,ours"]],
  ["channels", "ts-chan,ours-generator", []],
])("%s --peers %s suggests %j", async (suite, peers, lists) => {
  const { remarks } = await sessionOf(suite, { peers });
  expect(remarks?.map((remark) => remark.split("--peers ")[1])).toEqual(lists);
});
