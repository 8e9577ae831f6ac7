// Runs commands. A command that exceeds its time limit is killed with all processes it started, so nothing
// can hang a run.

import { existsSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { spawn, spawnSync } from "cross-spawn";

/** A program and its arguments. Programs in node_modules/.bin are found by name. */
export type Command = readonly string[];

/** Longer than any command takes on a busy machine, except the tests. */
const defaultLimitMs = 40 * 60_000;

/** In CI, a check that cannot run fails. */
export const isCi: boolean = !["", "0", "false"].includes(process.env["CI"] ?? "");

/** The running process groups, which are killed when this process exits. */
const running = new Set<number>();

process.once("exit", () => {
  for (const pid of running) endGroup(pid);
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.once(signal, () => process.exit(1));
}

/** The environment of commands: the package's own tools come first on PATH, and output has no colours. */
export const environment: NodeJS.ProcessEnv = {
  // Windows calls it Path, and a copy of the environment would have both.
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => name !== "Path")),
  PATH: [resolve("node_modules/.bin"), process.env["PATH"]].join(delimiter),
  NO_COLOR: "1",
  FORCE_COLOR: undefined,
};

/** The result of a command. The status is null if a signal or the time limit ended it. */
export interface Ending {
  readonly passed: boolean;
  readonly status: number | null;
  readonly output: string;
}

/**
 * Runs a command in the folder `cwd`. It has passed if it exits with 0 within the limit. Never rejects: if a
 * program cannot be started, it has not passed, and the output gives the reason.
 */
export async function runCommand(
  command: Command,
  cwd: string = process.cwd(),
  limitMs: number = defaultLimitMs,
  onOutput?: (text: string) => void,
): Promise<Ending> {
  const [program = "", ...args] = command;
  let output = "";
  const child = spawn(program, args, {
    cwd,
    env: environment,
    stdio: ["ignore", "pipe", "pipe"],
    detached: process.platform !== "win32",
  });
  const { pid } = child;
  if (pid !== undefined) running.add(pid);
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      onOutput?.(text);
    });
  }
  const overdue = setTimeout(() => {
    output += `\nkilled after ${limitMs / 1000} s\n`;
    endGroup(pid);
  }, limitMs);
  const status = await new Promise<number | null>((settle) => {
    child.on("error", (error) => {
      output += `${program}: ${error.message}\n`;
      settle(null);
    });
    child.on("close", (code, signal) => {
      if (signal !== null) output += `\nended by ${signal}\n`;
      settle(code);
    });
  });
  clearTimeout(overdue);
  // A test that has timed out leaves its processes behind. On Windows the id may be another process's by now.
  if (process.platform !== "win32") endGroup(pid);
  if (pid !== undefined) running.delete(pid);
  return { passed: status === 0, status, output };
}

/** Runs a command, and throws its output if it fails. */
export async function mustRun(command: Command, folder?: string): Promise<void> {
  const { passed, output } = await runCommand(command, folder);
  if (!passed) throw new Error(`${command.join(" ")} failed:\n${output}`);
}

/** Packs the package in `folder` into a new folder `destination`, and returns the path of the tarball. */
export async function pack(folder: string, destination: string): Promise<string> {
  await mkdir(destination);
  await mustRun(["npm", "pack", "--pack-destination", destination], folder);
  return join(destination, (await readdir(destination))[0] as string);
}

/** Returns the program that the variable `setting` names, or else those with these names on PATH and in `folders`. */
export function findPrograms(
  setting: string,
  names: readonly string[],
  folders: readonly string[] = [],
): string[] {
  const named = process.env[setting];
  const all = [...(process.env["PATH"] ?? "").split(delimiter), ...folders];
  const paths = named ? [named] : names.flatMap((name) => all.map((folder) => join(folder, name)));
  return paths.filter((path) => existsSync(path)).map((path) => resolve(path));
}

/** Kills a detached process and everything it started. */
export function endGroup(pid: number | undefined, signal: NodeJS.Signals = "SIGKILL"): void {
  if (pid === undefined) return;
  try {
    if (process.platform === "win32") spawnSync("taskkill", ["/pid", `${pid}`, "/t", "/f"]);
    else process.kill(-pid, signal);
  } catch {
    // It has already ended.
  }
}
