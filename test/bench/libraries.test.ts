// The commands that compare goroutine-kit with other libraries.

import { expect, it } from "vitest";
import { sessionOf } from "../../bench/cli/options.ts";
import { readText } from "../../src/tools/root.ts";
import { costing, syntheticRun } from "./synthetic-run.ts";

it("prints one line for each row of the README's table, and needs no other language", async () => {
  const session = await sessionOf("libraries", {});
  const costs = costing({
    "ts-chan-unsafe": [3],
    "csp-ts": [1.1],
    medium: [2],
    "p-map": [0.5],
    piscina: [1.1],
    "piscina-chunks": [0.4],
    "ts-chan": [0.25],
  });
  const { screen, findings } = await syntheticRun(session, costs);
  expect(findings.metrics.map(({ title }) => title)).toEqual([
    ...new Set(readText("README.md").match(/(?<=^\| ).*(?=, against )/gm)),
  ]);
  const lines = [...screen.matchAll(/^ \w.* ([\d.]+x) +([\d.]+(?:–[\d.]+|x)) +(\w+)$/gm)];
  expect(lines.map(([, ratio, , verdict]) => `${ratio} ${verdict}`)).toEqual([
    "1.10x close",
    "3.0x faster",
    "3.0x faster",
    "2.0x faster",
    "0.50x slower",
    "1.10x close",
    "0.40x slower",
    "4.0x larger",
  ]);
  const ranges = readText("README.md").matchAll(
    /, against .*\| ([\d.]+x) (?:\((\S+) to (\S+)\))?/g,
  );
  expect(lines.map(([, , range = ""]) => range).sort()).toEqual(
    [...ranges].map(([, size = "", low, high]) => (low ? `${low}–${high}` : size)).sort(),
  );
  expect(screen.replaceAll("\n", " ")).toContain(
    "goroutine-kit beats ts-chan at ping-pong and select, and medium at select. " +
      "It loses to p-map at short maps, to piscina with hand-made chunks at small jobs on workers, and to ts-chan at bundle size. It is close to csp-ts at ping-pong, and to piscina at small jobs on workers.",
  );
  expect(screen).toMatch(/\n\d of 8 rows lies? within the published ranges\.\n/);
  expect(screen).not.toMatch(/.{81}/);
  for (const { programs, pairs } of session.rows)
    expect(programs.map(({ side }) => side)).toEqual(["ours", ...pairs.map(() => "library")]);
});

it("ends with three sentences, even if it has all four verdicts", async () => {
  const costs = costing({
    "ts-chan-unsafe": [3],
    "csp-ts": [2],
    medium: [2],
    piscina: [0.5, 2],
    "piscina-chunks": [0.5],
    "p-map": [0.5],
  });
  const { screen } = await syntheticRun(await sessionOf("libraries", {}), costs);
  expect(screen.trimEnd().split("\n\n").at(-2)?.replaceAll("\n", " ")).toBe(
    "goroutine-kit beats csp-ts at ping-pong, ts-chan at ping-pong and select, and medium at select. It loses to p-map at short maps, and to piscina with hand-made chunks at small jobs on workers. " +
      "It is close to ts-chan at bundle size, and has no clear result against piscina at small jobs on workers.",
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
