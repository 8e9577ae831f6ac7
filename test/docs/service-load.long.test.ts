// The service of docs/services.md under sustained load, from the packed package.

import { expect, it } from "vitest";
import { type Ask, startService, TEA } from "./packed-project.ts";

const REQUESTS = 100_000;
const ROUNDS = 10;
const CLIENTS = 200;

const MILK = '{"item":"milk","cents":400}';

/** Each kind of request, with its share of 120 and its outcome. The last five, a third, are reset or time out. */
const KINDS: [count: number, ask: Ask, outcome: string][] = [
  [60, { path: "/prices?item=tea" }, `200 [${TEA}]`],
  [8, { path: "/prices?item=tea&item=milk" }, `200 [${TEA},${MILK}]`],
  [8, { path: "/stream?item=tea&item=milk" }, `200 ${TEA}\n${MILK}`],
  [2, { path: "/prices?item=tea&currency=EUR" }, '200 [{"item":"tea","cents":600}]'],
  [2, { path: "/prices?item=slow&item=unknown" }, "404"],
  [28, { path: "/prices?item=slow", timeoutMs: 10 }, "504"],
  [1, { path: "/prices?item=tea&currency=never", timeoutMs: 10 }, "504"],
  [1, { path: "/stream?item=slow", timeoutMs: 10 }, "504"],
  [5, { path: "/prices?item=slow", reset: "sent" }, "broken"],
  [5, { path: "/stream?item=tea&item=slow", reset: "answering" }, "broken"],
];
const MIX = KINDS.flatMap(([count, ask, outcome]) =>
  Array.from({ length: count }, () => ({ ask, outcome })),
);

it("serves many clients, of which a third go away or time out, in flat memory", {
  timeout: 900_000,
}, async () => {
  const { child, ended, ask, inspect } = await startService();
  const wrong = new Set<string>();
  const heaps: number[] = [];
  let sent = 0;
  for (let round = 1; round <= ROUNDS; round++) {
    const client = async () => {
      while (sent < (round * REQUESTS) / ROUNDS) {
        // A stride without a factor in common with the length mixes the kinds.
        const kind = MIX[(sent++ * 7) % MIX.length] as (typeof MIX)[number];
        const outcome = await ask(kind.ask);
        if (outcome !== kind.outcome) wrong.add(`${JSON.stringify(kind.ask)}: ${outcome}`);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    const { goroutines, heapBytes } = await inspect();
    expect({ round, wrong: [...wrong], goroutines }).toEqual({ round, wrong: [], goroutines: 1 });
    heaps.push(heapBytes);
  }
  // The lowest of three rounds each, since the number of open connections varies.
  const grownBytes = Math.min(...heaps.slice(-3)) - Math.min(...heaps.slice(2, 5));
  expect(grownBytes / (REQUESTS / 2)).toBeLessThan(20);
  child.kill("SIGTERM");
  expect(await ended).toEqual({ status: 0, stderr: "" });
});
