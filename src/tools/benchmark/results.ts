/**
 * The results of a run, from which `npm start` writes the charts and the paper. This file also finds the
 * machine and the commit that the results record.
 *
 * Saved runs open in every later release, so a reader must expect that older ones lack these: `command`, `dirty` and
 * `variables`; the machine's `canPin` and `pinnedCores`; a row's parameters; and the sizes in a suite of functions.
 * bench/report/upgrade-run.ts adds whatever can be derived.
 */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { join } from "node:path";
import { cores } from "../../workers/platform/cores.ts";
import { ROOT } from "../root.ts";
import { canPin, pinnedCores } from "./processes/cores.ts";
import type { MeasuredProgram, Pair, Row, RunLength, Setting, SideBySide } from "./row.ts";
import type { Ratio } from "./statistics.ts";
import type { Verdict } from "./verdicts.ts";

/** A summary of a program's samples, in the row's unit. */
export interface Summary {
  /** The figure that reports show: `typical` of the first `rounds` samples. */
  readonly mean: number;
  /** Of the first `rounds` samples. */
  readonly median: number;
  /** The rounds that all programs of the row have. In later ones, the machine may have had another speed. */
  readonly rounds: number;
  readonly min: number;
  readonly max: number;
}

export type ProgramResult = MeasuredProgram & {
  readonly summary?: Summary;
  /** Set if its figure is a median latency that misleads, and so is not compared (report/uneven.ts). */
  readonly isUneven?: true;
  /** Set if too much of its time looks like set-up for it to be compared. */
  readonly hasSetUp?: true;
  /**
   * Set on the published pages, where the summary is that of several runs and not of the samples.
   * It is never saved.
   */
  readonly isMeanOfRuns?: true;
};

/** The comparison of a pair: is the first better than the other, and by how much? */
export interface Comparison extends Pair {
  readonly verdict: Verdict | "different work";
  /** Set if there is no winner because the difference is below the harness's floor. */
  readonly isWithinFloor?: true;
  /** The kinds of work in which two implementations of one job differ. */
  readonly unequalWork?: readonly string[];
  /** The factor by which the first is better; missing if the two did different work. */
  readonly ratio?: Ratio;
  /** Follows the name of the first: "1.90x the speed of Go (1.62 to 2.2)". */
  readonly words: string;
}

/** A row as judge.ts returns it. */
export type RowResult = Omit<Row, "programs"> & {
  readonly programs: readonly ProgramResult[];
  readonly pairs: readonly Pair[];
  /** One for each pair whose figures can be compared. */
  readonly comparisons: readonly Comparison[];
};

export interface SuiteResult {
  readonly name: string;
  readonly title: string;
  readonly setting?: string;
  /** The parameters that `setting` describes, if the rows have none of their own. */
  readonly fixed?: Setting;
  readonly sideBySide?: SideBySide;
  readonly rows: readonly RowResult[];
}

/** The results of a run. saved-names.ts turns them into JSON. */
export interface ResultSet {
  /** The version of this format. */
  readonly format: 2;
  readonly runLength: RunLength;
  readonly ended: "complete" | "early";
  readonly startedAt: string;
  readonly lastedMs: number;
  readonly rule: string;
  /** Warnings to show before any figures, for example that the machine was busy. */
  readonly notices: readonly string[];
  /** The findings of the run in a few sentences. */
  readonly headlines: readonly string[];
  readonly machine: Machine;
  readonly commit: string | null;
  /** True if the sources differed from the commit at the start, in `changedFiles`. */
  readonly dirty?: boolean;
  readonly changedFiles?: readonly string[];
  readonly command?: string;
  /** The commit or file of `--against`. */
  readonly baseline?: string;
  readonly versions: Readonly<Record<string, string>>;
  /** The names of the environment variables that were set and can change a speed. */
  readonly variables?: readonly string[];
  readonly suites: readonly SuiteResult[];
}

/** The part of the results from which findings are drawn. */
export type Run = Pick<ResultSet, "suites" | "machine">;

export interface Machine {
  readonly cpu: string;
  /** The cores that the run could use. */
  readonly cores: number;
  /** True if a process could be kept to one core. */
  readonly canPin: boolean;
  /** The cores to which processes were pinned, by the kernel's numbers. */
  readonly pinnedCores?: readonly number[];
  readonly memoryBytes: number;
  readonly platform: string;
  readonly arch: string;
}

export function machine(): Machine {
  const [cpu] = cpus();
  return {
    cpu: cpu?.model ?? "unknown",
    cores: cores(),
    canPin: canPin(),
    pinnedCores: pinnedCores(),
    memoryBytes: totalmem(),
    platform: process.platform,
    arch: process.arch,
  };
}

/** The version of an installed package; this package's for "goroutine-kit". */
export function packageVersion(name: string): string {
  const folder = name === "goroutine-kit" ? ROOT : join(ROOT, "node_modules", name);
  const manifest = join(folder, "package.json");
  // The versions are read after the measurement, which an error would lose.
  if (!existsSync(manifest)) return "not installed";
  return (JSON.parse(readFileSync(manifest, "utf8")) as { version: string }).version;
}

/** The state of the measured sources. The commit is null outside a repository. */
export function sources(): Pick<ResultSet, "commit" | "dirty" | "changedFiles"> {
  // An installed package may lie within the repository of its user.
  const commit = existsSync(join(ROOT, ".git")) && git("rev-parse", "HEAD");
  if (!commit) return { commit: null };
  // New files elsewhere, such as earlier exports, do not affect a measurement.
  const lists = [
    git("diff", "--name-only", "-z", "HEAD", "--"),
    git("ls-files", "-z", "--others", "--exclude-standard", "src", "bench", "examples"),
  ];
  const changedFiles = lists.join("").split("\0").filter(Boolean);
  return changedFiles.length > 0 ? { commit, dirty: true, changedFiles } : { commit, dirty: false };
}

/** Returns the output of a git command, or undefined if it fails. */
export function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}
