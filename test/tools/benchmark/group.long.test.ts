/** Processes that are measured in turn: their order, failures and timeouts. */

import { spawn } from "node:child_process";
import { getEventListeners, once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import type { Command } from "../../../src/tools/benchmark/processes/cores.ts";
import { runInterleaved, type Schedule } from "../../../src/tools/benchmark/processes/group.ts";

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-turns-"));
afterAll(() => rmSync(folder, { recursive: true }));

const TIMEOUT_MS = 20_000;

function node(script: string): Command {
  return { command: [process.execPath, "--input-type=module", "--eval", script], env: {} };
}

/** A process that measures `batches` batches, writes the start and end of each to `log`, and prints a result. */
function measuring(name: string, batches: number, log: string): Command {
  return node(`
    import { appendFileSync } from "node:fs";
    import { createInterface } from "node:readline";
    const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
    const note = (what) => appendFileSync(${JSON.stringify(log)}, "${name} " + what + "\\n");
    note("warm");
    for (let i = 0; i < ${batches}; i++) {
      console.log("turn");
      await lines.next();
      note("begins");
      await new Promise((resolve) => setTimeout(resolve, 5));
      note("ends");
    }
    console.log(JSON.stringify({ name: "${name}" }));
    process.exit(0);
  `);
}

const run = (starts: readonly Command[], signal = new AbortController().signal) =>
  runInterleaved<{ name: string }>(starts, TIMEOUT_MS, signal);

describe("processes that are measured together", () => {
  it("run one at a time, in another order each round, after all have warmed up", async () => {
    const log = join(folder, "log");
    const starts = [measuring("a", 2, log), measuring("b", 3, log), measuring("c", 2, log)];
    const ended = await run(starts);
    expect(ended).toEqual(["a", "b", "c"].map((name) => ({ lines: [{ name }], error: "" })));
    const turns = ["a", "b", "c", "b", "c", "a", "b"];
    expect(readFileSync(log, "utf8").trim().split("\n")).toEqual([
      ...["a warm", "b warm", "c warm"],
      ...turns.flatMap((name) => [`${name} begins`, `${name} ends`]),
    ]);
  });

  it("follow the orders of a script, skip a turn without one, and report after the last", async () => {
    const following = node(`
      import { createInterface } from "node:readline";
      const instructions = [];
      console.log("turn");
      for await (const instruction of createInterface({ input: process.stdin })) {
        instructions.push(instruction);
        console.log("turn");
      }
      console.log(JSON.stringify({ instructions }));
    `);
    const durations: (readonly number[])[] = [];
    function* script(): Schedule {
      durations.push(yield ["a", "b"]);
      durations.push(yield [null, "c"]);
    }
    const ended = await runInterleaved(
      [following, following],
      TIMEOUT_MS,
      new AbortController().signal,
      script(),
    );
    expect(ended.map(({ lines }) => lines)).toEqual([
      [{ instructions: ["a"] }],
      [{ instructions: ["b", "c"] }],
    ]);
    expect(durations.flat().map(Math.sign)).toEqual([1, 1, 0, 1]);
  });

  it("continue if one of them exits or cannot be started", async () => {
    const [right, dead, absent] = await run([
      measuring("a", 2, join(folder, "beside")),
      node("throw new TypeError('no such channel')"),
      { command: [join(folder, "absent")], env: {} },
    ]);
    expect(right).toEqual({ lines: [{ name: "a" }], error: "" });
    expect(dead?.error).toBe("exited with status 1: TypeError: no such channel");
    expect(absent?.error).toContain("ENOENT");
  });

  it("are killed if they print nothing within the timeout", async () => {
    const silent = node("setInterval(() => {}, 1_000)");
    const [ended] = await runInterleaved([silent], 100, new AbortController().signal);
    expect(ended?.error).toBe("timed out after 100 ms");
  });

  it("are killed if the run is aborted, and remove their abort listeners", async () => {
    const controller = new AbortController();
    const waiting = run([node("setInterval(() => {}, 1_000)")], controller.signal);
    controller.abort();
    const [ended] = await waiting;
    expect(ended?.lines).toEqual([]);
    expect(ended?.error).not.toBe("");
    expect(getEventListeners(controller.signal, "abort")).toEqual([]);
  });
});

it("ends the processes that have started if another cannot start", async () => {
  const file = join(folder, "pid");
  const waiting = node(`
    import { writeFileSync } from "node:fs";
    writeFileSync(${JSON.stringify(file)}, String(process.pid));
    console.log("turn");
    process.stdin.resume();
  `);
  await expect(run([waiting, node("\0")])).rejects.toThrow("null bytes");
  expect(() => process.kill(Number(readFileSync(file, "utf8")), 0)).toThrow("ESRCH");
});

it.skipIf(process.platform === "win32")(
  "repeats a round after Ctrl-Z, but not after a suite has blocked its thread",
  async () => {
    const pauses = new URL("../../../src/tools/benchmark/processes/pauses.ts", import.meta.url);
    const script = `
    import { once } from "node:events";
    import { afterRunning, runningMs, withoutPause } from "${pauses}";
    const [{ signal }, beganMs, attempts] = [new AbortController(), runningMs(), [0, 0]];
    const alive = setInterval(() => {}, 1_000);
    await withoutPause(signal, async () => {
      attempts[0]++;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500);
    });
    let hasTimedOut = false;
    await withoutPause(signal, async () => {
      if (attempts[1]++ > 0) return;
      const stop = afterRunning(2_500, () => (hasTimedOut = true));
      const continued = once(process, "SIGCONT");
      process.send("stop me");
      await continued;
      await new Promise((resolve) => setTimeout(resolve, 1));
      stop();
    });
    console.log(JSON.stringify({ attempts, hasTimedOut, isUncounted: performance.now() - (runningMs() - beganMs) > 2_900 }));
    clearInterval(alive);
    process.disconnect();`;
    const args = ["--import", "tsx", "--input-type=module", "--eval", script];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit", "ipc"] });
    await once(child, "message");
    child.kill("SIGSTOP");
    await sleep(3_000);
    child.kill("SIGCONT");
    expect(JSON.parse(await text(child.stdout as NodeJS.ReadableStream))).toEqual({
      attempts: [1, 2],
      hasTimedOut: false,
      isUncounted: true,
    });
  },
);
