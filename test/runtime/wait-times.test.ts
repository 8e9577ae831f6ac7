// Every wait notes the second at which it began, for reports. Reading the clock costs as much as the rest of the wait, so
// these tests count the readings.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { runModule, runProgram } from "../conformance/process.ts";

/** Time slices have a clock of their own, so `reads` counts only the readings for waits. */
const prelude = `
  let reads = 0;
  let aheadMs = 0;
  const now = performance.now.bind(performance);
  performance.now = () => (reads++, now() + aheadMs);
  const turn = () => new Promise(setImmediate);
  /** Two goroutines that keep the thread busy, and like a Raft node let the microtasks run out after each message. */
  async function busy(messages) {
    const ch = kit.chan();
    kit.go(async () => { for await (const _ of ch); });
    for (let n = 0; n < messages; n++) {
      await ch.send(n);
      await new Promise(process.nextTick);
    }
    ch.close();
  }`;

it("a select reads the clock once, however many cases it has", async () => {
  const { stdout } = await runProgram(`${prelude}
    const cases = Object.fromEntries(Array.from({ length: 15 }, (_, n) => [n, kit.recv(kit.chan())]));
    void kit.select(cases);
    console.log(reads);`);
  expect(stdout).toBe("1\n");
});

it("a busy thread reads the clock for few of its waits", async () => {
  const { stdout } = await runProgram(`${prelude}
    await busy(100_000);
    console.log(reads);`);
  expect(Number(stdout)).toBeGreaterThan(0);
  expect(Number(stdout)).toBeLessThan(20_000);
});

it("a wait that begins after a busy time and a pause is not counted from before the pause", async () => {
  const { stdout } = await runProgram(`${prelude}
    kit.go(async function early() { await kit.chan().recv(); });
    await busy(20_000);
    for (let n = 0; n < 3; n++) await turn();
    aheadMs += 3_600_000;
    kit.go(async function late() { await kit.chan().recv(); });
    await turn();
    console.log(kit.dump());`);
  expect(stdout.match(/, 3\d{3} s/g)).toHaveLength(1);
  expect(stdout).toContain("late");
});

it("a report counts the time of fake timers that were installed right after a busy time", async () => {
  const { stdout } = await runProgram(`${prelude}
    const { mock } = await import("node:test");
    kit.go(async () => { await kit.chan().recv(); });
    await busy(20_000);
    mock.timers.enable({ apis: ["setTimeout"] });
    kit.afterFunc(3_600_000, () => {});
    mock.timers.tick(3_600_000);
    console.log(kit.dump());`);
  expect(stdout).toMatch(/, 3\d{3} s/);
});

it("a listener of beforeExit that waits in a select does not run again for that", async () => {
  const { stdout } = await runProgram(`
    process.on("beforeExit", () => {
      console.log("before exit");
      void kit.select({ a: kit.recv(kit.chan()), b: kit.recv(kit.chan()) });
    });`);
  expect(stdout).toBe("before exit\n");
});

it("the last slice of a busy time queues nothing that would keep the process alive", async () => {
  const { stdout } = await runModule(`
    import { createHook } from "node:async_hooks";
    let isLastSlice = false;
    // The last slice never runs out of time.
    const { now } = Performance.prototype;
    Performance.prototype.now = function () { return isLastSlice ? 0 : now.call(this); };
    const kit = await import("goroutine-kit");
    let immediates = 0;
    createHook({ init(_id, type) { if (isLastSlice && type === "Immediate") immediates++; } }).enable();
    const ch = kit.chan();
    kit.go(async () => { for await (const _ of ch); });
    setImmediate(() => (isLastSlice = true));
    while (!isLastSlice) await ch.send(0);
    for (let n = 0; n < 200; n++) await ch.send(n);
    process.on("exit", () => console.log(immediates));`);
  expect(stdout).toBe("0\n");
});

it("a timer that a busy time and a long computation have delayed sees the current second", async () => {
  const { stdout } = await runProgram(`${prelude}
    void kit.chan().recv();
    await busy(20_000);
    setTimeout(() => {
      void kit.chan().recv();
      setTimeout(() => console.log(kit.dump()));
    });
    for (const end = now() + 5; now() < end; );
    aheadMs += 3_600_000;`);
  expect(stdout.match(/chan receive/g)).toHaveLength(2);
  expect(stdout.match(/, 3\d{3} s/g)).toHaveLength(1);
  expect(stdout).toMatch(/chan 1 \(cap 0\), 3\d{3} s/);
});

it("a wait under fake timers is not counted from a busy time without waits", async () => {
  const { stdout } = await runProgram(`${prelude}
    const { mock } = await import("node:test");
    const ch = kit.chan(1);
    for (let n = 0; n < 300_000; n++) await ch.send(n).then(() => ch.recv());
    mock.timers.enable({ apis: ["setTimeout"] });
    kit.afterFunc(3_600_000, () => {});
    mock.timers.tick(3_600_000);
    void kit.chan().recv();
    console.log(kit.dump());`);
  expect(stdout).toContain("chan receive");
  expect(stdout).not.toMatch(/, \d+ s/);
});

it("a wait under fake timers is not counted from a few earlier waits", async () => {
  const { stdout } = await runProgram(`${prelude}
    const { mock } = await import("node:test");
    for (let n = 0; n < 60; n++) {
      const ch = kit.chan();
      void ch.recv();
      ch.close();
    }
    mock.timers.enable({ apis: ["setTimeout"] });
    kit.afterFunc(3_600_000, () => {});
    mock.timers.tick(3_600_000);
    void kit.chan().recv();
    console.log(kit.dump());`);
  expect(stdout).toContain("chan receive");
  expect(stdout).not.toMatch(/, \d+ s/);
});
