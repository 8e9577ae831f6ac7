// The filter for duplicate signals watches `process.kill` without disturbing the program.
// @module-tag slow-platform

import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { background, notifyContext } from "../../src/index.ts";
import { hasSignals, runModule } from "../conformance/process.ts";

it.runIf(hasSignals)(
  "forwarding the signal to a child process does not end the filter",
  async () => {
    const child = spawn("sleep", ["60"]);
    await once(child, "spawn");
    const before = process.listenerCount("SIGINT");
    const [, stop] = notifyContext(background());
    process.listeners("SIGINT").at(-1)?.("SIGINT");
    stop();
    process.kill(child.pid as number, "SIGINT");
    expect(process.listenerCount("SIGINT")).toBe(before + 1);
    expect(await once(child, "exit")).toEqual([null, "SIGINT"]);
  },
);

it("a spy on process.kill stays in place, and other mocks stay out of named imports", async () => {
  const { stdout } = await runModule(`
    import timers, { setTimeout as delay } from "node:timers/promises";
    import { background, notifyContext } from "goroutine-kit";
    const spy = (process.kill = () => true);
    const fake = (timers.setTimeout = () => {});
    const [, stop] = notifyContext(background());
    process.emit("SIGTERM", "SIGTERM");
    stop();
    console.log(process.kill === spy, delay !== fake);`);
  expect(stdout).toBe("true true\n");
});

it.runIf(hasSignals)(
  "a real signal leaves a spy readable, and fake timers out of named imports",
  async () => {
    const { stdout } = await runModule(`
    import { mock } from "node:test";
    import { setTimeout as delay } from "node:timers/promises";
    import { background, main, notifyContext } from "goroutine-kit";
    main(async () => {
      const real = delay;
      mock.method(process, "kill");
      mock.timers.enable({ apis: ["setTimeout"] });
      const [running, stop] = notifyContext(background());
      process.kill(process.pid, "SIGTERM");
      await running.done().recv();
      stop();
      mock.timers.reset();
      console.log(process.kill.mock.callCount(), delay === real);
    });`);
    expect(stdout).toBe("1 true\n");
  },
);

it("the end of the filter does not copy a later test's mocks into named imports", async () => {
  const { stdout } = await runModule(`
    import { once } from "node:events";
    import fs, { existsSync } from "node:fs";
    import { background, notifyContext } from "goroutine-kit";
    const [, stop] = notifyContext(background());
    process.emit("SIGTERM", "SIGTERM", 15);
    stop();
    process.kill = () => true;
    const fake = (fs.existsSync = () => false);
    const alive = setInterval(() => {}, 1000);
    while (process.listenerCount("SIGTERM") > 0) await once(process, "removeListener");
    clearInterval(alive);
    console.log(existsSync === fake);`);
  expect(stdout).toBe("false\n");
});
