// The calling goroutine is known after an await without being asked for in advance.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

it("a thread knows itself after an await", async () => {
  const { stdout } = await runProgram(`
    import { currentThread, Thread } from "goroutine-kit/threading";
    async function target() {
      await kit.sleep(1);
      try {
        console.log(currentThread().name);
      } catch (error) {
        console.log(error.name);
      }
    }
    new Thread({ target, name: "worker" }).start();`);
  expect(stdout).toBe("worker\n");
});

it("a flight recorder knows whose wait follows an await", async () => {
  const { stdout } = await runProgram(`
    import { flightRecorder } from "goroutine-kit/observe";
    const recorder = flightRecorder();
    kit.go(async function bystander() {
      await new Promise(() => {});
    });
    kit.go(async function worker() {
      await new Promise(setImmediate);
      await kit.sleep(1);
      const events = JSON.parse(recorder.trace()).traceEvents;
      const { tid } = events.find(({ name }) => name === "sleep");
      console.log(events.some((each) => each.tid === tid && each.args?.name?.startsWith("worker")));
    });`);
  expect(stdout).toBe("true\n");
});
