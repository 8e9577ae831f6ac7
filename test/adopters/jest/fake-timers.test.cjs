// Jest's fake timers. The command line chooses the environment, and whether they are on before the import.

const { testFakeTimers } = require("./fake-timers.cjs");

jest.setTimeout(120_000);

testFakeTimers(test, {
  install: () => jest.useFakeTimers(),
  advance: (ms) => jest.advanceTimersByTimeAsync(ms),
  restore: () => jest.useRealTimers(),
  countTimers: () => jest.getTimerCount(),
});
