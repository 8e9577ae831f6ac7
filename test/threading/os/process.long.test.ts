// The exit of processes with OS threads.

import { describe, expect, it } from "vitest";
import { type ProgramResult, runProgram } from "../../run-program.ts";

const run = (program: string): Promise<ProgramResult> =>
  runProgram(new URL(`./programs/${program}.ts`, import.meta.url));

describe("a process", () => {
  it("test_main_thread_during_shutdown: waits only for non-daemon threads", async () => {
    expect(await run("waits-for-threads")).toEqual({ status: 0, stdout: "printed\n", stderr: "" });
  });

  it("test_print_exception: survives an error that escapes a thread, and ends after all threads", async () => {
    const { status, stderr } = await run("top-level");
    expect(status).toBe(0);
    expect(stderr).toContain("Exception in thread Thread-1 (fail):");
    expect(stderr).toContain("RangeError: out of range");
    expect(stderr).toContain("top-level.ts");
  });

  it("test_interpreter_shutdown: finishes the calls of an executor that was not shut down", async () => {
    expect(await run("pool")).toEqual({ status: 0, stdout: "one\ntwo\nthree\n", stderr: "" });
  });

  it("finishes the calls of an executor that is first used after main's function", async () => {
    expect(await run("late-pool")).toEqual({ status: 0, stdout: "1\n4\n9\n", stderr: "" });
  });

  it("stays alive without main while it awaits a shutdown or joins a daemon", async () => {
    expect(await run("no-main")).toEqual({ status: 0, stdout: "went on\n", stderr: "" });
  });

  it("passes signals on without goroutine-kit/parallel", async () => {
    const stdout = "false false\nE_ENOUGH E_ENOUGH true\nE_EARLY\n";
    expect(await run("signals")).toEqual({ status: 0, stdout, stderr: "" });
  });

  it("ends if a thread dies while the main thread is blocked until its end", async () => {
    const { status, stdout, stderr } = await run("dies");
    expect([status, stdout]).toEqual([0, "alive: false\n"]);
    expect(stderr).toContain("short-lived died before its target ended: it ended with status 3");
  });

  it("passes transferred buffers on between threads while its main thread is blocked", async () => {
    expect(await run("transfers")).toEqual({ status: 0, stdout: "1 2\n", stderr: "" });
  });

  it("throws if a thread would start itself again by importing its module", async () => {
    const { status, stdout, stderr } = await run("unguarded");
    expect([status, stdout]).toEqual([0, ""]);
    expect(stderr).toContain("Exception in thread unguarded:");
    expect(stderr).toContain("before the current thread has finished its bootstrapping phase");
  });
});
