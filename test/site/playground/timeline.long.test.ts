// The drawn timeline of a run.

import { parseHTML } from "linkedom";
import { describe, expect, it } from "vitest";
import { playable } from "../../../site/playground/programs.ts";
import { drawStill } from "../../../site/playground/still.ts";
import { readExamples } from "../../../src/tools/cli/examples/catalogue.ts";

async function drawn(source: string, kind: "name" | "ms" | "value"): Promise<Element[]> {
  const { timeline } = await drawStill(source);
  return [...parseHTML(timeline).document.querySelectorAll(`.${kind}`)];
}

describe("the timeline of an example", () => {
  async function linesOf(name: string, selector: string): Promise<Element[]> {
    const [program] = readExamples()
      .filter((example) => example.name === name)
      .flatMap((example) => example.programs.flatMap((one) => playable(example, one) ?? []));
    const { timeline } = await drawStill(program?.source ?? "", program?.seed);
    return [...parseHTML(timeline).document.querySelectorAll(selector)];
  }

  it.each([
    ["lock", "Mutex"],
    ["dining-philosophers-ordered", "Mutex"],
    ["dining-philosophers-waiter", "chan send"],
    ["bounded-buffer", "chan send"],
  ])("%s shows a wait in %s", async (name, reason) => {
    const waits = await linesOf(name, "line.stretch");
    expect(waits.map(({ textContent }) => textContent).join()).toContain(reason);
  });
});

describe("a timeline", () => {
  it("leaves out goroutines that start after its last step", async () => {
    const names = await drawn(
      `import { Gosched, go, main } from "goroutine-kit";
main(async () => {
  await go(async function early() {});
  for (let i = 0; i < 200; i++) await Gosched();
  await go(async function late() {});
});`,
      "name",
    );
    expect(names.map(({ textContent }) => textContent)).toEqual(["main", "early"]);
  });

  it("keeps the values of neighbouring arrows apart", async () => {
    const values = await drawn(
      `import { chan, go, main } from "goroutine-kit";
main(async () => {
  const log = chan();
  go(async () => { for (let i = 0; i < 40; i++) await log.send("pay 30"); });
  for (let i = 0; i < 40; i++) await log.recv();
});`,
      "value",
    );
    expect(values.length).toBeGreaterThan(5);
    const places = values.map((value) => Number(value.getAttribute("x"))).sort((a, b) => a - b);
    // Six characters are 47 pixels wide.
    expect(Math.min(...places.slice(1).map((x, i) => x - (places[i] ?? 0)))).toBeGreaterThan(52);
  });

  it("leaves out times that would overlap", async () => {
    const times = await drawn(
      `import { main, sleep } from "goroutine-kit";
main(async () => {
  for (let i = 0; i < 100; i++) await sleep(10.25);
});`,
      "ms",
    );
    expect(times.length).toBeGreaterThan(10);
    const places = times.map((time) => Number(time.getAttribute("x")));
    // A character is 7 pixels wide.
    const ends = times.map((time, i) => (places[i] ?? 0) + 7 * time.textContent.length);
    expect(places.slice(1).filter((x, i) => x <= (ends[i] ?? 0))).toEqual([]);
  });
});
