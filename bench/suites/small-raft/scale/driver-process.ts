/** The process of a trial. Invariant: it is killed when it is disposed of, or when the signal is aborted. */

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "../../../../src/tools/benchmark/processes/cores.ts";
import { measuredEnvironment } from "../../../../src/tools/benchmark/processes/environment.ts";
import type { Counts, Driver } from "./trial.ts";
import { usageOf } from "./usage.ts";

const POLL_MS = 100;

export function startDriver(
  { command: [program = "", ...args], env }: Command,
  signal: AbortSignal,
  onPrint: () => void = () => {},
): Driver & AsyncDisposable {
  const child = spawn(program, args, {
    env: measuredEnvironment(env),
    signal,
    killSignal: "SIGKILL",
  });
  let counts: Counts | undefined;
  let [answers, stderr] = [0, ""];
  createInterface({ input: child.stdout }).on("line", (line) => {
    // An edited Raft may print lines of its own.
    if (!/^\{"started":.*\d\}$/.test(line)) return onPrint();
    counts = JSON.parse(line) as Counts;
    answers++;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(0, 10_000);
    onPrint();
  });
  child.stdin.on("error", () => {}); // the next poll reports the exit
  child.on("error", ({ message }) => {
    stderr += message;
  });
  const ended = new Promise((resolve) => child.on("close", resolve));
  return {
    async poll(instruction) {
      const before = answers;
      child.stdin.write(`${instruction}\n`);
      await sleep(POLL_MS, undefined, { signal });
      const hasEnded = child.exitCode !== null || child.signalCode !== null;
      const usage = hasEnded ? undefined : usageOf(child.pid ?? 0);
      if (usage !== undefined)
        return { ...usage, ms: performance.now(), counts: answers > before ? counts : undefined };
      child.kill("SIGKILL");
      await ended;
      const reason =
        /^(?:\w*Error|panic)\b.*/m.exec(stderr)?.[0] ?? stderr.trim().split("\n").at(-1);
      throw new Error(`exited with ${child.signalCode ?? `status ${child.exitCode}`}: ${reason}`);
    },
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}
