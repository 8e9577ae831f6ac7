// The fake timers of Node's test runner, used as the testing guide says.

import { mock, test } from "node:test";
import { testFakeTimers } from "./fake-timers.mjs";

testFakeTimers(test, {
  install: () => mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"] }),
  async advance(ms) {
    await new Promise(setImmediate);
    mock.timers.tick(ms);
    await new Promise(setImmediate);
  },
  restore: () => mock.timers.reset(),
});
