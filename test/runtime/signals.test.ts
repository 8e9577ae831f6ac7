// Deadlock detection in programs that wait for a signal: a signal listener counts as something that can still wake a
// goroutine.

import { describe, expect, it } from "vitest";
import { hasSignals, runModule } from "../conformance/process.ts";
import type { ProgramResult } from "../run-program.ts";

/** Runs a program, and sends it SIGTERM when its event loop is empty. */
function terminateWhenIdle(program: string): Promise<ProgramResult> {
  const announce = 'process.once("beforeExit", () => console.log("idle"));';
  return runModule(`${announce}\n${program}`, { terminateAt: "idle" });
}

const mains = [
  {
    name: "main of goroutine-kit",
    program: `
      import { chan, main } from "goroutine-kit";
      main(async () => {
        const signals = chan(1);
        process.once("SIGTERM", (signal) => signals.trySend(signal));
        console.log(await signals.recv());
      });`,
  },
  {
    name: "main of goroutine-kit/threading",
    program: `
      import { main, Queue } from "goroutine-kit/threading";
      main(async () => {
        const signals = new Queue();
        process.once("SIGTERM", (signal) => signals.putNowait(signal));
        console.log(await signals.get());
      });`,
  },
];

describe.each(mains)("$name", ({ program }) => {
  it.runIf(hasSignals)("reports no deadlock while the program listens for a signal", async () => {
    const result = await terminateWhenIdle(program);
    expect(result).toEqual({ status: 0, stdout: "idle\nSIGTERM\n", stderr: "" });
  });
});

describe.runIf(hasSignals)("after notifyContext was stopped", { tags: "slow-platform" }, () => {
  const shutDown = (signal: string, then: string) =>
    runModule(`
      import { execSync } from "node:child_process";
      import { kill } from "node:process";
      import { background, chan, main, notifyContext, sleep } from "goroutine-kit";
      const platformKill = process.kill;
      main(async () => {
        const [running, stop] = notifyContext(background());
        process.kill(process.pid, "${signal}");
        await running.done().recv();
        stop();
        ${then}
      });`);

  it.each(["SIGINT", "SIGTERM"])(
    "the copy of %s that a launcher forwards is ignored",
    async (signal) => {
      // The copy is sent in the same turn as the signal arrives, so it is in time however busy the machine is.
      const result = await runModule(`
        import { execSync } from "node:child_process";
        import { background, main, notifyContext, sleep } from "goroutine-kit";
        main(async () => {
          const [running, stop] = notifyContext(background());
          running.signal.addEventListener("abort", () => {
            stop();
            execSync("kill -s ${signal.slice(3)} " + process.pid);
          });
          process.kill(process.pid, "${signal}");
          await running.done().recv();
          await sleep(20);
          console.log("saved");
        });`);
      expect(result).toEqual({ status: 0, stdout: "saved\n", stderr: "" });
    },
  );

  it.each([
    ["a later Ctrl-C", 'await sleep(600); execSync("kill -s INT " + process.pid);', 130],
    ["another signal", 'execSync("kill -s TERM " + process.pid);', 143],
    ["the signal that the program sends itself", 'process.kill(process.pid, "SIGINT");', 130],
    ["the same by its number", "process.kill(process.pid, 2);", 130],
    ["the same through an import", 'kill(process.pid, "SIGINT");', 130],
  ])("%s ends the process", async (_name, send, status) => {
    const result = await shutDown("SIGINT", `${send} await sleep(5000); console.log("saved");`);
    expect(result).toEqual({ status, stdout: "", stderr: "" });
  });

  it("process.kill is the platform's again once copies have had their time", async () => {
    const program =
      "await sleep(600); console.log(process.kill === platformKill, kill === platformKill);";
    expect((await shutDown("SIGTERM", program)).stdout).toBe("true true\n");
  });

  it("the wait for copies does not keep the process alive", async () => {
    const program = 'console.log(process.getActiveResourcesInfo().includes("Timeout"));';
    const result = await runModule(`
      import { background, notifyContext } from "goroutine-kit";
      const [running, stop] = notifyContext(background());
      const pool = setInterval(() => {}, 1000);
      process.kill(process.pid, "SIGTERM");
      await running.done().recv();
      stop();
      clearInterval(pool);
      ${program}`);
    expect(result).toEqual({ status: 0, stdout: "false\n", stderr: "" });
  });

  it("a deadlock is reported", async () => {
    expect(await shutDown("SIGINT", "await chan().recv();")).toMatchObject({ status: 2 });
  });
});

describe("main", () => {
  it.runIf(hasSignals)(
    "reports a deadlock once the program has stopped listening for signals",
    async () => {
      const result = await terminateWhenIdle(`
      import { chan, main } from "goroutine-kit";
      main(async () => {
        const signals = chan(1);
        process.once("SIGTERM", (signal) => signals.trySend(signal));
        console.log(await signals.recv());
        await signals.recv();
      });`);
      expect(result.stdout).toBe("idle\nSIGTERM\n");
      expect(result.stderr).toContain("all goroutines are asleep - deadlock!");
      expect(result.status).toBe(2);
    },
  );

  it("reports a deadlock in a terminal, where Node itself listens for SIGWINCH", {
    tags: "slow-platform",
  }, async () => {
    const result = await runModule(`
      import { chan, main } from "goroutine-kit";
      process.on("SIGWINCH", () => {}); // as Node does for the standard output
      main(() => chan().recv());`);
    expect(result.stderr).toContain("all goroutines are asleep - deadlock!");
    expect(result.status).toBe(2);
  });

  it.each([
    ["AbortSignal.timeout(10)"],
    ["AbortSignal.any([AbortSignal.timeout(10), new AbortController().signal])"],
    ["AbortSignal.any([AbortSignal.any([AbortSignal.timeout(10)])])"],
    ["contextFromSignal(AbortSignal.timeout(10))"],
  ])("waits for the timeout of %s, then reports a deadlock", async (cancel) => {
    const result = await runModule(`
      import { chan, contextFromSignal, main } from "goroutine-kit";
      main(async () => {
        await chan().recv(${cancel}).catch((error) => console.log(error.name));
        const { signal } = new AbortController();
        await Promise.all([chan().recv(signal), chan().recv(AbortSignal.any([signal]))]);
      });`);
    expect(result.stdout).toMatch(/^(TimeoutError|DeadlineExceededError)\n$/);
    expect(result.stderr).toContain("all goroutines are asleep - deadlock!");
    expect(result.status).toBe(2);
  });
});
