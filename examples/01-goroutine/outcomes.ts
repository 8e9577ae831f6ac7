// Runs the program of goroutine.ts under 100 schedules,
// and prints each outcome with a seed that replays it.

import { Gosched, go } from "goroutine-kit";
import { explore } from "goroutine-kit/testing";

const { outcomes } = await explore(100, async () => {
  let [a, b] = [1, 2];

  go(() => {
    b = a * b;
  });

  a = b * b;

  await Gosched();
  return `a = ${a}, b = ${b}`;
});

for (const [outcome, { seed }] of outcomes) console.log(`${outcome} (seed ${seed})`);
