// Programs for the tests of preemption in the playground.

/** Peterson's lock for two goroutines. `entry` has its two assignments. */
function peterson(entry: string, keyword: "async" | "" = "async"): string {
  return `import { main, WaitGroup } from "goroutine-kit";
const flag = [false, false];
let [turn, inside] = [0, 0];
${keyword} function lock(me: number) {
  ${entry}
  while (flag[1 - me] && turn === 1 - me);
}
main(async () => {
  const both = new WaitGroup();
  for (const me of [0, 1])
    both.go(async () => {
      await lock(me);
      inside++;
      if (inside > 1) throw new Error("both are inside");
      inside--;
      flag[me] = false;
    });
  await both.wait();
  console.log("ok");
});`;
}

export const PETERSON: string = peterson("flag[me] = true; turn = 1 - me;");
export const SWAPPED_PETERSON: string = peterson("turn = 1 - me; flag[me] = true;");
export const PLAIN_PETERSON: string = peterson("flag[me] = true; turn = 1 - me;", "");

/** Two goroutines add to a counter, in functions that begin with `keyword`. */
export function counter(keyword: "async" | ""): string {
  return `import { main, WaitGroup } from "goroutine-kit";
main(async () => {
  let count = 0;
  const both = new WaitGroup();
  both.go(${keyword}() => { count++; });
  both.go(${keyword}() => { count++; });
  await both.wait();
  console.log(count);
});`;
}
