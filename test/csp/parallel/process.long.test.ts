// The exit of processes with parallel goroutines.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { compiledProgram } from "../../compiled.ts";
import { hasSignals } from "../../conformance/process.ts";
import { type ProgramResult, runProgram } from "../../run-program.ts";

const run = (program: string, ...args: string[]): Promise<ProgramResult> =>
  runProgram(new URL(`./programs/${program}.ts`, import.meta.url), ...args);

describe("an error that escapes a goroutine on a worker", () => {
  it("ends the process with a report that names the goroutine", async () => {
    const { status, stderr } = await run("panics", "main");
    expect(status).toBe(1);
    expect(stderr).toContain("panic: RangeError: boom [goroutine 2 (fail)]");
    expect(stderr).toContain("panics.ts");
    expect(stderr).toMatch(/at worker 1/);
  });

  it("ends the process if the goroutine was started on the worker", async () => {
    const { status, stderr } = await run("panics", "worker");
    expect(status).toBe(1);
    expect(stderr).toMatch(/panic: RangeError: boom \[goroutine \d+ \(failLater\)\]\non worker 1/);
  });
});

describe("a program", () => {
  it.each(["main", "top level"])("exits once its calls have returned (%s)", async (start) => {
    expect(await run("exits", start)).toEqual({ status: 0, stdout: "49\n", stderr: "" });
  });

  it("prints what a blocked worker has printed, however slowly that is read", async () => {
    const program = compiledProgram(new URL("./programs/prints.ts", import.meta.url));
    const child = spawn(process.execPath, [...program, "9000"]);
    await once(child.stderr, "data"); // main returns
    let length = 0;
    for await (const chunk of child.stdout) length += (chunk as Buffer).length;
    expect(length).toBe(9000 * 100);
  });

  it("stays alive until its workers have ended if it shuts them down twice", async () => {
    expect(await run("shuts-down")).toEqual({ status: 0, stdout: "ended\n", stderr: "" });
  });

  it("gets an error for each call, and ends, if the platform starts no threads", async () => {
    const stdout = "Error: no more threads\n".repeat(2);
    expect(await run("no-threads")).toEqual({ status: 0, stdout, stderr: "" });
  });

  it.runIf(hasSignals)("prints the goroutines of all threads on SIGQUIT", async () => {
    const program = compiledProgram(new URL("./programs/waits.ts", import.meta.url));
    const child = execFile(process.execPath, program);
    let stderr = "";
    child.stderr?.on("data", (text) => {
      stderr += text;
    });
    await once(child.stdout as NodeJS.ReadableStream, "data");
    const ended = once(child, "close");
    child.kill("SIGQUIT");
    expect(await ended).toEqual([2, null]);
    expect(stderr).toMatch(
      /thread 2:\n\ngoroutine 1 \[chan receive on shared chan \d+.*\]: announceAndWait\n +at .*:\d+/,
    );
  });

  it("fails with advice if importing it on a worker would start it again", async () => {
    const { status, stderr } = await run("unguarded");
    expect(status).toBe(1);
    expect(stderr).toContain("square was started while a worker imported its module");
    expect(stderr).toContain("put startup code in main(...) or behind if (isMainThread)");
  });
});

it("a generator that is left unfinished does not keep the process alive", async () => {
  expect(await run("unfinished")).toEqual({ status: 0, stdout: "1\n", stderr: "" });
});
