// Fake timers, including those that replace `performance` and, like Jest's by default, `process.nextTick`. They must
// neither stop the scheduler nor overtake it. `npm run test:package` tries the real tools.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

it("two busy goroutines let the event loop turn while performance is faked", async () => {
  const { stdout } = await runProgram(`
    const turn = setImmediate;
    Object.defineProperty(globalThis, "performance", { value: { now: () => 0, timeOrigin: 0 } });
    const ch = kit.chan();
    let rounds = 0;
    kit.go(async () => { while (rounds++ < 5_000_000) await ch.send(); console.log("starved"); process.exit(); });
    kit.go(async () => { for await (const _ of ch); });
    turn(() => turn(() => { console.log("turned"); process.exit(); }));`);
  expect(stdout).toBe("turned\n");
});

it("simulations and buffered streams go on while process.nextTick is faked", async () => {
  const { stdout, stderr } = await runProgram(`
    import { simulate } from "goroutine-kit/testing";
    const { nextTick } = process;
    process.nextTick = () => {};
    const result = await simulate(1, async () => "simulated");
    const ch = kit.chan(8);
    kit.go(async () => { for (let i = 0; i < 1000; i++) await ch.send(i); ch.close(); });
    let received = 0;
    for await (const _ of ch) received++;
    process.nextTick = nextTick;
    console.log(result, received);`);
  expect([stdout, stderr]).toEqual(["simulated 1000\n", ""]);
});

/** `turnsDuring` reports whether the event loop turns during so many operations, the first `slow` of which take 2 ms. */
const prelude = `
  import { mock } from "node:test";
  const fake = () => (setTimeout.clock = {});
  const turn = () => new Promise(setImmediate);
  const pause = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  async function turnsDuring(operations, slow) {
    let hasTurned = false;
    setImmediate(() => (hasTurned = true));
    for (let n = 0; n < operations && !hasTurned; n++) {
      if (n < slow) pause(2);
      await kit.Gosched();
    }
    return hasTurned;
  }`;

it("under fake timers, goroutines yield only after much work, and then as usual until they block", async () => {
  const { stdout } = await runProgram(`${prelude}
    const seen = {};
    fake();
    seen.long = await turnsDuring(1000, 1000);
    seen.stillBusy = await turnsDuring(2000, 3);
    await turn(), await turn();
    for (let round = 0; round < 8; round++) {
      seen.afterBlocking ||= await turnsDuring(20_000, 3);
      await turn();
    }
    await turnsDuring(102_000, 3), await turnsDuring(2000, 3);
    seen.afterManyOperations = await turnsDuring(2000, 3);
    fake();
    seen.fakedAnew = await turnsDuring(2000, 3);
    delete setTimeout.clock;
    seen.restored = await turnsDuring(2000, 3);
    console.log(JSON.stringify(seen));`);
  expect(JSON.parse(stdout)).toEqual({
    long: true,
    stillBusy: true,
    afterBlocking: false,
    afterManyOperations: true,
    fakedAnew: false,
    restored: true,
  });
});

it("a goroutine that computes in long steps uses up the grace in few of them", async () => {
  const { stdout } = await runProgram(`${prelude}
    fake();
    let [steps, hasTurned] = [0, false];
    setImmediate(() => (hasTurned = true));
    for (; !hasTurned; steps++) {
      pause(12);
      await kit.Gosched();
    }
    console.log(steps);`);
  // A busy machine makes the steps longer, which cannot add to their number.
  expect(Number(stdout)).toBeLessThan(30);
});

it("one long pause of the process leaves most of the grace", async () => {
  const { stdout } = await runProgram(`${prelude}
    fake();
    await turnsDuring(100, 1);
    pause(300);
    console.log(await turnsDuring(2000, 3));`);
  expect(stdout).toBe("false\n");
});

it("each test has its own grace under the shared mock timers of node:test", async () => {
  const { stdout } = await runProgram(`${prelude}
    for (const [operations, slow] of [[1000, 1000], [2000, 3]]) {
      mock.timers.enable({ apis: ["setTimeout"] });
      console.log(await turnsDuring(operations, slow));
      mock.timers.reset();
    }`);
  expect(stdout).toBe("true\nfalse\n");
});

it("goroutines run under a fake clock that was installed after their time slice had ended", async () => {
  const { stdout } = await runProgram(`${prelude}
    const hasTurned = turn().then(() => true);
    for (let n = 0; n < 1000; n++) void kit.Gosched();
    fake();
    console.log(await Promise.race([hasTurned, turnsDuring(2000, 3)]));`);
  expect(stdout).toBe("false\n");
});

it.each([
  ["a spy on the real setTimeout", `mock.method(globalThis, "setTimeout")`],
  ["a faked performance.now", "performance.now = () => 0"],
])("time slices end as usual with %s", async (_, setUp) => {
  const { stdout } = await runProgram(`${prelude}
    ${setUp};
    console.log(await turnsDuring(2000, 3));`);
  expect(stdout).toBe("true\n");
});

it("waits start no interval, on a real or a fake clock", async () => {
  const { stdout } = await runProgram(`
    for (const clock of [{}, undefined, {}]) {
      globalThis.setInterval = Object.assign(() => console.log("started"), { clock });
      for (let n = 0; n < 100; n++) void kit.chan().recv();
    }
    console.log("done");`);
  expect(stdout).toBe("done\n");
});
