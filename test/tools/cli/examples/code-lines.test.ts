// Where a long line of an example breaks.

import { expect, it } from "vitest";
import { readExamples } from "../../../../src/tools/cli/examples/catalogue.ts";
import { fitCode } from "../../../../src/tools/cli/examples/code-lines.ts";

it.each([
  ["for (const node of cluster.nodes)", "  await node.stop();"],
  ["const event = await select({", "  a: recv(first), b: recv(second) });"],
  ["return running.has(message.to) &&", "  nodes[to].deliver(message);"],
  ["import { chan, go, main, sleep }", '  from "goroutine-kit";'],
  ["first, second = make(chan int),", "  make(chan bool, size)"],
  ["print(", '  "one, two (three), four", a, b, cd)'],
  ["voters map[*node]bool", "  // one for each election"],
])("breaks after %s", (head, rest) => {
  expect(fitCode(head + (head.endsWith("(") ? "" : " ") + rest.trim(), 40)).toEqual([head, rest]);
});

it("splits no string of any example in 80 columns", () => {
  const code = readExamples()
    .flatMap(({ programs }) => programs)
    .flatMap(({ source }) => source.replace(/"""[^]*?"""/g, "").split("\n"))
    .filter((line) => !/^\s*(\/\/|#) /.test(line));
  const broken = code.filter((line) => fitCode(line, 80).length > 1);
  expect(broken.length).toBeGreaterThan(0);
  for (const line of broken)
    for (const text of line.match(/".*?"|`.*?`/g) ?? [])
      expect(fitCode(line, 80).join("\n")).toContain(text);
});

it("does not take a comma in a string for the end of an item", () => {
  expect(fitCode('report("one, two, three", fourth, fifth, x)', 30)).toEqual([
    'report("one, two, three",',
    "  fourth, fifth, x)",
  ]);
});

it("marks every line of a comment that follows code", () => {
  expect(fitCode("yieldNow() // or else, on one core, the others starve", 30)).toEqual([
    "yieldNow()",
    "  // or else, on one core, the",
    "  // others starve",
  ]);
});
