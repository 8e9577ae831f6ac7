// Sinon's fake timers. With the argument "early", they are also on during the import.

import sinon from "sinon";

if (process.argv[2] === "early") sinon.useFakeTimers();
const { testFakeTimers } = await import("./fake-timers.mjs");
sinon.restore();

// Node's test runner needs `process.nextTick`, which Sinon fakes.
const tests = new Map();
let clock;
testFakeTimers((name, run) => tests.set(name, run), {
  install() {
    clock = sinon.useFakeTimers();
  },
  advance: (ms) => clock.tickAsync(ms),
  restore: () => sinon.restore(),
  countTimers: () => clock.countTimers(),
});
for (const [name, run] of tests) {
  await run();
  console.log(`ok ${name}`);
}
