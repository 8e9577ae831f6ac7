// Edited copies of the small Raft, the toolchains that run them, and the exercises of the manual.

import { spawnSync } from "node:child_process";
import { basename, delimiter, dirname, join } from "node:path";
import { onTestFinished, type TestContext, vi } from "vitest";
import { check } from "../../../src/tools/checker/check.ts";
import { SCENARIO_COUNT } from "../../../src/tools/checker/faults/scenarios.ts";
import type { Job, Progress } from "../../../src/tools/checker/judge.ts";
import type { Verdict } from "../../../src/tools/checker/report/failure.ts";
import { findPython } from "../../../src/tools/python.ts";
import { ROOT, readText } from "../../../src/tools/root.ts";
import { type Edits, edited } from "../../examples/raft/edits.ts";
import { folderWith } from "../../temporary-folder.ts";

/** Returns the path of an edited copy of a file in examples/10-raft. */
export function copyOf(file: string, edits: Edits = {}): string {
  const source = edited(readText(join(ROOT, "examples/10-raft", file)), edits);
  return join(folderWith({ [basename(file)]: source }), basename(file));
}

/** Checks a program with one seed for each scenario, unless `job` says otherwise. */
export function verdictOf(
  { signal }: { readonly signal: AbortSignal },
  path: string,
  job: Partial<Job> = {},
  report: (progress: Progress) => void = () => {},
): Promise<Verdict> {
  const defaults = {
    from: 1,
    seeds: SCENARIO_COUNT,
    stage: "restarts",
    budgetMs: null,
    transcript: false,
  } as const;
  return check({ path, ...defaults, ...job }, signal, report);
}

/** Returns "FILE:LINE  " for the first line that contains `text`. */
export function siteOf(path: string, text: string): string {
  const line =
    readText(path)
      .split("\n")
      .findIndex((each) => each.includes(text)) + 1;
  return `${basename(path)}:${line}  `;
}

/** Puts the program that an environment variable names first on the PATH, until the test ends. */
function prefer(variable: string): void {
  const program = process.env[variable];
  if (program) vi.stubEnv("PATH", `${dirname(program)}${delimiter}${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const goEnv = (name: string): string =>
  spawnSync("go", ["env", name], { encoding: "utf8" }).stdout?.trim() ?? "";

/** Selects a Go with virtual time, or the older one on the PATH. Skips the test if there is none. */
export function useGo(
  { skip }: TestContext,
  version: "current" | "old",
  hasRaceDetector = false,
): void {
  prefer(version === "current" ? "GO_CURRENT" : "");
  const minor = Number(/go1\.(\d+)/.exec(goEnv("GOVERSION"))?.[1]);
  if (version === "current") skip(!(minor >= 25), "Go 1.25 or later is not installed");
  else skip(!(minor < 25), "Go before 1.25 is not installed");
  vi.stubEnv("CGO_ENABLED", hasRaceDetector ? "1" : "0");
  if (!hasRaceDetector) return;
  const compiler = "gcc"; // conda's Go names none
  skip(spawnSync(compiler, ["--version"]).status !== 0, `${compiler} is not installed`);
  vi.stubEnv("CC", compiler);
}

/** Selects the toolchain for a file. The oldest and the newest Python take turns by `row`. */
export async function useToolchain(context: TestContext, file: string, row = 0): Promise<void> {
  if (file.endsWith(".go")) useGo(context, "current");
  if (!file.endsWith(".py")) return;
  prefer(row % 2 === 0 ? "PYTHON_NEWEST" : "PYTHON_OLDEST");
  context.skip((await findPython()) === undefined, "Python is not installed");
}

export interface Exercise {
  readonly number: number;
  readonly text: string;
  readonly file: string;
  readonly edits: Edits;
  readonly lastLine: string;
}

export const MANUAL: string = readText(join(ROOT, "docs/raft-exercises.md"));

/** Returns one side of a diff, between line breaks, so that it matches only whole lines. */
function sideOf(diff: string, sign: "-" | "+"): string {
  const lines = diff.split("\n").filter(([first]) => first === sign || first === " ");
  return ["", ...lines.map((line) => line.slice(1)), ""].join("\n");
}

/** Each exercise of the manual, once for each file that it changes. */
export const EXERCISES: readonly Exercise[] = [
  ...MANUAL.matchAll(/^### (\d+).*?(?=^##)/gms),
].flatMap(([text, number]) =>
  [...text.matchAll(/^```diff\n# (\S+)\n(.*?)\n```/gms)].map(([, file = "", diff = ""]) => ({
    number: Number(number),
    text,
    file,
    edits: { [sideOf(diff, "-")]: sideOf(diff, "+") },
    lastLine: diff.split("\n").at(-1)?.slice(1) ?? "",
  })),
);
